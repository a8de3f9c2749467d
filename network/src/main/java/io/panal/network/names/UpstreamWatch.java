package io.panal.network.names;

import io.panal.core.model.Condition;
import io.panal.core.model.Condition.Kind;
import io.panal.core.model.Remedy;
import io.panal.kernel.time.Deadline;
import io.panal.kernel.time.Stopwatch;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/// Finds out whether the host's name servers still answer. Thread-safe.
///
/// A host may have none on purpose, so it asks nothing before a task has asked for an outside name.
public final class UpstreamWatch {
    /// A task that waits for a service asks for `db`, `db.shop_default` or `db.1.ID`, and servers ask for the
    /// names of their clients' addresses.
    private static final Pattern EXTERNAL_NAME =
            Pattern.compile(".+\\.(?!(arpa|local|localdomain|localhost|invalid)$)[a-z]+");

    /// Asks for the servers of the root (RFC 1035, 4.1), which no owner of a domain can make fail.
    private static final byte[] ROOT_NS_QUERY = {0x50, 0x41, 1, 0, 0, 1, 0, 0, 0, 0, 0, 0, 0, 0, 2, 0, 1};

    /// Programs look for updates when they start. Only one that goes on asking needs the answer.
    private static final Duration SUSTAINED_FAILURE_PERIOD = Duration.ofSeconds(30);

    private static final Duration FAILURE_GAP_MAX = Duration.ofSeconds(25);
    private static final Duration SUCCESS_VALIDITY = Duration.ofSeconds(10);

    private final UpstreamServers upstream;
    private Optional<DnsMessage> lastSuccessfulQuery = Optional.empty();
    private Deadline healthyUntil = Deadline.after(Duration.ZERO);
    private Deadline failureRunExpiry = Deadline.after(Duration.ZERO);
    private Stopwatch sinceFirstFailure = Stopwatch.start();
    private boolean hasSustainedFailures;
    private boolean isProbing;
    private String probeError = "";

    UpstreamWatch(UpstreamServers upstream) {
        this.upstream = upstream;
    }

    /// Notes what the host's servers have made of a task's query.
    void recordResult(DnsMessage query, Optional<ByteBuffer> response) {
        if (!EXTERNAL_NAME.matcher(query.name()).matches()) {
            return;
        }
        if (isUseful(response)) {
            recordSuccess(query);
        } else if (upstream.values("search").stream()
                .noneMatch(domain -> query.name().endsWith("." + domain.toLowerCase(Locale.ROOT)))) {
            recordFailure();
        }
    }

    private synchronized void recordSuccess(DnsMessage query) {
        lastSuccessfulQuery = Optional.of(query);
        healthyUntil = Deadline.after(SUCCESS_VALIDITY);
        probeError = "";
    }

    private synchronized void recordFailure() {
        sinceFirstFailure = failureRunExpiry.isOver() ? Stopwatch.start() : sinceFirstFailure;
        failureRunExpiry = Deadline.after(FAILURE_GAP_MAX);
        hasSustainedFailures = sinceFirstFailure.hasReached(SUSTAINED_FAILURE_PERIOD);
    }

    /// Begins to ask the servers, and returns what the previous look has found.
    public synchronized Optional<Condition> check() {
        if (lastSuccessfulQuery.isEmpty() && failureRunExpiry.isOver()) {
            return Optional.empty();
        }
        if (healthyUntil.isOver() && !isProbing) {
            isProbing = true;
            Optional<DnsMessage> known = lastSuccessfulQuery;
            Thread.ofVirtual().name("resolver-probe").start(() -> onProbeFinished(probe(known)));
        }
        return probeError.isEmpty() || (lastSuccessfulQuery.isEmpty() && !hasSustainedFailures)
                ? Optional.empty()
                : Optional.of(Condition.warning(
                                Kind.NETWORKS,
                                "tasks cannot resolve outside names: " + probeError,
                                Remedy.REPAIR_NAMES.text())
                        .withSubject("names"));
    }

    private synchronized void onProbeFinished(String errorMessage) {
        isProbing = false;
        probeError = healthyUntil.isOver() ? errorMessage : "";
    }

    /// @param fallbackQuery a query that was answered before, because a company's server may know only its own
    /// names
    ///
    /// @return empty if a server answers
    private String probe(Optional<DnsMessage> fallbackQuery) {
        List<UpstreamServers.Server> servers = upstream.servers();
        if (servers.isEmpty()) {
            return "the host has no DNS server";
        }
        Optional<ByteBuffer> response =
                upstream.forward(DnsMessage.parseQuery(ByteBuffer.wrap(ROOT_NS_QUERY)).orElseThrow(), servers, true);
        if (isUseful(response) || isUseful(fallbackQuery.flatMap(query -> upstream.forward(query, servers, true)))) {
            return "";
        }
        return "%s from the DNS server %s"
                .formatted(
                        response.isEmpty() ? "no response comes" : "only failures come",
                        servers.stream().map(UpstreamServers.Server::address).collect(Collectors.joining(" or ")));
    }

    private static boolean isUseful(Optional<ByteBuffer> response) {
        return response.isPresent() && !DnsMessage.isRefusal(response.get());
    }
}
