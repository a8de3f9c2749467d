package io.panal.containers.lifecycle;

import io.panal.api.host.RestartPolicy;

/// The restart policy and automatic removal that apply when a container's process exits.
///
/// @param autoRemoved whether the container is removed on exit, as with `docker run --rm`
public record LifePolicy(RestartPolicy restart, boolean autoRemoved) {
    /// The policy that neither restarts nor removes an exited container.
    public static final LifePolicy NONE = new LifePolicy(new RestartPolicy("no", 0), false);

    /// Returns whether the policy restarts a container that exited on its own with the given code.
    ///
    /// @param count the number of restarts so far
    boolean restartsAfter(int code, int count) {
        int most = restart.maximumRetryCount();
        return switch (restart.name()) {
            case "always", "unless-stopped" -> true;
            case "on-failure" -> code != 0 && (most == 0 || count < most);
            default -> false;
        };
    }

    /// Returns whether the restart policy is `always`, under which a new daemon starts even a container that a
    /// user has stopped.
    boolean isAlways() {
        return restart.name().equals("always");
    }
}
