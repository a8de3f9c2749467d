package io.panal.core.manager.scheduler;

import java.util.Iterator;
import java.util.Optional;
import java.util.PriorityQueue;

/// A priority queue of the candidate nodes for a revision's tasks, best first. The order changes with each placed
/// task.
final class CandidateQueue {
    /// The resources and constraints that each task to be placed requires.
    private final PlacementRequirements need;
    /// The candidate nodes that were added explicitly or have already received a task, best first.
    private final PriorityQueue<Candidate> heap = new PriorityQueue<>(Candidate.BEST_FIRST);
    /// The candidate nodes not yet read, best first.
    private final Iterator<Candidate> remaining;
    /// The next node from the sorted iterator, read ahead for comparison with the heap; empty at the end.
    private Optional<Candidate> lookahead = Optional.empty();

    /// Creates a queue that reads candidates lazily.
    ///
    /// @param remaining the candidate nodes, best first; the queue reads only as many as needed
    CandidateQueue(PlacementRequirements need, Iterator<Candidate> remaining) {
        this.need = need;
        this.remaining = remaining;
        advanceLookahead();
    }

    /// Reads the next candidate node from the sorted iterator into [#lookahead].
    private void advanceLookahead() {
        lookahead = remaining.hasNext() ? Optional.of(remaining.next()) : Optional.empty();
    }

    /// Adds a node to the candidates for the next task, beyond the presorted nodes with which this queue was
    /// created.
    void add(Candidate candidate) {
        heap.add(candidate);
    }

    /// Counts one task on the best node with room, and returns that node; empty if no node has room.
    Optional<Candidate> placeTask() {
        for (Optional<Candidate> best = pollBest(); best.isPresent(); best = pollBest()) {
            // A full node stays full, because a turn only adds tasks.
            if (best.get().refusal(need).isEmpty()) {
                best.get().place(need);
                heap.add(best.get());
                return best;
            }
        }
        return Optional.empty();
    }

    /// Removes and returns the best node from either the heap or the sorted iterator; empty if no node remains.
    private Optional<Candidate> pollBest() {
        Optional<Candidate> betterLookahead =
                lookahead.filter(other -> heap.isEmpty() || Candidate.BEST_FIRST.compare(other, heap.element()) < 0);
        if (betterLookahead.isEmpty()) {
            return Optional.ofNullable(heap.poll());
        }
        advanceLookahead();
        return betterLookahead;
    }
}
