package io.panal.http;

import io.netty.bootstrap.ServerBootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.ServerChannel;
import io.netty.channel.epoll.Epoll;
import io.netty.channel.epoll.EpollServerDomainSocketChannel;
import io.netty.channel.epoll.EpollServerSocketChannel;
import io.netty.channel.epoll.EpollSocketChannel;
import io.netty.channel.group.ChannelGroup;
import io.netty.channel.group.DefaultChannelGroup;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import io.netty.channel.unix.DomainSocketAddress;
import io.netty.handler.codec.http.HttpDecoderConfig;
import io.netty.handler.ssl.SslContext;
import io.netty.util.NetUtil;
import io.netty.util.concurrent.GlobalEventExecutor;
import io.panal.kernel.crypto.TlsContexts;
import io.panal.kernel.system.Interrupts;
import io.panal.kernel.system.SystemdSockets;
import java.io.Closeable;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.net.ConnectException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.SocketChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.GroupPrincipal;
import java.nio.file.attribute.PosixFileAttributeView;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.PrivateKey;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.function.Supplier;

/// Serves HTTP/1.1 on any number of unix, TCP and TLS sockets, and passes all requests to one [Handler].
///
/// Uses epoll, because Netty's NIO channel for unix sockets closes both directions when a client closes only the
/// sending side. The standalone client lacks epoll, and serves the dashboard's TCP socket with NIO.
public final class HttpServer implements Closeable {
    private static final Logger LOG = System.getLogger(HttpServer.class.getName());
    /// The idle time before the first TCP keepalive probe, and the interval between probes.
    private static final int TCP_KEEPALIVE_SECONDS = 15;

    /// The maximum size of the chunks in which Netty delivers a request body. Larger than Netty's default of 8
    /// KiB, because each chunk wakes the reader.
    private static final int BODY_CHUNK_BYTES = 64 << 10;

    /// Responds to the requests from all listening sockets.
    private final Handler handler;
    /// The size, connection and time limits for clients.
    private final ClientLimits limits;
    /// The headers that are added to every response.
    private final Map<String, String> fixedHeaders;
    /// The event loops, one per listener, so that TLS handshakes with untrusted clients do not delay clients of
    /// the unix socket.
    private final List<EventLoopGroup> eventLoops = new CopyOnWriteArrayList<>();
    /// All listening sockets and client connections, to be closed on shutdown.
    private final ChannelGroup openChannels = new DefaultChannelGroup(GlobalEventExecutor.INSTANCE, true);
    /// The unix socket files that this server has created, to be deleted on shutdown.
    private final List<Path> socketFiles = new CopyOnWriteArrayList<>();
    /// The TLS context of [#listenForAnyKey], which is replaced when the server's certificate is renewed.
    private volatile Optional<SslContext> renewableTlsContext = Optional.empty();

    /// Creates a server that does not listen on any socket yet.
    ///
    /// @param fixedHeaders the headers to add to every response
    public HttpServer(Handler handler, ClientLimits limits, Map<String, String> fixedHeaders) {
        this.handler = handler;
        this.limits = limits;
        this.fixedHeaders = Map.copyOf(fixedHeaders);
    }

    /// Listens on a unix socket that root and the default group ([SocketGroup#find]) may use.
    public void listenUnix(Path path) throws IOException {
        listenUnix(path, SocketGroup.find());
    }

    /// Listens on a unix socket that root and `group` may use (mode 0660). Replaces a stale socket file.
    ///
    /// @throws IOException if another server listens on `path`
    public void listenUnix(Path path, GroupPrincipal group) throws IOException {
        if (Files.exists(path)) {
            requireStaleSocket(path);
            Files.delete(path);
        }
        Path folder = path.toAbsolutePath().getParent();
        if (folder != null) {
            Files.createDirectories(folder);
        }
        var address = new DomainSocketAddress(path.toString());
        bind(
                EpollServerDomainSocketChannel.class,
                address,
                new Listener(limits.withinOpenFileLimit(), Optional.empty()));
        socketFiles.add(path);
        Files.getFileAttributeView(path, PosixFileAttributeView.class).setGroup(group);
        Files.setPosixFilePermissions(path, PosixFilePermissions.fromString("rw-rw----"));
    }

    /// Listens on TCP without TLS. Safe only on loopback, because every client has root's rights.
    ///
    /// @return the bound address; port 0 in `address` chooses a free port
    public InetSocketAddress listenTcp(InetSocketAddress address) throws IOException {
        return listen(address, Optional.empty());
    }

    /// Listens on TCP with TLS, and requires client certificates if `tls` contains a CA.
    ///
    /// @return the bound address; port 0 in `address` chooses a free port
    public InetSocketAddress listenTls(InetSocketAddress address, Tls tls) throws IOException {
        return listen(address, Optional.of(tls.context()));
    }

