package io.panal.api.model;

import java.time.Instant;
import java.util.List;

/// A plan to move a service's tasks to other nodes, for `panal node rebalance` or to keep a clustered
/// application's members on different nodes.
///
/// The record is written only at the start and the end. The tasks created since the start show the progress.
///
/// @param message the reason for stopping before all tasks had moved; empty otherwise
public record Rebalance(Instant startedAt, List<Move> moves, boolean isUnderWay, String message) {
    public Rebalance {
        moves = List.copyOf(moves);
    }

    /// The planned replacement of a task by a new task on another node.
    public record Move(int slot, Id<Task> task, Id<Node> from, Id<Node> to) {}

    /// Creates a rebalance that is in progress from `now`.
    public static Rebalance start(List<Move> moves, Instant now) {
        return new Rebalance(now, moves, true, "");
    }

    /// Returns a copy that is no longer in progress.
    ///
    /// @param reason the reason for stopping early; empty if all tasks have moved
    public Rebalance finish(String reason) {
        return new Rebalance(startedAt, moves, false, reason);
    }

    /// Returns whether the task was created at or after the start of this rebalance.
    public boolean isCreatedSinceStart(Task task) {
        return !task.meta().createdAt().isBefore(startedAt);
    }
}
