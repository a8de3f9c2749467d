package io.panal.core.manager.turn;

import io.panal.core.decision.Decision;
import io.panal.core.decision.ReplacementReason;
import io.panal.core.model.Id;
import io.panal.core.model.Service;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/// Collects the decisions of a turn, and adds up the replacements of each service by their reason.
final class TurnDecisions {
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
