package io.panal.core.manager.dispatcher;

import io.panal.api.model.Id;
import io.panal.api.model.Node;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.TreeSet;

/// A priority queue of the nodes whose desired state must be computed and sent, sorted by due time. Also limits
/// the rate of these messages.
final class OrderQueue {
    /// Limits the leader to 1,000 desired-state messages per second under constant load. Each message contains all
    /// changes since the node's previous message.
    private static final Duration SEND_INTERVAL = Duration.ofMillis(1);

    /// A queued node, with the time at which the node's desired state must be recomputed.
    private record Entry(Instant at, Id<Node> node) {}

    /// The queued nodes, earliest due time first.
    private final NavigableSet<Entry> byTime =
            new TreeSet<>(Comparator.comparing(Entry::at).thenComparing(Entry::node));
    /// The queue entry of each node, for rescheduling and removal.
    private final Map<Id<Node>, Entry> byNode = new LinkedHashMap<>();
    /// The rate limiter's state for messages to nodes: the time at which all recent messages would have been sent
    /// at the permitted rate.
    private Instant busyUntil = Instant.EPOCH;

    /// Sets when the leader next sends the desired state to a node.
    ///
    /// @param due the new due time; empty removes the node from the queue
    void put(Id<Node> node, Optional<Instant> due) {
        Optional<Entry> known = Optional.ofNullable(byNode.get(node));
        if (known.map(Entry::at).equals(due)) {
            return;
        }
        known.ifPresent(byTime::remove);
        byNode.remove(node);
        due.map(at -> new Entry(at, node)).ifPresent(entry -> {
            byTime.add(entry);
            byNode.put(node, entry);
        });
    }

    /// Returns when the next desired-state message to any node is due; empty if no node is queued.
    Optional<Instant> earliestDueAt() {
        return byTime.isEmpty() ? Optional.empty() : Optional.of(byTime.first().at());
    }

    /// Dequeues and returns the nodes to which the leader must send an updated desired state at `now`.
    NavigableSet<Id<Node>> takeDue(Instant now) {
        NavigableSet<Id<Node>> due = new TreeSet<>();
        while (!byTime.isEmpty() && !byTime.first().at().isAfter(now)) {
            Id<Node> node = byTime.removeFirst().node();
            byNode.remove(node);
            due.add(node);
        }
        return due;
    }

    /// Counts a desired-state message towards the rate limit. After an idle period all nodes get a message at
    /// once, and only subsequent messages wait.
    ///
    /// @param nodes the number of connected nodes, which caps the delay that a constantly reconnecting node can
    ///     cause
    /// @return the earliest time for the same node's next message: after `spacing`, or later if many nodes got
    ///     messages recently
    Instant recordSend(Instant now, Duration spacing, int nodes) {
        Instant next = (busyUntil.isAfter(now) ? busyUntil : now).plus(SEND_INTERVAL);
        Instant latest = now.plus(SEND_INTERVAL.multipliedBy(nodes));
        busyUntil = next.isBefore(latest) ? next : latest;
        Instant spaced = now.plus(spacing);
        return spaced.isAfter(busyUntil) ? spaced : busyUntil;
    }
}
