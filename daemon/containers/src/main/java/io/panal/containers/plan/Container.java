package io.panal.containers.plan;

import java.time.Instant;
import java.util.Optional;

/// An immutable snapshot of a container's configuration and state.
///
/// @param image the digest of the manifest from which the container was created, even if the image's name has
///     moved since
/// @param health the health status; empty without a health check, and before the first start
public record Container(
        ContainerPlan plan,
        String image,
        Instant createdAt,
        ContainerState state,
        Optional<Health> health,
        RestartCount restarts) {
    /// Returns the full container ID: 64 hexadecimal digits.
    public String id() {
        return plan.id();
    }

    /// Returns whether the container runs a swarm task.
    public boolean isOfTask() {
        return plan.origin().task().isPresent();
    }
}
