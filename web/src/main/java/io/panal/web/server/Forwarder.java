package io.panal.web.server;

import io.panal.http.Exchange;
import io.panal.http.HttpRefusal;
import java.io.Closeable;
import java.io.IOException;
import java.io.OutputStream;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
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
    private static final Logger LOG = System.getLogger(Forwarder.class.getName());
    private static final int MOST = 200;
    private static final int CONNECT_MILLISECONDS = 5000;

    private final InetAddress listen;
    private final Map<InetSocketAddress, ForwardedPort> open = new HashMap<>();

    /// @param listen the address at which this host can be reached
    Forwarder(InetAddress listen) {
        this.listen = listen;
    }

    /// @param session to which the machine belongs
    private record ForwardedPort(String session, ServerSocket socket) {}

    /// @param target a port of one of the session's machines
    /// @return the URL for the browser that sent this request
    synchronized String open(Exchange exchange, String session, InetSocketAddress target) throws IOException {
        ForwardedPort forwarded = open.get(target);
        if (forwarded == null) {
            if (open.size() >= MOST) {
                throw new HttpRefusal(409, "%d ports are open already".formatted(MOST));
            }
            var opened = new ServerSocket(0, 50, listen);
            forwarded = new ForwardedPort(session, opened);
            open.put(target, forwarded);
            Thread.ofVirtual().name("forward " + target).start(() -> accept(opened, target));
        }
        String host = exchange.header("Host").orElse("localhost").replaceFirst(":\\d+$", "");
        return "http://%s:%d/".formatted(host, forwarded.socket().getLocalPort());
    }

    private static void accept(ServerSocket listening, InetSocketAddress target) {
        try {
            while (true) {
                Socket client = listening.accept();
                Thread.ofVirtual().name("forward").start(() -> join(client, target));
            }
        } catch (IOException closed) {
            LOG.log(Level.DEBUG, () -> "forwarding over target=%s reason=%s".formatted(target, closed.getMessage()));
        }
    }

    private static void join(Socket client, InetSocketAddress target) {
        try (client;
                var server = new Socket()) {
            server.connect(target, CONNECT_MILLISECONDS);
            Thread back = Thread.ofVirtual().name("forward back").start(() -> copy(server, client));
            copy(client, server);
            back.join();
        } catch (IOException unreachable) {
            LOG.log(Level.DEBUG, () -> "not forwarded target=%s reason=%s".formatted(target, unreachable.getMessage()));
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
        }
    }

    private static void copy(Socket from, Socket to) {
        try {
            OutputStream target = to.getOutputStream();
            from.getInputStream().transferTo(target);
            to.shutdownOutput();
        } catch (IOException over) {
            LOG.log(Level.DEBUG, () -> "connection over reason=" + over.getMessage());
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
