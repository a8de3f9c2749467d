package io.panal.core.manager.scheduler;

import java.util.Iterator;
import java.util.Optional;
import java.util.PriorityQueue;

/// The nodes that meet a need, best first. The order changes with each task that a node receives.
final class CandidateQueue {
    private final PlacementRequirements need;
    private final PriorityQueue<Candidate> known = new PriorityQueue<>(Candidate.BEST);
    private final Iterator<Candidate> others;
    private Optional<Candidate> next = Optional.empty();

    /// @param others further nodes, best first; the queue reads only as many as it needs
    CandidateQueue(PlacementRequirements need, Iterator<Candidate> others) {
        this.need = need;
        this.others = others;
        advanceLookahead();
    }

    private void advanceLookahead() {
        next = others.hasNext() ? Optional.of(others.next()) : Optional.empty();
    }

    void add(Candidate candidate) {
        known.add(candidate);
    }

    /// Assigns a task to the best node that has room for it, and returns the node.
    Optional<Candidate> placeTask() {
        for (Optional<Candidate> best = pollBest(); best.isPresent(); best = pollBest()) {
            // A full node stays full, because a turn only adds tasks.
            if (best.get().refusal(need).isEmpty()) {
                best.get().place(need);
                known.add(best.get());
                return best;
            }
        }
        return Optional.empty();
    }

    private Optional<Candidate> pollBest() {
        Optional<Candidate> stranger =
                next.filter(other -> known.isEmpty() || Candidate.BEST.compare(other, known.element()) < 0);
        if (stranger.isEmpty()) {
            return Optional.ofNullable(known.poll());
        }
        advanceLookahead();
        return stranger;
    }
}
