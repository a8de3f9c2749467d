package io.panal.client.deploy;

import io.panal.client.engine.RefusedException;
import io.panal.client.json.JsonObject;
import io.panal.core.model.ServiceExtensions;
import io.panal.core.model.Settings;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;

/// The services that remain to be created or updated, each after those on which it depends.
///
/// The leader checks `depends_on` against the specifications that it has. If it got the application first, the
/// former migration would count as completed.
final class ServiceOrder {
    private final Map<String, PendingStep> pending = new LinkedHashMap<>();

    private record PendingStep(DeploymentStep step, Set<String> dependencies) {}

    ServiceOrder(List<DeploymentStep> steps) {
        for (DeploymentStep step : steps) {
            JsonObject spec = step.spec();
            ServiceExtensions extensions =
                    Settings.ofService(spec.strings("Labels")).extensions();
            pending.put(spec.text("Name"), new PendingStep(step, extensions.dependsOn().keySet()));
        }
    }

    boolean isEmpty() {
        return pending.isEmpty();
    }

    /// The steps that wait for no other. In a circle these are all, so that the swarm refuses it.
    List<DeploymentStep> next() {
        List<DeploymentStep> ready = pending.values().stream()
                .filter(one -> one.dependencies().stream().noneMatch(pending::containsKey))
                .map(PendingStep::step)
                .toList();
        return ready.isEmpty() ? steps() : ready;
    }

    List<DeploymentStep> steps() {
        return pending.values().stream().map(PendingStep::step).toList();
    }

    void replace(DeploymentStep step) {
        pending.computeIfPresent(step.spec().text("Name"), (_, previous) -> new PendingStep(step, previous.dependencies()));
    }

    /// The steps of services that still have the ports for which others were refused.
    List<DeploymentStep> portHolders(List<StepOutcome> outcomes) {
        List<String> holders = outcomes.stream()
                .flatMap(outcome -> outcome.failure().stream())
                .flatMap(failure ->
                        failure instanceof RefusedException refused ? refused.portHolder().stream() : Stream.empty())
                .toList();
        return pending.entrySet().stream()
                .filter(one -> holders.contains(one.getKey()))
                .map(one -> one.getValue().step())
                .toList();
    }

    /// Removes the steps that succeeded.
    ///
    /// @return whether there was one
    boolean advance(List<StepOutcome> outcomes) {
        int before = pending.size();
        for (StepOutcome outcome : outcomes) {
            if (outcome.failure().isEmpty()) {
                pending.remove(outcome.step().spec().text("Name"));
            }
        }
        return pending.size() < before;
    }
}