    /// Listens on TCP with TLS and without client certificates, for clients that verify the server's key.
    ///
    /// @return the bound address; port 0 in `address` chooses a free port
    public InetSocketAddress listenTls(InetSocketAddress address, PrivateKey key, X509Certificate certificate)
            throws IOException {
        return listen(address, Optional.of(Tls.context(key, certificate)));
    }

    /// Listens on TCP with TLS and accepts any client certificate, so the handler must validate
    /// [Exchange#certificate].
    ///
    /// A second call only replaces the server's certificate.
    ///
    /// @param admits the test of a client's address, which must not block; other connections are closed at once
    public void listenForAnyKey(
            InetSocketAddress address, TlsContexts.CertifiedKey serverKey, Predicate<InetAddress> admits)
            throws IOException {
        boolean isFirst = renewableTlsContext.isEmpty();
        renewableTlsContext = Optional.of(Tls.contextForAnyKey(serverKey));
        if (isFirst) {
            ClientLimits listenerLimits = limits.withinOpenFileLimit();
            var _ = bind(
                    EpollServerSocketChannel.class,
                    address,
                    new Listener(
                            listenerLimits,
                            Optional.of(() -> renewableTlsContext.orElseThrow()),
                            new ConnectionLimits(listenerLimits.connections()),
                            admits));
        }
    }

    /// Opens a TCP listening socket, with TLS if a context is given, and returns the bound address.
    private InetSocketAddress listen(InetSocketAddress address, Optional<SslContext> tls) throws IOException {
        var listener = new Listener(limits.withinOpenFileLimit(), tls);
        return (InetSocketAddress) bind(
                Epoll.isAvailable() ? EpollServerSocketChannel.class : NioServerSocketChannel.class, address, listener);
    }

    /// Listens on a socket inherited from the parent process, as with systemd's socket activation. The socket file
    /// is not deleted on close.
    ///
    /// @param tls the TLS settings for a TCP socket; ignored for a unix socket
    public void listenInherited(SystemdSockets.InheritedSocket socket, Optional<Tls> tls) throws IOException {
        Optional<SslContext> context = Optional.empty();
        if (tls.isPresent() && !socket.isUnix()) {
            context = Optional.of(tls.get().context());
        }
        ServerBootstrap bootstrap = bootstrap(new Listener(limits.withinOpenFileLimit(), context));
        ChannelFuture registered = bootstrap
                .channelFactory(() -> socket.isUnix()
                        ? new EpollServerDomainSocketChannel(socket.descriptor(), true)
                        : new EpollServerSocketChannel(socket.descriptor()))
                .register();
        openChannels.add(awaitBind(registered, "socket " + socket.descriptor()));
    }

    /// The limits, the TLS context and the connection budgets of one listening socket.
    private record Listener(
            ClientLimits limits,
            Optional<Supplier<SslContext>> tls,
            ConnectionLimits connections,
            Predicate<InetAddress> admits) {
        Listener(ClientLimits limits, Optional<SslContext> tls) {
            this(limits, tls.map(context -> () -> context), new ConnectionLimits(limits.connections()), _ -> true);
        }
    }

    /// Throws if another process accepts connections on the unix socket at `path`.
    private static void requireStaleSocket(Path path) throws IOException {
        try (var probe = SocketChannel.open(StandardProtocolFamily.UNIX)) {
            if (probe.connect(UnixDomainSocketAddress.of(path))) {
                throw new IOException(
                        "another daemon listens on %s: stop it first, or choose another -H".formatted(path));
            }
        } catch (ConnectException refused) {
            LOG.log(Level.DEBUG, () -> "stale socket replaced path=%s reason=%s".formatted(path, refused.getMessage()));
        }
    }

    /// Opens a listening socket with the channel type `kind`, and returns the bound address.
    private SocketAddress bind(Class<? extends ServerChannel> kind, SocketAddress address, Listener listener)
            throws IOException {
        String addressText =
                address instanceof InetSocketAddress tcp ? NetUtil.toSocketAddressString(tcp) : address.toString();
        Channel channel = awaitBind(bootstrap(listener).channel(kind).bind(address), addressText);
        openChannels.add(channel);
        return channel.localAddress();
    }

    /// Creates the Netty server bootstrap for a listening socket, with a new single-threaded event loop.
    private ServerBootstrap bootstrap(Listener listener) {
        EventLoopGroup loop = new MultiThreadIoEventLoopGroup(
                1,
                Epoll.isAvailable()
                        ? HalfOpenSockets.factory(ConnectionLimits.SOCKETS_PER_ROUND)
                        : NioIoHandler.newFactory());
        eventLoops.add(loop);
        return new ServerBootstrap()
                .group(loop)
                .option(ChannelOption.SO_BACKLOG, 1024)
                .childOption(ChannelOption.ALLOW_HALF_CLOSURE, true)
                .childHandler(new ChannelInitializer<>() {
                    @Override
                    protected void initChannel(Channel channel) {
                        initConnection(channel, listener);
                    }
                });
    }

