package io.panal.client.engine;

import io.panal.kernel.crypto.ColdStartHandshake;
import io.panal.kernel.crypto.OpenSslClient;
import io.panal.kernel.crypto.OpenSslConnection;
import io.panal.kernel.system.HostAddresses;
import java.io.BufferedInputStream;
import java.io.Closeable;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketException;
import java.net.SocketTimeoutException;
import java.net.UnixDomainSocketAddress;
import java.net.UnknownHostException;
import java.nio.channels.Channels;
import java.nio.channels.Pipe;
import java.nio.channels.SocketChannel;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.security.cert.CertPathBuilderException;
import java.security.cert.CertPathValidatorException;
import java.security.cert.PKIXReason;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import javax.net.ssl.SSLException;
import jdk.net.ExtendedSocketOptions;

/// An open connection to a daemon, as a pair of streams.
///
/// @param closing the action that closes the connection
/// @param halfClosing the action that closes only the sending side
record EngineStreams(InputStream in, OutputStream out, AutoCloseable closing, Closeable halfClosing) {
    private static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(30);

    /// Connects to a daemon over a Unix socket, TCP, TLS or ssh, translating connection errors to docker's
    /// messages.
    static EngineStreams open(DaemonAddress endpoint) throws IOException {
        return open(endpoint, List.of());
    }

    /// Connects to a daemon with a cipher that is fast without the C2 JIT compiler, where the JDK's AES-GCM is
    /// slower than many networks: any of OpenSSL's, or else the JDK's ChaCha20.
    static EngineStreams openForBulk(DaemonAddress endpoint) throws IOException {
        try {
            // A server chooses by its own order, so the client must offer nothing else.
            return open(endpoint, List.of("TLS_CHACHA20_POLY1305_SHA256"));
        } catch (UnreachableException _) {
            return open(endpoint);
        }
    }

    /// Connects to a daemon.
    ///
    /// @param ciphers the TLS cipher suites to offer; empty for the JDK's
    private static EngineStreams open(DaemonAddress endpoint, List<String> ciphers) throws IOException {
        try {
            if (endpoint.place() instanceof DaemonAddress.Transport.Program program) {
                Process ssh = new ProcessBuilder(program.command())
                        .redirectError(ProcessBuilder.Redirect.INHERIT)
                        .start();
                return ofProcess(ssh);
            }
            if (endpoint.place() instanceof DaemonAddress.Transport.Indirect indirect) {
                return ofChannel(indirect.connect());
            }
            return endpoint.place() instanceof DaemonAddress.Transport.Unix unix
                    ? connectUnix(unix)
                    : connectTcp((DaemonAddress.Transport.Tcp) endpoint.place(), endpoint, ciphers);
        } catch (AccessDeniedException _) {
            throw new UnreachableException("permission denied while trying to connect to the Docker daemon socket at "
                    + endpoint.name() + ": run as root or as a member of the socket's group");
        } catch (SSLException insecure) {
            throw new UnreachableException("error during connect: " + endpoint.name() + ": " + reason(insecure));
        } catch (SocketException | UnknownHostException | SocketTimeoutException _) {
            throw new UnreachableException(
                    "Cannot connect to the Docker daemon at " + endpoint.name() + ". Is the docker daemon running?");
        }
    }

    /// Returns the streams of a relay process. The output passes through a channel, because an interrupt must
    /// end a read, as on a socket.
    private static EngineStreams ofProcess(Process relay) throws IOException {
        Pipe pipe = Pipe.open();
        Thread.ofPlatform().name("ssh output").daemon().start(() -> {
            try (OutputStream sink = Channels.newOutputStream(pipe.sink())) {
                relay.getInputStream().transferTo(sink);
            } catch (IOException _) {
                // The reader has closed the connection.
                relay.destroyForcibly();
            }
        });
        InputStream in = new BufferedInputStream(Channels.newInputStream(pipe.source()), 16_384);
        Closeable closing = () -> {
            relay.destroyForcibly();
            pipe.source().close();
        };
        return new EngineStreams(in, relay.getOutputStream(), closing, relay.getOutputStream());
    }

