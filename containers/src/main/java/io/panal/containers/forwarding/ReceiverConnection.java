package io.panal.containers.forwarding;

import io.panal.kernel.system.Interrupts;
import io.panal.kernel.system.UnixDatagrams;
import io.panal.kernel.time.Deadline;
import java.io.Closeable;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.ByteBuffer;
import java.nio.channels.DatagramChannel;
import java.nio.channels.SocketChannel;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Locale;

/// Sends messages to one address. After a TCP connection has failed, the next message opens a new one. Only one
/// thread may use it.
interface ReceiverConnection extends Closeable {
    /// How long a new connection waits to be refused.
    Duration REFUSAL_DELAY = Duration.ofMillis(50);

    /// @param protocol tcp, udp or unixgram
    /// @param host empty if there is a path
    record Address(String protocol, String host, int port, String path) {
        private static final List<String> PROTOCOLS = List.of("tcp", "udp", "unixgram");

        /// Reads `tcp://host:port`, `udp://host` or `unixgram:///path`.
        ///
        /// @throws IllegalArgumentException if the text has another form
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

        InetSocketAddress resolve() throws IOException {
            var address = new InetSocketAddress(host, port);
            if (address.isUnresolved()) {
                throw new IOException("no such host: " + host);
            }
            return address;
        }
    }

    void send(byte[] message) throws IOException;

    default int localPort() {
        return 0;
    }

    static ReceiverConnection create(Address address) throws IOException {
        return switch (address.protocol()) {
            case "tcp" -> new Tcp(address);
            case "udp" -> new Udp(address);
            default -> new UnixSocket(Path.of(address.path()));
        };
    }

    /// Sends by TCP. Receivers confirm nothing, but one that ends with unread bytes resets the connection; the
    /// messages of its last second are then sent again.
    final class Tcp implements ReceiverConnection {
        private static final int TIMEOUT_MILLIS = 5000;
        private static final Duration RESEND_WINDOW = Duration.ofSeconds(1);
        private static final int RESEND_BYTES_MAX = 256 << 10;

        private record SentMessage(ByteBuffer message, Deadline expiry) {}

        private final Address address;
        private final Deque<SentMessage> recent = new ArrayDeque<>();
        private final ByteBuffer discardBuffer = ByteBuffer.allocate(256);
        private int recentBytes;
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

        /// The first write after the receiver's end would succeed, and be lost.
        private boolean isClosedByPeer() throws IOException {
            channel.configureBlocking(false);
            boolean isEnded = channel.read(discardBuffer.clear()) < 0;
            channel.configureBlocking(true);
            return isEnded;
        }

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

    /// Sends by UDP, which may lose messages. A connected socket at least learns that nobody listens.
    final class Udp implements ReceiverConnection {
        private final Address address;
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

    /// Sends to a socket of this host.
    final class UnixSocket implements ReceiverConnection {
        private final Path path;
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