    /// Waits until a listening socket is open, and returns the channel.
    ///
    /// @param address the address for error messages
    private static Channel awaitBind(ChannelFuture opening, String address) throws IOException {
        try {
            ChannelFuture bound = opening.await();
            if (!bound.isSuccess()) {
                throw new IOException(
                        "cannot listen on %s: %s"
                                .formatted(address, bound.cause().getMessage()),
                        bound.cause());
            }
            return bound.channel();
        } catch (InterruptedException _) {
            throw Interrupts.failure("interrupted while opening " + address);
        }
    }

    /// Counts an accepted connection against the listener's connection and memory limits, and builds the Netty
    /// pipeline.
    private void initConnection(Channel channel, Listener listener) {
        if (channel.remoteAddress() instanceof InetSocketAddress client
                && !listener.admits().test(client.getAddress())) {
            var _ = channel.close();
            return;
        }
        openChannels.add(channel);
        if (channel instanceof EpollSocketChannel tcp) {
            // Only TCP keepalive probes detect a client that has disconnected from an idle stream.
            tcp.config()
                    .setKeepAlive(true)
                    .setTcpKeepIdle(TCP_KEEPALIVE_SECONDS)
                    .setTcpKeepIntvl(TCP_KEEPALIVE_SECONDS);
        }
        listener.tls().ifPresent(context -> channel.pipeline().addLast(new PlainHttpDetector(context.get())));
        ConnectionLimits.Entry entry =
                listener.connections().register(channel, listener.tls().isPresent());
        var connection = new Connection(this::startHandlerThread, listener.limits(), fixedHeaders, entry);
        var decoding = new HttpDecoderConfig()
                .setMaxChunkSize(BODY_CHUNK_BYTES)
                .setMaxInitialLineLength(limits.lineBytes())
                .setMaxHeaderSize(limits.headerBytes());
        channel.pipeline().addLast(new RequestStartDetector(connection), new RequestCodec(decoding, entry), connection);
    }

    /// Handles a request on a new virtual thread, which is interrupted if the client disconnects.
    private void startHandlerThread(Exchange exchange) {
        Thread thread = Thread.ofVirtual().name("http " + exchange).unstarted(() -> respond(exchange));
        exchange.setDisconnectListener(thread::interrupt);
        thread.start();
    }

    /// Runs the handler for one request, and converts exceptions into error responses.
    private void respond(Exchange exchange) {
        try {
            handler.handle(exchange);
            if (!exchange.hasResponded()) {
                if (exchange.isClientGone()) {
                    throw new ClientGoneException();
                }
                throw new IllegalStateException("no response to: " + exchange);
            }
            exchange.finish();
        } catch (ClientGoneException | InterruptedIOException gone) {
            LOG.log(Level.DEBUG, () -> "the client closed the connection request=\"%s\"".formatted(exchange));
            exchange.abort();
        } catch (HttpRefusal refusal) {
            fail(exchange, refusal.status(), refusal.message());
        } catch (IOException failure) {
            LOG.log(Level.WARNING, () -> "request failed request=\"%s\" reason=%s".formatted(exchange, failure));
            fail(exchange, 500, String.valueOf(failure.getMessage()));
        } catch (RuntimeException | StackOverflowError | LinkageError bug) {
            LOG.log(Level.ERROR, () -> "request failed with an internal error request=\"%s\"".formatted(exchange), bug);
            fail(
                    exchange,
                    500,
                    "internal error, see the daemon's log: " + bug.getClass().getSimpleName());
        }
    }

    /// Sends an error response, or closes the connection if a response has already begun.
    private static void fail(Exchange exchange, int status, String message) {
        if (exchange.hasResponded() || exchange.isClientGone()) {
            exchange.abort();
            return;
        }
        try {
            exchange.refuse(status, message);
            exchange.finish();
        } catch (IOException gone) {
            LOG.log(
                    Level.DEBUG,
                    () -> "the client closed the connection request=\"%s\" reason=%s"
                            .formatted(exchange, gone.getMessage()));
            exchange.abort();
        }
    }

    /// Closes all sockets and interrupts handlers that are still running.
    @Override
    public void close() throws IOException {
        if (!openChannels.close().awaitUninterruptibly(3, TimeUnit.SECONDS)) {
            LOG.log(Level.WARNING, "connections did not close in time");
        }
        var stopping = eventLoops.stream()
                .map(loop -> loop.shutdownGracefully(0, 2, TimeUnit.SECONDS))
                .toList();
        stopping.forEach(stopped -> stopped.awaitUninterruptibly(3, TimeUnit.SECONDS));
        for (Path socket : socketFiles) {
            Files.deleteIfExists(socket);
        }
    }
}
