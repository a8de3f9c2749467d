package io.panal.node;

import io.panal.http.HttpServer;
import io.panal.http.SocketGroup;
import io.panal.http.Tls;
import io.panal.kernel.system.SystemdSockets;
import io.panal.node.configuration.DaemonOptions;
import java.io.IOException;
import java.lang.System.Logger.Level;
import java.net.InetSocketAddress;
import java.net.UnixDomainSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/// Opens the Unix, TCP and systemd-activated sockets of the Engine API.
///
/// @param tls the TLS settings for the TCP sockets
record Listeners(HttpServer server, DaemonOptions.Sockets sockets, Optional<Tls> tls) {
    private static final System.Logger LOG = System.getLogger(Listeners.class.getName());
    /// The prefix of a `--host` value that names a Unix socket.
    private static final String UNIX = "unix://";
    /// The HTTP request with which the daemon checks its own liveness for systemd's watchdog.
    private static final String PING = "HEAD /_ping HTTP/1.1\r\nHost: docker\r\nConnection: close\r\n\r\n";

    /// Starts serving the Engine API on all configured sockets, with TLS where configured.
    static void open(HttpServer server, DaemonOptions.Sockets sockets) throws IOException {
        Optional<Tls> tls =
                sockets.tls().map(files -> new Tls(Optional.of(files.authority()), files.certificate(), files.key()));
        new Listeners(server, sockets, tls).open();
    }

    /// Returns the path of the first configured `unix://` socket, if any.
    static Optional<Path> firstUnixSocket(DaemonOptions.Sockets sockets) {
        return sockets.hosts().stream()
                .filter(host -> host.startsWith(UNIX))
                .findFirst()
                .map(host -> Path.of(host.substring(UNIX.length())));
    }

    /// Returns whether this daemon responds to a ping on the first Unix socket, or true without such a socket. The
    /// daemon has no client certificate for testing the other sockets.
    static boolean isResponding(DaemonOptions.Sockets sockets) {
        Optional<Path> socket = firstUnixSocket(sockets);
        if (socket.isEmpty()) {
            return true;
        }
        try (SocketChannel channel = SocketChannel.open(UnixDomainSocketAddress.of(socket.get()))) {
            var _ = channel.write(ByteBuffer.wrap(PING.getBytes(StandardCharsets.US_ASCII)));
            return channel.read(ByteBuffer.allocate(1)) > 0;
        } catch (IOException silent) {
            LOG.log(Level.WARNING, () -> "the daemon does not respond to its own request reason=" + silent);
            return false;
        }
    }

    /// Binds the Engine API server to each configured `unix://`, `fd://` or `tcp://` address.
    private void open() throws IOException {
        for (String host : sockets.hosts()) {
            int scheme = host.indexOf("://");
            String where = host.substring(scheme + 3);
            switch (host.substring(0, scheme)) {
                case "unix" -> server.listenUnix(Path.of(where), SocketGroup.lookUp(sockets.group()));
                case "fd" -> listenOnInheritedSockets(where);
                default -> listenOnTcp(where);
            }
        }
    }

    /// Listens on the sockets from systemd's socket activation, like dockerd.
    ///
    /// @param selector a file descriptor number; empty or `*` for all sockets
    private void listenOnInheritedSockets(String selector) throws IOException {
        List<SystemdSockets.InheritedSocket> sockets = SystemdSockets.of(System.getenv()).stream()
                .filter(socket ->
                        selector.isEmpty() || selector.equals("*") || selector.equals("" + socket.descriptor()))
                .toList();
        if (sockets.isEmpty()) {
            throw new IOException(
                    "no sockets found via socket activation for fd://%s: make sure the service was started by systemd, with a socket unit"
                            .formatted(selector));
        }
        for (SystemdSockets.InheritedSocket socket : sockets) {
            if (!socket.isUnix()) {
                warnIfUnencrypted("fd://" + socket.descriptor());
            }
            server.listenInherited(socket, tls);
        }
    }

    /// Serves the Engine API on a TCP address: with TLS if configured, otherwise with a warning.
    private void listenOnTcp(String hostAndPort) throws IOException {
        int colon = hostAndPort.lastIndexOf(':');
        String name = hostAndPort.substring(0, colon).replaceAll("^\\[|]$", "");
        InetSocketAddress address = new InetSocketAddress(name, Integer.parseInt(hostAndPort.substring(colon + 1)));
        if (tls.isPresent()) {
            server.listenTls(address, tls.get());
        } else {
            warnIfUnencrypted(address.toString());
            server.listenTcp(address);
        }
    }

    /// Logs that an Engine API socket without TLS gives every client root access.
    private void warnIfUnencrypted(String address) {
        if (tls.isEmpty()) {
            LOG.log(
                    Level.WARNING,
                    () -> "API without TLS address=%s: every client that reaches it is root on this host"
                            .formatted(address));
        }
    }
}
