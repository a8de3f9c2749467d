package io.panal.network.names;

import io.panal.kernel.system.NetworkNamespace;
import io.panal.kernel.system.ResolvConf;
import java.io.IOException;
import java.net.DatagramPacket;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.DatagramChannel;
import java.nio.channels.SocketChannel;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;

/// Forwards DNS queries to name servers outside the cluster.
///
/// The host's servers are queried from the host's namespace, where a local stub resolver is reachable too. A
/// task's own servers are queried from the task's namespace, and so may be services on the task's networks.
///
/// @param configuration the host's `resolv.conf`
/// @param avoidedUntil the servers that recently failed to respond, each tried last until the given
///     [System#nanoTime]
public record UpstreamServers(NetworkNamespace host, Path configuration, Map<Server, Long> avoidedUntil) {
    /// The standard DNS port.
    private static final int PORT = 53;
    /// The longest wait for one DNS server before the next server is tried.
    private static final int TIMEOUT_MILLIS = 2_000;
    /// The time for which an unresponsive server is tried last.
    private static final Duration AVOIDANCE_PERIOD = Duration.ofSeconds(10);
    /// The largest UDP response, as suggested by RFC 6891, 6.2.5. A longer response is truncated, and the client
    /// retries over TCP.
    static final int UDP_RESPONSE_BYTES_MAX = 4096;

    /// The position of the first flag byte in a DNS header.
    private static final int FLAGS_OFFSET = 2;
    /// The TC bit of a DNS header, which makes the client retry over TCP.
    private static final byte TRUNCATED = 0x02;

    /// An upstream DNS server.
    ///
    /// @param address the IPv4 or IPv6 address
    /// @param from the network namespace from which queries are sent
    public record Server(String address, NetworkNamespace from) {}

    /// Creates a forwarder for the servers in the given `resolv.conf`, with no server marked as unresponsive.
    public UpstreamServers(NetworkNamespace host, Path configuration) {
        this(host, configuration, new ConcurrentHashMap<>());
    }

    /// Returns the name servers that the host's programs currently query.
    List<Server> servers() {
        return settings().servers().stream()
                .map(address -> new Server(address, host))
                .toList();
    }

    /// Sends a query to each server in turn, until a response is neither SERVFAIL nor REFUSED.
    ///
    /// @return that response, or else the last refusal; empty if no server responds
    Optional<ByteBuffer> forward(DnsMessage query, List<Server> servers, boolean datagram) {
        Optional<ByteBuffer> refused = Optional.empty();
        for (Server server : sortResponsiveFirst(servers)) {
            try {
                InetSocketAddress to = new InetSocketAddress(InetAddress.ofLiteral(server.address()), PORT);
                ByteBuffer response = datagram ? queryOverUdp(query, server, to) : queryOverTcp(query, server, to);
                avoidedUntil.remove(server);
                if (!DnsMessage.isRefusal(response)) {
                    return Optional.of(response);
                }
                refused = Optional.of(response);
            } catch (IOException | IllegalArgumentException unusable) {
                if (Thread.currentThread().isInterrupted()) {
                    return refused;
                }
                avoidedUntil.put(server, System.nanoTime() + AVOIDANCE_PERIOD.toNanos());
                Resolver.LOG.log(
                        System.Logger.Level.DEBUG,
                        () -> "name server did not respond server=%s reason=%s".formatted(server.address(), unusable));
            }
        }
        return refused;
    }

    /// Moves recently unresponsive servers to the end of the list, so that not every query waits for a timeout.
    private List<Server> sortResponsiveFirst(List<Server> servers) {
        long now = System.nanoTime();
        avoidedUntil.values().removeIf(until -> until - now <= 0);
        return servers.stream()
                .sorted(Comparator.comparing(avoidedUntil::containsKey))
                .toList();
    }

    private static ByteBuffer queryOverUdp(DnsMessage query, Server server, InetSocketAddress to) throws IOException {
        try (DatagramChannel channel = server.from().enter(DatagramChannel::open)) {
            channel.connect(to);
            channel.write(query.asReceived());
            channel.socket().setSoTimeout(TIMEOUT_MILLIS);
            DatagramPacket response =
                    new DatagramPacket(new byte[UDP_RESPONSE_BYTES_MAX + 1], UDP_RESPONSE_BYTES_MAX + 1);
            channel.socket().receive(response);
            if (response.getLength() > UDP_RESPONSE_BYTES_MAX) {
                response.getData()[FLAGS_OFFSET] |= TRUNCATED;
            }
            return query.validateResponse(ByteBuffer.wrap(response.getData(), 0, response.getLength()));
        }
    }

    private static ByteBuffer queryOverTcp(DnsMessage query, Server server, InetSocketAddress to) throws IOException {
        try (SocketChannel channel = server.from().enter(SocketChannel::open)) {
            channel.socket().connect(to, TIMEOUT_MILLIS);
            channel.socket().setSoTimeout(TIMEOUT_MILLIS);
            ByteBuffer message = query.asReceived();
            ByteBuffer out = ByteBuffer.allocate(2 + message.remaining());
            channel.socket()
                    .getOutputStream()
                    .write(out.putShort((short) message.remaining())
                            .put(message)
                            .array());
            byte[] length = channel.socket().getInputStream().readNBytes(2);
            if (length.length < 2) {
                throw new IOException("the server closed the connection without a response");
            }
            int bytes = Short.toUnsignedInt(ByteBuffer.wrap(length).getShort());
            return query.validateResponse(
                    ByteBuffer.wrap(channel.socket().getInputStream().readNBytes(bytes)));
        }
    }

    /// Returns the current content of the host's `resolv.conf`.
    public ResolvConf settings() {
        return ResolvConf.read(configuration);
    }
}
