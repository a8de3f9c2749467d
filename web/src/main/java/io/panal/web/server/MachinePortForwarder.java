package io.panal.web.server;

import io.panal.http.HttpRefusal;
import io.panal.kernel.listener.Acceptor;
import io.panal.kernel.listener.Budget;
import java.io.Closeable;
import java.io.IOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.net.BindException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.channels.ServerSocketChannel;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Collectors;

/// Forwards ports of this host to ports of machines, for browsers that cannot reach the machines.
///
/// Each target has its own port, so pages that students serve have another origin than the playground. When all ports
/// are in use, whoever holds the most loses the one that has been idle longest.
final class MachinePortForwarder implements Closeable {
    private static final Logger LOG = System.getLogger(MachinePortForwarder.class.getName());
    private static final int MOST_WITHOUT_RANGE = 200;

    private final InetAddress listen;
    private final Optional<PortRange> range;
    private final int most;
    private final Budget ports;
    private final Map<Target, ForwardedPort> open = new HashMap<>();
    private final Budget clients = Budget.ofMemory("forwarded connections", 2, Acceptor.RELAY_BYTES);
    /// The place in the range to try next, so that a port is used again as late as possible.
    private int next;

    /// @param listen the address at which this host can be reached
    /// @param range the range of ports; without one, the kernel chooses the ports
    MachinePortForwarder(InetAddress listen, Optional<PortRange> range) {
        this.listen = listen;
        this.range = range;
        this.most = range.map(PortRange::size).orElse(MOST_WITHOUT_RANGE);
        this.ports = new Budget(most);
    }

    /// A port of a machine.
    ///
    /// @param session the key of the machine's session
    record Target(String session, InetSocketAddress address) {}

    private record ForwardedPort(PortProxy proxy, Acceptor socket, Budget.Share share) {}

    /// Whether the ports are fixed. Then a container or tunnel may lie between this server and a browser that seems
    /// local.
    boolean hasRange() {
        return range.isPresent();
    }

    /// @param host the name by which the browser knows this host
    /// @param holder who is charged for the port
    /// @return the URL that admits a browser
    synchronized String open(String host, Target target, String holder) throws IOException {
        ForwardedPort forwarded = open.get(target);
        if (forwarded == null) {
            ServerSocketChannel listening = bindFreePort();
            var proxy = new PortProxy(
                    listening.socket().getLocalPort(),
                    target.address(),
                    UUID.randomUUID().toString());
            Budget.Share share = ports.take(holder, 1, () -> close(target));
            Acceptor socket = Acceptor.start(listening, clients, (client, connection) -> {
                share.touch();
                proxy.serve(client, connection);
            });
            forwarded = new ForwardedPort(proxy, socket, share);
            open.put(target, forwarded);
        }
        forwarded.share().touch();
        return "http://%s:%d%s"
                .formatted(host, forwarded.proxy().port(), forwarded.proxy().accessPath());
    }

    private ServerSocketChannel bindFreePort() throws IOException {
        if (range.isEmpty()) {
            return Acceptor.bind(new InetSocketAddress(listen, 0));
        }
        PortRange given = range.orElseThrow();
        Optional<ServerSocketChannel> free = bindIn(given);
        if (free.isEmpty()) {
            // Other programs may use a part of the range, so free one port however many are open.
            ports.evictUntilFree(most - open.size() + 1L);
            free = bindIn(given);
        }
        return free.orElseThrow(() -> new HttpRefusal(
                409,
                "this server cannot listen on any port from %d to %d: start it with other --ports"
                        .formatted(given.first(), given.last())));
    }

    private Optional<ServerSocketChannel> bindIn(PortRange given) throws IOException {
        for (int tried = 0; tried < most; tried++) {
            int port = given.first() + next;
            next = (next + 1) % most;
            try {
                return Optional.of(Acceptor.bind(new InetSocketAddress(listen, port)));
            } catch (BindException taken) {
                LOG.log(Level.DEBUG, () -> "port skipped port=%d reason=%s".formatted(port, taken.getMessage()));
            }
        }
        return Optional.empty();
    }

    /// The keys of sessions with open ports.
    synchronized Set<String> sessionKeys() {
        return open.keySet().stream().map(Target::session).collect(Collectors.toSet());
    }

    /// Closes a session's ports, because another session may soon get its addresses.
    synchronized void closePortsOf(String session) {
        for (Target target : List.copyOf(open.keySet())) {
            if (target.session().equals(session)) {
                close(target);
            }
        }
    }

    private synchronized void close(Target target) {
        ForwardedPort forwarded = open.remove(target);
        if (forwarded != null) {
            forwarded.share().close();
            Acceptor.closeQuietly(forwarded.socket());
        }
    }

    @Override
    public synchronized void close() {
        List.copyOf(open.keySet()).forEach(this::close);
    }
}
