package io.panal.containers.forwarding;

import io.panal.kernel.system.HostAddresses;
import io.panal.kernel.system.Interrupts;
import io.panal.kernel.system.UnixDatagrams;
import io.panal.kernel.time.Deadline;
import java.io.Closeable;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.UnknownHostException;
import java.nio.ByteBuffer;
import java.nio.channels.DatagramChannel;
import java.nio.channels.SocketChannel;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Locale;

/// Sends encoded log messages to one address. After a TCP connection has failed, the next message reconnects. Not
/// thread-safe.
interface ReceiverConnection extends Closeable {
    /// The time to wait after connecting, to detect a peer that rejects or closes the connection at once.
    Duration REFUSAL_DELAY = Duration.ofMillis(50);

    /// The network address or socket path of a log receiver.
    ///
    /// @param protocol the transport: tcp, udp or unixgram
    /// @param host the host name; empty if there is a path
    record Address(String protocol, String host, int port, String path) {
        /// The transports that a log receiver's address may name.
        private static final List<String> PROTOCOLS = List.of("tcp", "udp", "unixgram");

        /// Parses `tcp://host:port`, `udp://host`, or a `unixgram` URI with a socket path.
        ///
        /// @throws IllegalArgumentException if the string has another form
        static Address parse(String text, int defaultPort) {
            URI uri = Receivers.parseUri(text);
            String scheme = uri.getScheme() == null ? "" : uri.getScheme().toLowerCase(Locale.ROOT);
            // Syslog's socket only accepts datagrams, but Docker's users write both schemes for it.
            String protocol = scheme.equals("unix") ? "unixgram" : scheme;
            if (!PROTOCOLS.contains(protocol)) {
                throw new IllegalArgumentException(
                        "unsupported scheme: '%s': expected tcp, udp or unixgram".formatted(scheme));
            }
            return new Address(
                    protocol,
                    uri.getHost() == null ? "" : uri.getHost(),
                    uri.getPort() < 0 ? defaultPort : uri.getPort(),
                    uri.getPath() == null ? "" : uri.getPath());
        }

        /// Looks up the log receiver's host name, and throws if the host is unknown.
        InetSocketAddress resolve() throws IOException {
            try {
                return new InetSocketAddress(HostAddresses.resolve(host), port);
            } catch (UnknownHostException unknown) {
                throw new IOException("no such host: " + host, unknown);
            }
        }
    }

    /// Sends one encoded log message, and connects first if needed.
    ///
    /// @throws IOException if the receiver is unreachable
    void send(byte[] message) throws IOException;

    /// Returns the local port of a TCP connection; 0 for datagram transports.
    default int localPort() {
        return 0;
    }

    /// Creates the TCP, UDP or Unix datagram transport for an address. Nothing connects before the first message.
    static ReceiverConnection create(Address address) throws IOException {
        return switch (address.protocol()) {
            case "tcp" -> new Tcp(address);
            case "udp" -> new Udp(address);
            default -> new UnixSocket(Path.of(address.path()));
        };
    }

    /// Sends log messages over TCP. Receivers acknowledge nothing, but a receiver that exits with unread bytes
    /// resets the connection; the last second's messages are then resent.
    final class Tcp implements ReceiverConnection {
        /// The timeout for connecting to the log receiver.
        private static final int TIMEOUT_MILLIS = 5000;
        /// The time for which sent log messages are kept for resending after a connection reset.
        private static final Duration RESEND_WINDOW = Duration.ofSeconds(1);
        /// Limits the sent log messages that are kept for resending after a connection reset.
        private static final int RESEND_BYTES_MAX = 256 << 10;

        /// A recently sent message, kept until the expiry for resending after a connection reset.
        private record SentMessage(ByteBuffer message, Deadline expiry) {}

        /// The log receiver's host and port.
        private final Address address;
        /// The last second's log messages, oldest first, to resend after a connection reset.
        private final Deque<SentMessage> recent = new ArrayDeque<>();
        /// The scratch buffer for the read that detects a closed connection.
        private final ByteBuffer discardBuffer = ByteBuffer.allocate(256);
        /// The total size of the messages kept for resending.
        private int recentBytes;
        /// The socket to the log receiver, replaced on each reconnect.
        private SocketChannel channel = SocketChannel.open();

