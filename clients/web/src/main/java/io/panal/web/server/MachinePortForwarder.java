package io.panal.web.server;

import io.panal.api.reason.RefusalText;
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

/// Forwards ports of this host to ports of playground machines, for browsers that cannot reach the machines.
///
/// Each target gets a separate port, so pages that students serve have a different origin than the playground.
/// When all ports are in use, the longest-idle port of the owner with the most ports is evicted.
final class MachinePortForwarder implements Closeable {
    private static final Logger LOG = System.getLogger(MachinePortForwarder.class.getName());
    /// The maximum number of forwarded ports when no port range is configured.
    private static final int EPHEMERAL_PORTS_MAX = 200;

    /// The host address to which forwarded ports are bound.
    private final InetAddress listenAddress;
    /// The host ports available for forwarding; empty to let the kernel choose.
    private final Optional<PortRange> range;
    /// The maximum number of ports forwarded at the same time.
    private final int maxPorts;
    /// Shares the forwarded ports fairly among students, and evicts an idle port when all are in use.
    private final Budget portBudget;
    /// The listening host port for each forwarded port of a playground machine.
    private final Map<Target, ForwardedPort> openPorts = new HashMap<>();
    /// Limits the concurrent forwarded connections by the available memory.
    private final Budget connectionBudget = Budget.ofMemory("forwarded connections", 2, Acceptor.RELAY_BYTES);
    /// The offset in the port range to try next. Round-robin allocation reuses a port as late as possible.
    private int nextOffset;

    /// Creates a forwarder without open ports.
    ///
    /// @param listen the address at which browsers reach this host
    /// @param range the host ports to use; if empty, the kernel chooses the ports
    MachinePortForwarder(InetAddress listen, Optional<PortRange> range) {
        this.listenAddress = listen;
        this.range = range;
        this.maxPorts = range.map(PortRange::size).orElse(EPHEMERAL_PORTS_MAX);
        this.portBudget = new Budget(maxPorts);
    }

    /// The machine's address and port to which a host port forwards.
    ///
    /// @param session the key of the machine's session
    record Target(String session, InetSocketAddress address) {}

    /// A host port that forwards to a playground machine: the proxy, the listening socket, and the entry in the
    /// owner's port quota.
    private record ForwardedPort(PortProxy proxy, Acceptor socket, Budget.Share share) {}

    /// Returns whether the forwarded ports must come from a configured range. A range suggests that this server is
    /// behind a container or tunnel, so a browser that seems local may not be.
    boolean hasRange() {
        return range.isPresent();
    }

    /// Opens a host port that forwards to the target, or reuses the existing port.
    ///
    /// @param host the hostname by which the browser reaches this host
    /// @param holder the owner whose quota is charged for the port
    /// @return the URL with the port's access token
    synchronized String open(String host, Target target, String holder) throws IOException {
        ForwardedPort forwarded = openPorts.get(target);
        if (forwarded == null) {
            ServerSocketChannel listening = bindFreePort();
            var proxy = new PortProxy(
                    listening.socket().getLocalPort(),
                    target.address(),
                    UUID.randomUUID().toString());
            Budget.Share share = portBudget.take(holder, 1, () -> close(target));
            Acceptor socket = Acceptor.start(listening, connectionBudget, (client, connection) -> {
                share.touch();
                proxy.serve(client, connection);
            });
            forwarded = new ForwardedPort(proxy, socket, share);
            openPorts.put(target, forwarded);
        }
        forwarded.share().touch();
        return "http://%s:%d%s"
                .formatted(host, forwarded.proxy().port(), forwarded.proxy().accessPath());
    }

    /// Binds a host port for forwarding. Evicts another forwarded port if the configured range is exhausted.
    private ServerSocketChannel bindFreePort() throws IOException {
        if (range.isEmpty()) {
            return Acceptor.bind(new InetSocketAddress(listenAddress, 0));
        }
        PortRange portRange = range.orElseThrow();
        Optional<ServerSocketChannel> free = bindIn(portRange);
        if (free.isEmpty()) {
            // Other programs may use a part of the range, so free one port however many are open.
            portBudget.evictUntilFree(maxPorts - openPorts.size() + 1L);
            free = bindIn(portRange);
        }
        return free.orElseThrow(
                () -> new HttpRefusal(409, RefusalText.NO_PORT_FOR_LINK.format(portRange.first(), portRange.last())));
    }

    /// Binds the next free port of the range in round-robin order; empty if all ports are taken.
    private Optional<ServerSocketChannel> bindIn(PortRange portRange) throws IOException {
        for (int tried = 0; tried < maxPorts; tried++) {
            int port = portRange.first() + nextOffset;
            nextOffset = (nextOffset + 1) % maxPorts;
            try {
                return Optional.of(Acceptor.bind(new InetSocketAddress(listenAddress, port)));
            } catch (BindException taken) {
                LOG.log(Level.DEBUG, () -> "port skipped port=%d reason=%s".formatted(port, taken.getMessage()));
            }
        }
        return Optional.empty();
    }

    /// Returns the keys of the sessions that have forwarded ports.
    synchronized Set<String> sessionKeys() {
        return openPorts.keySet().stream().map(Target::session).collect(Collectors.toSet());
    }

    /// Closes all forwarded ports of an ended session, because another session may soon reuse the machines'
    /// addresses.
    synchronized void closePortsOf(String session) {
        for (Target target : List.copyOf(openPorts.keySet())) {
            if (target.session().equals(session)) {
                close(target);
            }
        }
    }

    /// Closes the host port that forwards to a machine's port, if open.
    private synchronized void close(Target target) {
        ForwardedPort forwarded = openPorts.remove(target);
        if (forwarded != null) {
            forwarded.share().close();
            Acceptor.closeQuietly(forwarded.socket());
        }
    }

    @Override
    public synchronized void close() {
        List.copyOf(openPorts.keySet()).forEach(this::close);
    }
}
