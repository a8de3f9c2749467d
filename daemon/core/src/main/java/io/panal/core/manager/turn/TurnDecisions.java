package io.panal.core.manager.turn;

import io.panal.api.model.Id;
import io.panal.api.model.Service;
import io.panal.core.decision.Decision;
import io.panal.core.decision.ReplacementReason;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/// Collects the leader's decisions in one turn, and merges the task replacements of each service by reason.
final class TurnDecisions {
    /// The grouping key for recording several task replacements as one decision: the service, and the reason for
    /// the replacement.
    private record Key(Id<Service> service, ReplacementReason reason) {}

    /// The decisions to replace tasks, merged into one entry per service and reason.
    private final Map<Key, Decision.Replacement> replacements = new LinkedHashMap<>();
    /// The leader's decisions in this turn, in chronological order. Excludes task replacements, which are merged
    /// separately.
    private final List<Decision> others = new ArrayList<>();

    /// Records a leader's decision for the history. Decisions to replace tasks are merged if the service and the
    /// reason are the same.
    void add(Decision decision) {
        if (decision instanceof Decision.Replacement replacement) {
            replacements.merge(
                    new Key(replacement.service().id(), replacement.reason()), replacement, Decision.Replacement::plus);
        } else {
            others.add(decision);
        }
    }

    /// Returns the leader's decisions of this turn. Task replacements come first, merged by service and reason.
    List<Decision> toList() {
        List<Decision> all = new ArrayList<>(replacements.values());
        all.addAll(others);
        return all;
    }
}
