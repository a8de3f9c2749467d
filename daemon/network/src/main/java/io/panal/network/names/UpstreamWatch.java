package io.panal.network.names;

import io.panal.api.model.Condition;
import io.panal.api.model.Condition.Kind;
import io.panal.api.reason.Remedy;
import io.panal.api.reason.RuntimeText;
import io.panal.kernel.time.Deadline;
import io.panal.kernel.time.Stopwatch;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/// Monitors whether the host's DNS servers still respond. Thread-safe.
///
/// A host may deliberately have no DNS server, so probing begins only after a task has queried an external name.
public final class UpstreamWatch {
    /// Matches names that look like public domain names. Excludes `db`, `db.shop_default` and `db.1.ID`, which
    /// tasks query while waiting for a service, and servers' reverse lookups of client addresses.
    private static final Pattern EXTERNAL_NAME =
            Pattern.compile(".+\\.(?!(arpa|local|localdomain|localhost|invalid)$)[a-z]+");

    /// A query for the root name servers (RFC 1035, 4.1), used as a probe because no domain owner can make this
    /// query fail.
    private static final byte[] ROOT_NS_QUERY = {0x50, 0x41, 1, 0, 0, 1, 0, 0, 0, 0, 0, 0, 0, 0, 2, 0, 1};

    /// The time for which tasks' external DNS queries must keep failing before the node assumes that the tasks
    /// need external DNS. A short burst is no evidence, because many programs merely check for updates at startup.
    private static final Duration SUSTAINED_FAILURE_PERIOD = Duration.ofSeconds(30);

    /// The longest gap between two failed queries that still belong to the same run of failures.
    private static final Duration FAILURE_GAP_MAX = Duration.ofSeconds(25);
    /// The time for which the host's DNS servers count as healthy after a successful query, and so are not probed.
    private static final Duration SUCCESS_VALIDITY = Duration.ofSeconds(10);

    /// The host's DNS servers, whose health is monitored.
    private final UpstreamServers upstream;
    /// The last external DNS query that got a usable response, reused as a fallback probe.
    private Optional<DnsMessage> lastSuccessfulQuery = Optional.empty();
    /// The time until which the host's DNS servers count as healthy after a successful query. No probe is sent
    /// before this time.
    private Deadline healthyUntil = Deadline.after(Duration.ZERO);
    /// The time at which the current streak of failed DNS queries ends, unless another query fails first.
    private Deadline failureRunExpiry = Deadline.after(Duration.ZERO);
    /// Measures how long the current series of failed DNS queries has lasted.
    private Stopwatch sinceFirstFailure = Stopwatch.start();
    /// Indicates that tasks' external DNS queries have kept failing for at least 30 seconds.
    private boolean hasSustainedFailures;
    /// Indicates that a test query to the host's DNS servers is in progress.
    private boolean isProbing;
    /// The reason why the last test of the host's DNS servers failed; empty after a success.
    private Optional<String> probeError = Optional.empty();

    UpstreamWatch(UpstreamServers upstream) {
        this.upstream = upstream;
    }

    /// Records the outcome of a task's query to the host's DNS servers. Ignores names that are not external.
    void recordResult(DnsMessage query, Optional<ByteBuffer> response) {
        if (!EXTERNAL_NAME.matcher(query.name()).matches()) {
            return;
        }
        if (isUseful(response)) {
            recordSuccess(query);
        } else if (upstream.settings().searchDomains().stream()
                .noneMatch(domain -> query.name().endsWith("." + domain.toLowerCase(Locale.ROOT)))) {
            recordFailure();
        }
    }

    /// Records that the host's DNS servers have responded, and so count as healthy for ten seconds. Keeps the
    /// query for reuse as a health probe.
    private synchronized void recordSuccess(DnsMessage query) {
        lastSuccessfulQuery = Optional.of(query);
        healthyUntil = Deadline.after(SUCCESS_VALIDITY);
        probeError = Optional.empty();
    }

    /// Records a failed external DNS query, and updates whether the failures count as sustained.
    private synchronized void recordFailure() {
        sinceFirstFailure = failureRunExpiry.isOver() ? Stopwatch.start() : sinceFirstFailure;
        failureRunExpiry = Deadline.after(FAILURE_GAP_MAX);
        hasSustainedFailures = sinceFirstFailure.hasReached(SUSTAINED_FAILURE_PERIOD);
    }

    /// Returns a warning if the previous probe found the host's DNS servers unusable, and starts the next probe in
    /// the background if due.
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
                                RuntimeText.NAMES_UNRESOLVED.format(probeError.get()),
                                Remedy.REPAIR_NAMES.text())
                        .withSubject("names"));
    }

    /// Stores the result of testing the host's DNS servers, unless a query has succeeded meanwhile. An empty
    /// message means success.
    private synchronized void onProbeFinished(Optional<String> errorMessage) {
        isProbing = false;
        probeError = healthyUntil.isOver() ? errorMessage : Optional.empty();
    }

    /// Tests the host's DNS servers with a query for the root zone.
    ///
    /// @param fallbackQuery a query that succeeded earlier, because a corporate server may resolve only internal
    ///     names
    /// @return the error message; empty if a server responds
    private Optional<String> probe(Optional<DnsMessage> fallbackQuery) {
        List<UpstreamServers.Server> servers = upstream.servers();
        Optional<ByteBuffer> response = upstream.forward(
                DnsMessage.parseQuery(ByteBuffer.wrap(ROOT_NS_QUERY)).orElseThrow(), servers, true);
        if (isUseful(response) || isUseful(fallbackQuery.flatMap(query -> upstream.forward(query, servers, true)))) {
            return Optional.empty();
        }
        if (upstream.settings().listedServers().isEmpty()) {
            return Optional.of(RuntimeText.NO_DNS_SERVER.format());
        }
        return Optional.of((response.isEmpty() ? RuntimeText.DNS_SILENT : RuntimeText.DNS_FAILS)
                .format(servers.stream().map(UpstreamServers.Server::address).collect(Collectors.joining(" or "))));
    }

    /// Returns whether a response arrived and is neither SERVFAIL nor REFUSED.
    private static boolean isUseful(Optional<ByteBuffer> response) {
        return response.isPresent() && !DnsMessage.isRefusal(response.get());
    }
}
