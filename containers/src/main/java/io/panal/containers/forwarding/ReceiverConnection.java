package io.panal.containers.forwarding;

import io.panal.kernel.system.UnixDatagrams;
import java.io.Closeable;
import java.io.IOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.URI;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;

/// Sends messages to one address. After a TCP connection has failed, the next message opens a new one. Only one
/// thread may use it.
interface ReceiverConnection extends Closeable {
    /// @param protocol tcp, udp or unixgram
    /// @param host empty if there is a path
    record Address(String protocol, String host, int port, String path) {
        private static final List<String> PROTOCOLS = List.of("tcp", "udp", "unixgram");

        /// Reads `tcp://host:port`, `udp://host` or `unixgram:///path`.
        ///
        /// @throws IllegalArgumentException if the text has another form
        static Address of(String text, int usualPort) {
            URI said = Receivers.address(text);
            String scheme = said.getScheme() == null ? "" : said.getScheme().toLowerCase(Locale.ROOT);
            // Syslog's socket only accepts datagrams, but Docker's users write both schemes for it.
            String protocol = scheme.equals("unix") ? "unixgram" : scheme;
            if (!PROTOCOLS.contains(protocol)) {
                throw new IllegalArgumentException(
                        "unsupported scheme: '%s': expected tcp, udp or unixgram".formatted(scheme));
            }
            return new Address(
                    protocol,
                    said.getHost() == null ? "" : said.getHost(),
                    said.getPort() < 0 ? usualPort : said.getPort(),
                    said.getPath() == null ? "" : said.getPath());
        }

        InetSocketAddress socket() throws IOException {
            var address = new InetSocketAddress(host, port);
            if (address.isUnresolved()) {
                throw new IOException("no such host: " + host);
            }
            return address;
        }
    }

    void send(byte[] message) throws IOException;

    static ReceiverConnection to(Address address) throws IOException {
        return switch (address.protocol()) {
            case "tcp" -> new Stream(address);
            case "udp" -> new Datagrams(address);
            default -> new Local(Path.of(address.path()));
        };
    }

    /// Sends by TCP.
    final class Stream implements ReceiverConnection {
        private static final int TIMEOUT_MILLIS = 5000;

        private final Address address;
        private Socket socket = new Socket();

        Stream(Address address) {
            this.address = address;
        }

        @Override
        public void send(byte[] message) throws IOException {
            try {
                if (!socket.isConnected()) {
                    socket.connect(address.socket(), TIMEOUT_MILLIS);
                }
                socket.getOutputStream().write(message);
            } catch (IOException broken) {
                socket.close();
                socket = new Socket();
                throw broken;
            }
        }

        @Override
        public void close() throws IOException {
            socket.close();
        }
    }

    /// Sends by UDP, which may lose messages.
    final class Datagrams implements ReceiverConnection {
        private final Address address;
        private final DatagramSocket socket = new DatagramSocket();

        Datagrams(Address address) throws IOException {
            this.address = address;
        }

        @Override
        public void send(byte[] message) throws IOException {
            socket.send(new DatagramPacket(message, message.length, address.socket()));
        }

        @Override
        public void close() {
            socket.close();
        }
    }

    /// Sends to a socket of this host.
    final class Local implements ReceiverConnection {
        private final Path path;
        private final UnixDatagrams socket = UnixDatagrams.open();

        Local(Path path) throws IOException {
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
