package io.panal.core.member;

import io.panal.core.agent.Downward;
import io.panal.core.agent.Upward;
import io.panal.core.model.Id;
import io.panal.core.model.Membership;
import io.panal.core.model.Node;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/// Gives a node's session to one host at a time, because a cloned disk has the same certificate.
///
/// A host that has rebooted looks like a second one too. So the newcomer waits until the first host is heard again,
/// or has gone. Not thread-safe; its time must be monotonic.
public final class SessionAdmission {
    /// A dead host's last messages may still be on their way for so long.
    private static final Duration TRANSIT_TIME = Duration.ofSeconds(2);

    private record Holder(String host, String session, Instant lastHeartbeatAt) {}

    private static final int WAITING_HOSTS_MAX = 100;

    private final Id<Node> self;
    private final Map<Id<Node>, Holder> holders = new TreeMap<>();

    /// When each waiting host of a node first asked.
    private final Map<Id<Node>, Map<String, Instant>> waitingHosts = new TreeMap<>();

    /// @param self the leader's node
    public SessionAdmission(Id<Node> self) {
        this.self = self;
    }

    /// @param node the node as the state has it
    /// @return empty if the host gets the session
    public Optional<Downward.Taken> onSessionOpened(Node node, String session, Upward.Hello hello, Instant now) {
        String host = hello.report().map(Membership.Report::host).orElse("");
        Holder holder = holders.get(node.id());
        if (holder == null ? !mayRunElsewhere(node, host, hello) : !areDifferentHosts(holder.host(), host)) {
            holders.put(node.id(), new Holder(host, session, now));
            waitingHosts.remove(node.id());
            return Optional.empty();
        }
        Map<String, Instant> others = waitingHosts.computeIfAbsent(node.id(), _ -> new TreeMap<>());
        if (others.size() > WAITING_HOSTS_MAX) {
            others.clear();
        }
        Instant since = others.computeIfAbsent(host, _ -> now);
        return Optional.of(new Downward.Taken(
                node.status().addr(), holder != null && holder.lastHeartbeatAt().isAfter(since.plus(TRANSIT_TIME))));
    }

    /// While the first host's daemon restarts, or looks for a new leader, its containers run without a session.
    private boolean mayRunElsewhere(Node node, String host, Upward.Hello hello) {
        String previousHost = node.membership().report().map(Membership.Report::host).orElse("");
        List<String> previousAddresses = node.description().stream()
                .flatMap(description -> description.hostAddresses().stream())
                .filter(address -> !address.startsWith("127.") && !address.equals("::1"))
                .toList();
        return !node.id().equals(self)
                && !node.isDown()
                && areDifferentHosts(previousHost, host)
                && !previousAddresses.isEmpty()
                && Collections.disjoint(previousAddresses, hello.description().hostAddresses());
    }

    /// A node that has never connected has no host.
    private static boolean areDifferentHosts(String host, String other) {
        return !host.isEmpty() && !other.isEmpty() && !host.equals(other);
    }

    public void onHeartbeat(Id<Node> node, String session, Instant now) {
        holders.computeIfPresent(
                node,
                (_, holder) -> holder.session().equals(session) ? new Holder(holder.host(), session, now) : holder);
    }

    public void onSessionClosed(Id<Node> node, String session) {
        holders.computeIfPresent(node, (_, holder) -> holder.session().equals(session) ? null : holder);
    }
}
