package io.panal.proxy.certificates;

import io.panal.core.model.Node;
import io.panal.core.store.View;
import io.panal.kernel.time.Deadline;
import io.panal.network.plan.Cidr;
import java.io.IOException;
import java.net.Inet4Address;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.UnknownHostException;
import java.nio.channels.DatagramChannel;
import java.nio.channels.UnsupportedAddressTypeException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.UUID;

/// Fetches a test token through a host name, as the authority will. A failure here costs none of its few attempts.
final class NameCheck {
    private static final int TIMEOUT_MILLIS = 3000;
    private static final int ANSWER_BYTES_MAX = 4096;

    /// With a swarm's first route, HAProxy is still starting.
    private static final Duration NODE_TIMEOUT = Duration.ofSeconds(8);

    private static final Duration LOOK_AGAIN = Duration.ofMillis(250);

    private NameCheck() {}

    /// Tries all addresses of the name, because the authority may choose any.
    ///
    /// @throws IOException with the reason for the user
    static void require(String host, String thumbprint, View view) throws IOException, InterruptedException {
        List<InetAddress> addresses;
        try {
            addresses = List.of(InetAddress.getAllByName(host));
        } catch (UnknownHostException unknown) {
            throw new IOException(
                    "%s does not resolve: give it a DNS record with the address of a node".formatted(host), unknown);
        }
        for (InetAddress address : addresses) {
            String shown = Cidr.shown(address);
            Optional<Node> node = view.nodes().all().stream()
                    .filter(own -> own.senderAddresses().contains(shown)
                            || own.senderAddresses().contains(address.getHostAddress()))
                    .findFirst();
            Deadline end = Deadline.after(node.isPresent() ? NODE_TIMEOUT : Duration.ZERO);
            while (isRoutable(address, addresses) && !answers(address, host, thumbprint)) {
                if (end.isOver()) {
                    throw new IOException(node.map(own ->
                                    "%s points to node %s (%s), but Panal does not answer on its port 80: run panal doctor"
                                            .formatted(host, own.hostname(), shown))
                            .orElse("%s points to %s, which is no node".formatted(host, shown)));
                }
                Thread.sleep(LOOK_AGAIN);
            }
        }
    }

    /// A leader without IPv6 can judge only the other addresses. Connecting a UDP socket sends nothing.
    private static boolean isRoutable(InetAddress address, List<InetAddress> all) {
        if (address instanceof Inet4Address || all.stream().noneMatch(Inet4Address.class::isInstance)) {
            return true;
        }
        try (var probe = DatagramChannel.open()) {
            return probe.connect(new InetSocketAddress(address, 80)).isConnected();
        } catch (IOException | UnsupportedAddressTypeException _) {
            return false;
        }
    }

    private static boolean answers(InetAddress address, String host, String thumbprint) {
        String token = "panal-" + UUID.randomUUID();
        try (var socket = new Socket()) {
            socket.connect(new InetSocketAddress(address, 80), TIMEOUT_MILLIS);
            socket.setSoTimeout(TIMEOUT_MILLIS);
            socket.getOutputStream()
                    .write("GET /.well-known/acme-challenge/%s HTTP/1.1\r\nHost: %s\r\nConnection: close\r\n\r\n"
                            .formatted(token, host)
                            .getBytes(StandardCharsets.US_ASCII));
            return new String(socket.getInputStream().readNBytes(ANSWER_BYTES_MAX), StandardCharsets.ISO_8859_1)
                    .contains(token + "." + thumbprint);
        } catch (IOException _) {
            return false;
        }
    }
}
