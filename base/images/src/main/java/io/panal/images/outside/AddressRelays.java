package io.panal.images.outside;

import io.panal.kernel.listener.Acceptor;
import io.panal.kernel.listener.Budget;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Proxy;
import java.net.ProxySelector;
import java.net.Socket;
import java.net.SocketAddress;
import java.net.URI;
import java.net.UnknownHostException;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;
import java.util.SequencedMap;

/// Lets the JDK's HTTP client reach a server whose first address does not work, as on a host with only IPv6.
///
/// That client connects only to a name's first address, and has no hook for choosing another (Java 25). So it gets
/// a proxy on the loopback address, which relays to the address that works and to no other. TLS stays end to end.
final class AddressRelays extends ProxySelector implements AutoCloseable {
    /// Limits the servers that are remembered, because users choose them.
    private static final int SERVERS_MAX = 64;
    /// Limits the open connections through all relays.
    private static final int CONNECTIONS_MAX = 128;
    /// The four bytes that end the head of an HTTP request.
    private static final int END_OF_HEAD = 0x0d0a0d0a;

    private final Duration connectTimeout;
    private final Budget connections = new Budget(CONNECTIONS_MAX);
    /// The way to each server, least recently used first.
    private final SequencedMap<Server, Route> routes = new LinkedHashMap<>(SERVERS_MAX, 1, true);

    private record Server(String host, int port, boolean isTls) {
        static Server of(URI url) {
            boolean isTls = Proxies.isTls(url);
            return new Server(url.getHost(), url.getPort() >= 0 ? url.getPort() : isTls ? 443 : 80, isTls);
        }
    }

    /// An address of a server that has accepted a connection.
    ///
    /// @param relay empty as long as the JDK's client has chosen that address itself
    private record Route(InetSocketAddress peer, Optional<Acceptor> relay) {}

    AddressRelays(Duration connectTimeout) {
        this.connectTimeout = connectTimeout;
    }

    /// Makes sure that the next request to a server with several addresses goes to one that works.
    ///
    /// @return whether an earlier choice was kept without a new test
    boolean prepare(URI url) throws IOException, InterruptedException {
        List<InetAddress> addresses;
        try {
            addresses = List.of(InetAddress.getAllByName(url.getHost()));
        } catch (UnknownHostException _) {
            // The JDK's client reports this failure itself.
            addresses = List.of();
        }
        if (addresses.size() < 2) {
            forget(url);
            return false;
        }
        Optional<InetSocketAddress> known = find(url).map(Route::peer);
        if (known.isPresent() && addresses.contains(known.get().getAddress())) {
            remember(Server.of(url), known.get(), addresses.getFirst());
            return true;
        }
        InetSocketAddress _ = choose(url, addresses);
        return false;
    }

    /// Finds an address of the server that accepts connections, and directs further requests there.
    InetSocketAddress choose(URI url, List<InetAddress> addresses) throws IOException, InterruptedException {
        Server server = Server.of(url);
        InetSocketAddress peer = AddressRace.run(addresses, server.port(), connectTimeout);
        remember(server, peer, addresses.getFirst());
        return peer;
    }

    private synchronized void remember(Server server, InetSocketAddress peer, InetAddress firstAddress)
            throws IOException {
        boolean needsRelay = !peer.getAddress().equals(firstAddress);
        Route previous = routes.get(server);
        if (previous != null
                && previous.peer().equals(peer)
                && (previous.relay().isPresent() || !needsRelay)) {
            return;
        }
        Optional<Acceptor> relay = Optional.empty();
        if (needsRelay) {
            relay = Optional.of(Acceptor.start(
                    Acceptor.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0)),
                    connections,
                    (client, share) -> relay(client, share, server, peer)));
        }
        routes.put(server, new Route(peer, relay));
        if (previous != null) {
            previous.relay().ifPresent(Acceptor::stopListening);
        }
        if (routes.size() > SERVERS_MAX) {
            routes.pollFirstEntry().getValue().relay().ifPresent(Acceptor::stopListening);
        }
    }

    /// Drops the choice of an address for a server, so that the next request chooses again.
    synchronized void forget(URI url) {
        Optional.ofNullable(routes.remove(Server.of(url))).flatMap(Route::relay).ifPresent(Acceptor::stopListening);
    }

    private synchronized Optional<Route> find(URI url) {
        return Optional.ofNullable(routes.get(Server.of(url)));
    }

    /// Connects a client to the server. For TLS the client first asks for a tunnel; plain requests pass unchanged.
    private void relay(SocketChannel client, Budget.Share share, Server server, InetSocketAddress peer)
            throws IOException, InterruptedException {
        try (var upstream = new Socket()) {
            upstream.connect(peer, (int) connectTimeout.toMillis());
            upstream.setTcpNoDelay(true);
            client.socket().setTcpNoDelay(true);
            if (server.isTls()) {
                skipRequestHead(client.socket().getInputStream());
                client.socket().getOutputStream().write("HTTP/1.1 200 OK\r\n\r\n".getBytes(StandardCharsets.US_ASCII));
            }
            Acceptor.relay(client.socket(), upstream, share);
        }
    }

    private static void skipRequestHead(InputStream request) throws IOException {
        for (int recent = 0; recent != END_OF_HEAD; ) {
            int next = request.read();
            if (next < 0) {
                throw new IOException("the client left before its request was complete");
            }
            recent = recent << Byte.SIZE | next;
        }
    }

    @Override
    public List<Proxy> select(URI url) {
        return List.of(find(url)
                .flatMap(Route::relay)
                .map(relay -> new Proxy(
                        Proxy.Type.HTTP, new InetSocketAddress(InetAddress.getLoopbackAddress(), relay.port())))
                .orElse(Proxy.NO_PROXY));
    }

    @Override
    public void connectFailed(URI url, SocketAddress relay, IOException failure) {
        forget(url);
    }

    @Override
    public synchronized void close() {
        routes.values().forEach(route -> route.relay().ifPresent(Acceptor::closeQuietly));
        routes.clear();
    }
}
