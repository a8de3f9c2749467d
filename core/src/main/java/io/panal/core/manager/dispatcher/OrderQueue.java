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

/// The nodes whose orders must be computed, by the time at which they are due.
final class OrderQueue {
    /// Under constant load the leader sends a thousand sets of orders a second, each with all changes since the last.
    private static final Duration SEND_INTERVAL = Duration.ofMillis(1);

    private record Entry(Instant at, Id<Node> node) {}

    private final NavigableSet<Entry> byTime =
            new TreeSet<>(Comparator.comparing(Entry::at).thenComparing(Entry::node));
    private final Map<Id<Node>, Entry> byNode = new LinkedHashMap<>();
    private Instant busyUntil = Instant.EPOCH;

    /// @param due replaces the node's former time; empty removes the node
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

    /// Removes and returns the nodes that are due.
    NavigableSet<Id<Node>> takeDue(Instant now) {
        NavigableSet<Id<Node>> due = new TreeSet<>();
        while (!byTime.isEmpty() && !byTime.first().at().isAfter(now)) {
            Id<Node> node = byTime.removeFirst().node();
            byNode.remove(node);
            due.add(node);
        }
        return due;
    }

    /// Counts a set of orders. After a quiet time all nodes get their orders at once; only the next ones wait.
    ///
    /// @param nodes how many are connected; a node that connects again and again cannot delay the others further
    /// @return when the same node may get the next set: after `spacing`, or later if many nodes got orders recently
    Instant recordSend(Instant now, Duration spacing, int nodes) {
        Instant next = (busyUntil.isAfter(now) ? busyUntil : now).plus(SEND_INTERVAL);
        Instant latest = now.plus(SEND_INTERVAL.multipliedBy(nodes));
        busyUntil = next.isBefore(latest) ? next : latest;
        Instant spaced = now.plus(spacing);
        return spaced.isAfter(busyUntil) ? spaced : busyUntil;
    }
}
