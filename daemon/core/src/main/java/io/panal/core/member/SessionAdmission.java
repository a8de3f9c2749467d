package io.panal.core.member;

import io.panal.api.model.Id;
import io.panal.api.model.Membership;
import io.panal.api.model.Node;
import io.panal.core.agent.Downward;
import io.panal.core.agent.Upward;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/// Grants a node's session to only one host at a time, because a cloned disk has the same certificate.
///
/// A host that has rebooted also looks like a second host. So the new host waits until the first host either sends
/// another heartbeat or is gone. Not thread-safe; the times passed in must be monotonic.
public final class SessionAdmission {
    /// The time for which a dead host's last messages may still be in transit.
    private static final Duration TRANSIT_TIME = Duration.ofSeconds(2);

    /// The host that currently holds a node's session, with the time of the last heartbeat.
    private record Holder(String host, String session, Instant lastHeartbeatAt) {}

    /// Limits how many hosts are tracked while competing for the same node identity.
    private static final int WAITING_HOSTS_MAX = 100;

    /// The ID of the leader's own node.
    private final Id<Node> self;
    /// The host that currently has each node's session with the leader.
    private final Map<Id<Node>, Holder> holders = new TreeMap<>();

    /// The hosts that wait to connect under a node identity that another host is using, for example after a disk
    /// was cloned. Holds the time of the first connection request, by node and host.
    private final Map<Id<Node>, Map<String, Instant>> waitingHosts = new TreeMap<>();

    /// Creates the leader's session registry, with no sessions.
    ///
    /// @param self the leader's node
    public SessionAdmission(Id<Node> self) {
        this.self = self;
    }

    /// Accepts or rejects a node's new session with the leader. Rejects the session if another host, such as a
    /// clone with the same certificate, is or may be running as that node.
    ///
    /// @param node the node from the cluster state
    /// @return the rejection to send; empty if the session is accepted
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

    /// Returns whether the connecting host may be a clone of a node that is still alive, although without a
    /// session. The node's previous host must share no address with the connecting host.
    ///
    /// While the previous host's daemon restarts or searches for a new leader, the containers there run without a
    /// session.
    private boolean mayRunElsewhere(Node node, String host, Upward.Hello hello) {
        String previousHost =
                node.membership().report().map(Membership.Report::host).orElse("");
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

    /// Returns whether both host ids are set and differ. A node that has never connected has an empty host id.
    private static boolean areDifferentHosts(String host, String other) {
        return !host.isEmpty() && !other.isEmpty() && !host.equals(other);
    }

    /// Records the time of a heartbeat, if `session` is the node's current session.
    public void onHeartbeat(Id<Node> node, String session, Instant now) {
        holders.computeIfPresent(
                node,
                (_, holder) -> holder.session().equals(session) ? new Holder(holder.host(), session, now) : holder);
    }

    /// Allows another host to connect with the node's certificate, now that the node's session has closed. Does
    /// nothing unless `session` is the node's current session.
    public void onSessionClosed(Id<Node> node, String session) {
        holders.computeIfPresent(node, (_, holder) -> holder.session().equals(session) ? null : holder);
    }
}
