package io.panal.node.host;

import io.panal.api.host.RestartPolicy;
import io.panal.containers.plan.ContainersException;

/// Validates the restart policies in requests, as set by `docker run --restart`.
public final class RestartPolicies {
    private RestartPolicies() {}

    /// Validates a restart policy's name and retry count.
    ///
    /// @throws ContainersException with dockerd's message
    public static void check(RestartPolicy policy) throws ContainersException {
        int most = policy.maximumRetryCount();
        String mistake = switch (policy.name()) {
            case "" -> "";
            case "no", "always", "unless-stopped" ->
                most == 0
                        ? ""
                        : "maximum retry count can only be used with 'on-failure'"
                                + (most < 0 ? " and cannot be negative" : "");
            case "on-failure" -> most < 0 ? "maximum retry count cannot be negative" : "";
            default ->
                "unknown policy '%s'; use one of 'no', 'always', 'on-failure', or 'unless-stopped'"
                        .formatted(policy.name());
        };
        if (!mistake.isEmpty()) {
            throw ContainersException.invalid("invalid restart policy: " + mistake);
        }
    }

    /// Returns whether a policy ever restarts a container, which holds for every name except empty and `no`.
    public static boolean isEnabled(RestartPolicy policy) {
        return !policy.name().isEmpty() && !policy.name().equals("no");
    }
}