        Tcp(Address address) throws IOException {
            this.address = address;
        }

        @Override
        public void send(byte[] message) throws IOException {
            try {
                if (channel.isConnected() && isClosedByPeer()) {
                    recent.clear();
                    recentBytes = 0;
                    channel.close();
                }
                if (!channel.isConnected()) {
                    connect();
                }
                write(ByteBuffer.wrap(message));
            } catch (IOException broken) {
                channel.close();
                throw broken;
            }
            while (!recent.isEmpty()
                    && (recentBytes > RESEND_BYTES_MAX
                            || recent.getFirst().expiry().isOver())) {
                recentBytes -= recent.removeFirst().message().capacity();
            }
            recent.add(new SentMessage(ByteBuffer.wrap(message), Deadline.after(RESEND_WINDOW)));
            recentBytes += message.length;
        }

        /// Returns whether the receiver has closed the connection. Without this check, the next write would
        /// succeed and be lost.
        private boolean isClosedByPeer() throws IOException {
            channel.configureBlocking(false);
            boolean isEnded = channel.read(discardBuffer.clear()) < 0;
            channel.configureBlocking(true);
            return isEnded;
        }

        /// Opens a new connection to the log receiver, and resends the messages that may have been lost.
        private void connect() throws IOException {
            channel.close();
            channel = SocketChannel.open();
            channel.socket().connect(address.resolve(), TIMEOUT_MILLIS);
            // A proxy without a server accepts, and closes at once.
            Interrupts.runOrReturn(() -> Thread.sleep(REFUSAL_DELAY));
            if (isClosedByPeer()) {
                throw new IOException("it closes each connection");
            }
            for (SentMessage sent : recent) {
                write(sent.message().duplicate());
            }
        }

        /// Blocks until the whole message is written to the socket.
        private void write(ByteBuffer message) throws IOException {
            while (message.hasRemaining()) {
                channel.write(message);
            }
        }

        @Override
        public int localPort() {
            return channel.socket().getLocalPort();
        }

        @Override
        public void close() throws IOException {
            channel.close();
        }
    }

    /// Sends log messages over UDP, which may lose messages. The socket is connected, so that a closed port is at
    /// least detected.
    final class Udp implements ReceiverConnection {
        /// The log receiver's host and port, resolved again for each message.
        private final Address address;
        /// The socket to the log receiver, replaced after a failure or an address change.
        private DatagramChannel channel = DatagramChannel.open();

        Udp(Address address) throws IOException {
            this.address = address;
        }

        @Override
        public void send(byte[] message) throws IOException {
            InetSocketAddress target = address.resolve();
            boolean isFirst = !channel.isOpen() || !target.equals(channel.getRemoteAddress());
            try {
                if (isFirst) {
                    channel.close();
                    channel = DatagramChannel.open();
                    channel.connect(target);
                }
                channel.write(ByteBuffer.wrap(message));
                if (isFirst) {
                    Interrupts.runOrReturn(() -> Thread.sleep(REFUSAL_DELAY));
                }
                channel.configureBlocking(false);
                int _ = channel.read(ByteBuffer.allocate(1));
                channel.configureBlocking(true);
            } catch (IOException refused) {
                channel.close();
                throw refused;
            }
        }

        @Override
        public void close() throws IOException {
            channel.close();
        }
    }

    /// Sends log messages as datagrams to a Unix socket of this host.
    final class UnixSocket implements ReceiverConnection {
        /// The log receiver's socket file, such as `/dev/log`.
        private final Path path;
        /// The local datagram socket from which log messages are sent.
        private final UnixDatagrams socket = UnixDatagrams.open();

        UnixSocket(Path path) throws IOException {
            this.path = path;
        }

        @Override
        public void send(byte[] message) throws IOException {
            socket.send(path, message);
        }

        @Override
        public void close() throws IOException {
            socket.close();
        }
    }
}
