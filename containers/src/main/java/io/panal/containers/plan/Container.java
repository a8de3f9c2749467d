package io.panal.containers.plan;

import java.time.Instant;
import java.util.Optional;

/// A container and its current state.
///
/// @param image digest of the manifest that the container was created from, even if the image's name now refers to
///     another
/// @param health empty without a health check, and before the first start
public record Container(
        ContainerPlan plan,
        String image,
        Instant createdAt,
        ContainerState state,
        Optional<Health> health,
        RestartCount restarts) {
    public String id() {
        return plan.id();
    }

    /// Whether it runs a task of the swarm.
    public boolean isOfTask() {
        return plan.origin().task().isPresent();
    }
}
