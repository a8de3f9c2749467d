package io.panal.core.manager.scheduler;

import java.util.Iterator;
import java.util.Optional;
import java.util.PriorityQueue;

/// The nodes that meet a need, best first. The order changes with each task that a node receives.
final class CandidateQueue {
    private final PlacementRequirements need;
    private final PriorityQueue<Candidate> heap = new PriorityQueue<>(Candidate.BEST_FIRST);
    private final Iterator<Candidate> remaining;
    private Optional<Candidate> lookahead = Optional.empty();

    /// @param remaining further nodes, best first; the queue reads only as many as it needs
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

    /// Assigns a task to the best node that has room for it, and returns the node.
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
