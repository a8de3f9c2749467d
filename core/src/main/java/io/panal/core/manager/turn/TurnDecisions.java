package io.panal.core.manager.turn;

import io.panal.core.decision.Decision;
import io.panal.core.decision.ReplacementReason;
import io.panal.core.model.Id;
import io.panal.core.model.Service;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/// Collects the leader's decisions in one turn, and merges the task replacements of each service by reason.
final class TurnDecisions {
    /// The service and reason by which task replacements are merged.
    private record Key(Id<Service> service, ReplacementReason reason) {}

    private final Map<Key, Decision.Replacement> replacements = new LinkedHashMap<>();
    private final List<Decision> others = new ArrayList<>();

    void add(Decision decision) {
        if (decision instanceof Decision.Replacement replacement) {
            replacements.merge(
                    new Key(replacement.service().id(), replacement.reason()), replacement, Decision.Replacement::plus);
        } else {
            others.add(decision);
        }
    }

    List<Decision> toList() {
        List<Decision> all = new ArrayList<>(replacements.values());
        all.addAll(others);
        return all;
    }
}
