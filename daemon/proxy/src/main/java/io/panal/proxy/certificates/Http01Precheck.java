package io.panal.proxy.certificates;

import io.panal.api.model.AddressReport;
import io.panal.api.model.Certificate;
import io.panal.api.model.Node;
import io.panal.api.reason.RouteText;
import io.panal.core.store.View;
import io.panal.kernel.time.Deadline;
import io.panal.network.plan.Cidr;
import io.panal.proxy.certificates.TokenFetcher.Reply;
import java.io.IOException;
import java.net.Inet6Address;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.Executors;

/// Fetches a test token through a hostname, as the ACME CA will for HTTP-01. A failure here does not count against
/// the CA's rate limit for failed attempts.
record Http01Precheck(String host, View view, TokenFetcher.Resolver resolver) {
    /// The time for a node to serve the test token. For a swarm's first route, HAProxy is still starting.
    private static final Duration NODE_TIMEOUT = Duration.ofSeconds(8);

    private static final Duration POLL_INTERVAL = Duration.ofMillis(250);

    /// The longest wait for the nodes to serve a new ACME challenge token.
    private static final Duration PROPAGATION_TIMEOUT = Duration.ofSeconds(3);
    /// The number of nodes sampled to confirm that a challenge token is served.
    private static final int POLLED_NODES_MAX = 32;

    /// Verifies that at least one address of the hostname serves the test token, and that no address belongs to
    /// another server. An unresponsive address may be a dead node, which must not block the certificate.
    ///
    /// @throws IOException with the reason for the user
    void verify() throws IOException, InterruptedException {
        List<InetAddress> addresses;
        try {
            addresses = List.of(resolver.resolve(host));
        } catch (UnknownHostException unknown) {
            throw new IOException(RouteText.NAME_UNRESOLVED.format(host), unknown);
        }
        boolean isServed = false;
        Deadline end = Deadline.after(NODE_TIMEOUT);
        for (InetAddress address : addresses) {
            Optional<Node> node = findNodeAt(address);
            boolean isUp = node.filter(found -> !found.isDown()).isPresent();
            switch (pollToken(address, Certificate.Order.TEST_TOKEN, isUp ? end : Deadline.after(Duration.ZERO))) {
                case Reply.Right _ -> isServed = true;
                case Reply.Wrong(String detail) -> throw describeFailure(address, detail);
                // Let's Encrypt prefers IPv6, and tries IPv4 only if it gets no connection there.
                case Reply.Silent _
                when address instanceof Inet6Address && node.isEmpty() ->
                    throw describeFailure(address, "accepts connections without a response, and the CA prefers IPv6");
                case Reply.Silent _, Reply.Unreachable _ -> {}
            }
        }
        if (!isServed) {
            throw describeFailure(addresses.getFirst(), "does not respond to the leader");
        }
    }

    /// Builds the error for an address that does not serve the test token.
    ///
    /// @param detail what the server has done, as the rest of a sentence that begins with "it"
    private IOException describeFailure(InetAddress address, String detail) {
        String addressText = Cidr.formatAddress(address);
        return new IOException(findNodeAt(address)
                .map(node -> RouteText.NAME_AT_SILENT_NODE.format(host, node.hostname(), addressText))
                .orElse(RouteText.NAME_ELSEWHERE.format(host, addressText, detail)));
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
        var fetcher = new TokenFetcher(view.issuer().orElseThrow().thumbprint(), resolver);
        Reply reply = fetcher.fetch(host, address, token);
        while (!(reply instanceof Reply.Right) && !end.isOver()) {
            Thread.sleep(POLL_INTERVAL);
            reply = fetcher.fetch(host, address, token);
        }
        return reply;
    }
}
