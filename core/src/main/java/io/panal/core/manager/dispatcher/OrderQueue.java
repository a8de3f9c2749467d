package io.panal.core.manager.dispatcher;

import io.panal.core.model.Id;
import io.panal.core.model.Node;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.TreeSet;

/// A priority queue of the nodes whose orders must be computed, sorted by due time. Also limits the rate at which
/// orders are sent.
final class OrderQueue {
    /// Limits the leader to 1,000 order messages per second under constant load. Each message contains all changes
    /// since the node's previous message.
    private static final Duration SEND_INTERVAL = Duration.ofMillis(1);

    /// A queued node, with the time at which the node's orders are due.
    private record Entry(Instant at, Id<Node> node) {}

    private final NavigableSet<Entry> byTime =
            new TreeSet<>(Comparator.comparing(Entry::at).thenComparing(Entry::node));
    private final Map<Id<Node>, Entry> byNode = new LinkedHashMap<>();
    /// The time until which recently sent orders have used up the rate limit.
    private Instant busyUntil = Instant.EPOCH;

    /// Schedules or reschedules a node.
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

    Optional<Instant> earliestDueAt() {
        return byTime.isEmpty() ? Optional.empty() : Optional.of(byTime.first().at());
    }

    /// Removes and returns the nodes whose orders are due at `now`.
    NavigableSet<Id<Node>> takeDue(Instant now) {
        NavigableSet<Id<Node>> due = new TreeSet<>();
        while (!byTime.isEmpty() && !byTime.first().at().isAfter(now)) {
            Id<Node> node = byTime.removeFirst().node();
            byNode.remove(node);
            due.add(node);
        }
        return due;
    }

    /// Counts a sent order message towards the rate limit. After an idle period all nodes get orders at once, and
    /// only subsequent orders wait.
    ///
    /// @param nodes the number of connected nodes, which caps the delay that a constantly reconnecting node can
    ///     cause
    /// @return the earliest time for the same node's next orders: after `spacing`, or later if many nodes got
    ///     orders recently
    Instant recordSend(Instant now, Duration spacing, int nodes) {
        Instant next = (busyUntil.isAfter(now) ? busyUntil : now).plus(SEND_INTERVAL);
        Instant latest = now.plus(SEND_INTERVAL.multipliedBy(nodes));
        busyUntil = next.isBefore(latest) ? next : latest;
        Instant spaced = now.plus(spacing);
        return spaced.isAfter(busyUntil) ? spaced : busyUntil;
    }
}
