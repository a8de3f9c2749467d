package io.panal.core.manager.scheduler;

import java.util.Iterator;
import java.util.Optional;
import java.util.PriorityQueue;

/// A priority queue of the candidate nodes for a revision's tasks, best first. The order changes with each placed
/// task.
final class CandidateQueue {
    private final PlacementRequirements need;
    private final PriorityQueue<Candidate> heap = new PriorityQueue<>(Candidate.BEST_FIRST);
    private final Iterator<Candidate> remaining;
    private Optional<Candidate> lookahead = Optional.empty();

    /// Creates a queue that reads candidates lazily.
    ///
    /// @param remaining the candidate nodes, best first; the queue reads only as many as needed
    CandidateQueue(PlacementRequirements need, Iterator<Candidate> remaining) {
        this.need = need;
        this.remaining = remaining;
        advanceLookahead();
    }

    private void advanceLookahead() {
        lookahead = remaining.hasNext() ? Optional.of(remaining.next()) : Optional.empty();
    }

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
