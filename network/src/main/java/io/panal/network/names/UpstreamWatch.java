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
    private static final Pattern OUTSIDE =
            Pattern.compile(".+\\.(?!(arpa|local|localdomain|localhost|invalid)$)[a-z]+");

    /// Asks for the servers of the root (RFC 1035, 4.1), which no owner of a domain can make fail.
    private static final byte[] ROOT = {0x50, 0x41, 1, 0, 0, 1, 0, 0, 0, 0, 0, 0, 0, 0, 2, 0, 1};

    /// Programs look for updates when they start. Only one that goes on asking needs the answer.
    private static final Duration NEED = Duration.ofSeconds(30);

    private static final Duration NEED_RETENTION = Duration.ofSeconds(25);
    private static final Duration PROOF_RETENTION = Duration.ofSeconds(10);

    private final UpstreamServers upstream;
    private Optional<DnsMessage> answered = Optional.empty();
    private Deadline proven = Deadline.after(Duration.ZERO);
    private Deadline asked = Deadline.after(Duration.ZERO);
    private Stopwatch failing = Stopwatch.start();
    private boolean isNeeded;
    private boolean isProbing;
    private String failure = "";

    UpstreamWatch(UpstreamServers upstream) {
        this.upstream = upstream;
    }

    /// Notes what the host's servers have made of a task's query.
    void recordResult(DnsMessage query, Optional<ByteBuffer> response) {
        if (!OUTSIDE.matcher(query.name()).matches()) {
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
        answered = Optional.of(query);
        proven = Deadline.after(PROOF_RETENTION);
        failure = "";
    }

    private synchronized void recordFailure() {
        failing = asked.isOver() ? Stopwatch.start() : failing;
        asked = Deadline.after(NEED_RETENTION);
        isNeeded = failing.hasReached(NEED);
    }

    /// Begins to ask the servers, and returns what the previous look has found.
    public synchronized Optional<Condition> check() {
        if (answered.isEmpty() && asked.isOver()) {
            return Optional.empty();
        }
        if (proven.isOver() && !isProbing) {
            isProbing = true;
            Optional<DnsMessage> known = answered;
            Thread.ofVirtual().name("resolver-probe").start(() -> onProbeFinished(probe(known)));
        }
        return failure.isEmpty() || (answered.isEmpty() && !isNeeded)
                ? Optional.empty()
                : Optional.of(Condition.warning(
                                Kind.NETWORKS,
                                "tasks cannot resolve outside names: " + failure,
                                Remedy.REPAIR_NAMES.text())
                        .withSubject("names"));
    }

    private synchronized void onProbeFinished(String result) {
        isProbing = false;
        failure = proven.isOver() ? result : "";
    }

    /// @param known a query that was answered before, because a company's server may know only its own names
    /// @return empty if a server answers
    private String probe(Optional<DnsMessage> known) {
        List<UpstreamServers.Server> servers = upstream.servers();
        if (servers.isEmpty()) {
            return "the host has no DNS server";
        }
        Optional<ByteBuffer> response =
                upstream.forward(DnsMessage.parseQuery(ByteBuffer.wrap(ROOT)).orElseThrow(), servers, true);
        if (isUseful(response) || isUseful(known.flatMap(query -> upstream.forward(query, servers, true)))) {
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
