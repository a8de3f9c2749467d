package io.panal.containers.lifecycle;

import io.panal.core.host.RestartPolicy;

/// What follows the end of a container's process.
///
/// @param autoRemoved whether the container is removed then, as with `docker run --rm`
public record LifePolicy(RestartPolicy restart, boolean autoRemoved) {
    /// The container stays as it has ended.
    public static final LifePolicy NONE = new LifePolicy(new RestartPolicy("no", 0), false);

    /// Whether a container that ended by itself starts again.
    ///
    /// @param count number of restarts so far
    boolean restartsAfter(int code, int count) {
        int most = restart.maximumRetryCount();
        return switch (restart.name()) {
            case "always", "unless-stopped" -> true;
            case "on-failure" -> code != 0 && (most == 0 || count < most);
            default -> false;
        };
    }

    /// Whether a new daemon starts the container even if a user has stopped it.
    boolean isAlways() {
        return restart.name().equals("always");
    }
}
