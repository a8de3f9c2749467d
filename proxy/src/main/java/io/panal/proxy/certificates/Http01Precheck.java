package io.panal.proxy.certificates;

import io.panal.core.model.AddressReport;
import io.panal.core.model.Certificate;
import io.panal.core.model.Node;
import io.panal.core.store.View;
import io.panal.kernel.time.Deadline;
import io.panal.network.plan.Cidr;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.UnknownHostException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.Executors;

/// Fetches a test token through a hostname, as the ACME CA will for HTTP-01. A failure here does not count against
/// the CA's rate limit for failed attempts.
record Http01Precheck(String host, View view) {
    /// The connect and read timeout for fetching an ACME challenge token.
    private static final int TIMEOUT_MILLIS = 3000;
    private static final int RESPONSE_BYTES_MAX = 4096;

    /// The time for a node to serve the test token. For a swarm's first route, HAProxy is still starting.
    private static final Duration NODE_TIMEOUT = Duration.ofSeconds(8);

    private static final Duration POLL_INTERVAL = Duration.ofMillis(250);

    /// The longest wait for the nodes to serve a new ACME challenge token.
    private static final Duration PROPAGATION_TIMEOUT = Duration.ofSeconds(3);
    /// The number of nodes sampled to confirm that a challenge token is served.
    private static final int POLLED_NODES_MAX = 32;

    /// The result of fetching a challenge token: the expected content, other content, or no response.
    private enum Reply {
        /// The server returned the expected challenge response.
        RIGHT,
        /// The server responded with other content.
        WRONG,
        /// The connection failed or timed out.
        NONE
    }

    /// Verifies that at least one address of the hostname serves the test token, and that no address belongs to
    /// another server. An unresponsive address may be a dead node, which must not block the certificate.
    ///
    /// @throws IOException with the reason for the user
    void verify() throws IOException, InterruptedException {
        List<InetAddress> addresses;
        try {
            addresses = List.of(InetAddress.getAllByName(host));
        } catch (UnknownHostException unknown) {
            throw new IOException(
                    "%s does not resolve: give it a DNS record with the address of a node".formatted(host), unknown);
        }
        Map<Reply, InetAddress> replies = new EnumMap<>(Reply.class);
        Deadline end = Deadline.after(NODE_TIMEOUT);
        for (InetAddress address : addresses) {
            boolean isNode = findNodeAt(address).filter(node -> !node.isDown()).isPresent();
            replies.putIfAbsent(
                    pollToken(address, Certificate.Order.TEST_TOKEN, isNode ? end : Deadline.after(Duration.ZERO)),
                    address);
        }
        if (replies.containsKey(Reply.WRONG) || !replies.containsKey(Reply.RIGHT)) {
            InetAddress address = replies.getOrDefault(Reply.WRONG, addresses.getFirst());
            String addressText = Cidr.formatAddress(address);
            throw new IOException(findNodeAt(address)
                    .map(node ->
                            "%s points to node %s (%s), but Panal does not respond on its port 80: run panal doctor"
                                    .formatted(host, node.hostname(), addressText))
                    .orElse("%s points to %s, which is no node".formatted(host, addressText)));
        }
    }

    /// Returns the swarm node that has this IP address, including floating addresses.
    private Optional<Node> findNodeAt(InetAddress address) {
        return view.nodes().all().stream()
                .filter(node -> node.senderAddresses().contains(Cidr.formatAddress(address))
                        || node.senderAddresses().contains(address.getHostAddress())
                        || (!node.isDown()
                                && node.addressReport()
                                        .stateOf(Cidr.formatAddress(address))
                                        .flatMap(AddressReport.State::heldSince)
                                        .isPresent()))
                .findFirst();
    }

    /// Waits a few seconds until the nodes serve an ACME challenge token. The leader sends the token to all nodes
    /// at once, so polling some nodes is enough.
    void awaitNodes(String token) throws InterruptedException {
        Deadline end = Deadline.after(PROPAGATION_TIMEOUT);
        List<Callable<Reply>> polls = view.nodes().all().stream()
                .filter(node -> !node.isDown())
                .limit(POLLED_NODES_MAX)
                .<Callable<Reply>>map(node ->
                        () -> pollToken(InetAddress.ofLiteral(node.status().addr()), token, end))
                .toList();
        try (var scope = Executors.newVirtualThreadPerTaskExecutor()) {
            var _ = scope.invokeAll(polls);
        }
    }

    /// Requests an HTTP-01 challenge until the response is correct or the deadline passes.
    private Reply pollToken(InetAddress address, String token, Deadline end) throws InterruptedException {
        Reply reply = fetchToken(address, token);
        while (reply != Reply.RIGHT && !end.isOver()) {
            Thread.sleep(POLL_INTERVAL);
            reply = fetchToken(address, token);
        }
        return reply;
    }

    /// Requests an HTTP-01 challenge from port 80 of an address, and classifies the response.
    private Reply fetchToken(InetAddress address, String token) {
        try (var socket = new Socket()) {
            socket.connect(new InetSocketAddress(address, 80), TIMEOUT_MILLIS);
            socket.setSoTimeout(TIMEOUT_MILLIS);
            socket.getOutputStream()
                    .write("GET /.well-known/acme-challenge/%s HTTP/1.1\r\nHost: %s\r\nConnection: close\r\n\r\n"
                            .formatted(token, host)
                            .getBytes(StandardCharsets.US_ASCII));
            String response =
                    new String(socket.getInputStream().readNBytes(RESPONSE_BYTES_MAX), StandardCharsets.ISO_8859_1);
            return response.contains(token + "." + view.issuer().orElseThrow().thumbprint())
                    ? Reply.RIGHT
                    : Reply.WRONG;
        } catch (IOException _) {
            return Reply.NONE;
        }
    }
}
