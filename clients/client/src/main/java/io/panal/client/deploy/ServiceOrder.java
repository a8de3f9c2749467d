package io.panal.client.deploy;

import io.panal.api.model.ServiceExtensions;
import io.panal.api.model.Settings;
import io.panal.client.engine.RefusedException;
import io.panal.client.view.ServiceSpecView;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;

/// Orders the service creations and updates of a deployment, so that each service follows its dependencies.
///
/// The order matters because the leader checks `depends_on` against the stored specs. If an application were
/// updated before its migration job, the previous migration would count as completed.
final class ServiceOrder {
    /// The create and update steps that have not succeeded yet, by service name.
    private final Map<String, PendingStep> pending = new LinkedHashMap<>();

    /// A service step that has not succeeded yet, with the names in the service's `depends_on`.
    private record PendingStep(DeploymentStep step, Set<String> dependencies) {}

    ServiceOrder(List<DeploymentStep> steps) {
        for (DeploymentStep step : steps) {
            ServiceSpecView spec = step.spec();
            ServiceExtensions extensions = Settings.ofService(spec.labels()).extensions();
            pending.put(
                    spec.name(), new PendingStep(step, extensions.dependsOn().keySet()));
        }
    }

    /// Returns whether all services have been created or updated.
    boolean isEmpty() {
        return pending.isEmpty();
    }

    /// Returns the steps without pending dependencies. For a dependency cycle, returns all steps, so that the
    /// swarm rejects the cycle.
    List<DeploymentStep> next() {
        List<DeploymentStep> ready = pending.values().stream()
                .filter(one -> one.dependencies().stream().noneMatch(pending::containsKey))
                .map(PendingStep::step)
                .toList();
        return ready.isEmpty() ? steps() : ready;
    }

    /// Returns all service creations and updates that have not succeeded yet.
    List<DeploymentStep> steps() {
        return pending.values().stream().map(PendingStep::step).toList();
    }

    /// Replaces a service's pending create or update with `step`. The service still waits for the same
    /// dependencies.
    void replace(DeploymentStep step) {
        pending.computeIfPresent(step.spec().name(), (_, previous) -> new PendingStep(step, previous.dependencies()));
    }

    /// Returns the pending updates of the services whose published ports made the steps in `outcomes` fail with a
    /// port conflict.
    List<DeploymentStep> portHolders(List<StepOutcome> outcomes) {
        List<String> holders = outcomes.stream()
                .flatMap(outcome -> outcome.failure().stream()
                        .flatMap(failure -> failure instanceof RefusedException refused
                                ? refused.portHolder().stream()
                                : Stream.<String>empty())
                        .filter(holder -> !holder.equals(outcome.step().spec().name())))
                .toList();
        return pending.entrySet().stream()
                .filter(one -> holders.contains(one.getKey()))
                .map(one -> one.getValue().step())
                .toList();
    }

    /// Marks the successfully created or updated services as no longer pending. Returns whether the deployment has
    /// thereby made progress.
    boolean advance(List<StepOutcome> outcomes) {
        int before = pending.size();
        for (StepOutcome outcome : outcomes) {
            if (outcome.failure().isEmpty()) {
                pending.remove(outcome.step().spec().name());
            }
        }
        return pending.size() < before;
    }
}
