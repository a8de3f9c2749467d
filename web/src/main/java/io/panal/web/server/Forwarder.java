package io.panal.web.server;

import io.panal.http.Exchange;
import io.panal.http.HttpRefusal;
import io.panal.kernel.listener.Acceptor;
import io.panal.kernel.listener.Budget;
import java.io.Closeable;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/// Forwards ports of this host to ports of machines, for browsers on other hosts.
///
/// Each target has its own port, so pages that students serve have another origin than the playground.
final class Forwarder implements Closeable {
    private static final int MOST = 200;
    private static final int CONNECT_MILLISECONDS = 5000;

    private final InetAddress listen;
    private final Map<InetSocketAddress, ForwardedPort> open = new HashMap<>();
    private final Budget clients = new Budget(2 * Budget.memoryBytes() / Acceptor.RELAY_BYTES);

    /// @param listen the address at which this host can be reached
    Forwarder(InetAddress listen) {
        this.listen = listen;
    }

    /// @param session to which the machine belongs
    private record ForwardedPort(String session, Acceptor socket) {}

    /// @param target a port of one of the session's machines
    /// @return the URL for the browser that sent this request
    synchronized String open(Exchange exchange, String session, InetSocketAddress target) throws IOException {
        ForwardedPort forwarded = open.get(target);
        if (forwarded == null) {
            if (open.size() >= MOST) {
                throw new HttpRefusal(409, "%d ports are open already".formatted(MOST));
            }
            forwarded = new ForwardedPort(
                    session,
                    Acceptor.start(
                            Acceptor.bind(new InetSocketAddress(listen, 0)),
                            clients,
                            (client, share) -> forward(client.socket(), target, share)));
            open.put(target, forwarded);
        }
        String host = exchange.header("Host").orElse("localhost").replaceFirst(":\\d+$", "");
        return "http://%s:%d/".formatted(host, forwarded.socket().port());
    }

    private static void forward(Socket client, InetSocketAddress target, Budget.Share share)
            throws IOException, InterruptedException {
        try (var server = new Socket()) {
            server.connect(target, CONNECT_MILLISECONDS);
            Acceptor.relay(client, server, share);
        }
    }

    /// The keys of sessions with open ports.
    synchronized Set<String> known() {
        return open.values().stream().map(ForwardedPort::session).collect(Collectors.toSet());
    }

    /// Closes a session's ports, because another session may soon get its addresses.
    synchronized void forget(String session) throws IOException {
        for (ForwardedPort forwarded : List.copyOf(open.values())) {
            if (forwarded.session().equals(session)) {
                forwarded.socket().close();
                open.values().remove(forwarded);
            }
        }
    }

    @Override
    public synchronized void close() throws IOException {
        for (ForwardedPort forwarded : open.values()) {
            forwarded.socket().close();
        }
        open.clear();
    }
}