    /// Returns the user's message for a TLS failure, with advice if the server's CA is unknown.
    private static String reason(SSLException failure) {
        for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
            if (cause instanceof CertPathBuilderException
                    || (cause instanceof CertPathValidatorException invalid
                            && invalid.getReason() == PKIXReason.NO_TRUST_ANCHOR)) {
                return "the server's certificate is signed by an unknown authority."
                        + " If an administrator has replaced the CA, ask for the new ca.pem";
            }
        }
        return String.valueOf(failure.getMessage());
    }

    private static EngineStreams connectUnix(DaemonAddress.Transport.Unix unix) throws IOException {
        if (Files.exists(unix.path()) && !Files.isWritable(unix.path())) {
            throw new AccessDeniedException(unix.path().toString());
        }
        return ofChannel(SocketChannel.open(UnixDomainSocketAddress.of(unix.path())));
    }

    private static EngineStreams ofChannel(SocketChannel channel) {
        InputStream in = new BufferedInputStream(Channels.newInputStream(channel), 16_384);
        return new EngineStreams(in, Channels.newOutputStream(channel), channel, channel::shutdownOutput);
    }

    private static EngineStreams connectTcp(
            DaemonAddress.Transport.Tcp tcp, DaemonAddress endpoint, List<String> ciphers) throws IOException {
        Optional<DaemonAddress.Tls> tls = endpoint.tls();
        if (tls.isEmpty()) {
            return ofSocket(connectPlain(tcp));
        }
        Optional<EngineStreams> quick = connectByOpenSsl(tcp, tls.get());
        if (quick.isPresent()) {
            return quick.get();
        }
        ColdStartHandshake.prepare();
        Socket plain = connectPlain(tcp);
        try {
            return ofSocket(TlsSockets.handshake(plain, tcp, tls.get(), ciphers));
        } catch (IOException refused) {
            plain.close();
            throw refused;
        }
    }

    /// Returns empty if this host lacks OpenSSL, or if it refuses the files or the server. The JDK then connects, or
    /// names the cause as docker does.
    private static Optional<EngineStreams> connectByOpenSsl(DaemonAddress.Transport.Tcp tcp, DaemonAddress.Tls tls)
            throws IOException {
        if (!tls.verify() || !OpenSslClient.isInstalled()) {
            return Optional.empty();
        }
        Socket plain = connectPlain(tcp);
        Optional<OpenSslConnection> opened =
                new OpenSslClient(tls.ca(), tls.certificate(), tls.key()).connect(plain, tcp.host());
        if (opened.isEmpty()) {
            plain.close();
        }
        return opened.map(connection -> new EngineStreams(
                new BufferedInputStream(connection.input(), 16_384),
                connection.output(),
                connection,
                connection::shutdownOutput));
    }

    private static Socket connectPlain(DaemonAddress.Transport.Tcp tcp) throws IOException {
        Socket socket = new Socket();
        try {
            socket.setTcpNoDelay(true);
            // A manager that loses its power sends nothing, so a quiet stream would wait for ever.
            socket.setKeepAlive(true);
            socket.setOption(ExtendedSocketOptions.TCP_KEEPIDLE, 10)
                    .setOption(ExtendedSocketOptions.TCP_KEEPINTERVAL, 5)
                    .setOption(ExtendedSocketOptions.TCP_KEEPCOUNT, 6);
            socket.connect(new InetSocketAddress(HostAddresses.resolve(tcp.host()), tcp.port()), (int)
                    CONNECT_TIMEOUT.toMillis());
            return socket;
        } catch (IOException unreachable) {
            socket.close();
            throw unreachable;
        }
    }

    private static EngineStreams ofSocket(Socket socket) throws IOException {
        return new EngineStreams(
                new BufferedInputStream(socket.getInputStream(), 16_384),
                socket.getOutputStream(),
                socket,
                socket::shutdownOutput);
    }
}
