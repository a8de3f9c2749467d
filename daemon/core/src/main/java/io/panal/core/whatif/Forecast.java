package io.panal.core.whatif;

import io.panal.api.model.Condition.Severity;
import io.panal.api.model.Node;
import io.panal.api.model.Problem.Subject;
import io.panal.api.reason.ForecastText;
import io.panal.core.manager.Projection;
import io.panal.core.store.View;
import io.panal.core.whatif.Consequence.Kind;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/// Predicts the consequences for the swarm if a node failed, or were drained, now.
///
/// @param consequences the predicted effects, the most severe first
public record Forecast(List<Consequence> consequences) {
    public Forecast {
        consequences = consequences.stream()
                .sorted(Comparator.comparing(Consequence::severity)
                        .thenComparing(Consequence::kind)
                        .thenComparing(consequence -> consequence.object().name()))
                .toList();
    }

    /// Simulates the leader's reaction to the loss of `node`, and collects the consequences for the swarm, the
    /// services and the volumes. Changes no cluster state.
    ///
    /// For a node that is already down, the forecast contains only a note.
    ///
    /// @param isDrain whether the node is drained; false simulates a sudden failure
    public static Forecast of(Node node, boolean isDrain, View view, Instant now) {
        if (node.isDown()) {
            return new Forecast(List.of(new Consequence(
                            Kind.ALREADY_DOWN, Severity.NOTE, Subject.of(node), ForecastText.ALREADY_DOWN.with())
                    .withRemedy(ForecastText.SEE_WHAT_IS_MISSING.with())));
        }
        boolean hasQuorum = isDrain || SwarmConsequences.hasQuorumWithout(node, view);
        View after = view;
        if (hasQuorum) {
            after = isDrain ? Projection.ofDrain(node, view, now) : Projection.ofDeath(node, view, now);
        }
        var scenario = new Scenario(node, isDrain, hasQuorum, view, after, now);
        List<Consequence> all = new ArrayList<>(SwarmConsequences.of(scenario));
        all.addAll(ServiceConsequences.of(scenario));
        all.addAll(VolumeConsequences.of(scenario));
        return new Forecast(all);
    }

    /// Returns whether everything that works now would recover without human intervention, which means that no
    /// consequence is critical.
    public boolean survives() {
        return consequences.stream().noneMatch(consequence -> consequence.severity() == Severity.CRITICAL);
    }
}
