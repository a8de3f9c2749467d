package io.panal.core.model;

import java.time.Instant;
import java.util.List;

/// Moves of a service's tasks to other nodes, for `panal node rebalance` or to keep members apart.
///
/// It is written only at its start and its end. The tasks created since its start show its progress.
///
/// @param message why it has stopped before all tasks had moved; empty otherwise
public record Rebalance(Instant startedAt, List<Move> moves, boolean isUnderWay, String message) {
    public Rebalance {
        moves = List.copyOf(moves);
    }

    /// A task is to be replaced by one on another node.
    public record Move(int slot, Id<Task> task, Id<Node> from, Id<Node> to) {}

    public static Rebalance start(List<Move> moves, Instant now) {
        return new Rebalance(now, moves, true, "");
    }

    public Rebalance finish(String reason) {
        return new Rebalance(startedAt, moves, false, reason);
    }

    /// Whether a task was created since the start.
    public boolean isCreatedSinceStart(Task task) {
        return !task.meta().createdAt().isBefore(startedAt);
    }
}
