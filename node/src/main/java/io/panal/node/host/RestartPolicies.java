package io.panal.node.host;

import io.panal.containers.plan.ContainersException;
import io.panal.core.host.RestartPolicy;

/// Checks the restart policies of requests: `docker run --restart`.
public final class RestartPolicies {
    private RestartPolicies() {}

    /// @throws ContainersException with dockerd's message
    public static void check(RestartPolicy policy, boolean isAutoRemoved) throws ContainersException {
        String name = policy.name();
        int most = policy.maximumRetryCount();
        switch (name) {
            case "", "no", "always", "unless-stopped" -> {
                if (most != 0) {
                    throw ContainersException.invalid(
                            "maximum retry count cannot be used with restart policy '%s'".formatted(name));
                }
            }
            case "on-failure" -> {
                if (most < 0) {
                    throw ContainersException.invalid("maximum retry count cannot be negative");
                }
            }
            default ->
                throw ContainersException.invalid(
                        "invalid restart policy: unknown policy '%s'; use one of 'no', 'always', 'on-failure', or 'unless-stopped'"
                                .formatted(name));
        }
        if (isAutoRemoved && !name.isEmpty() && !name.equals("no")) {
            throw ContainersException.invalid("can't create 'AutoRemove' container with restart policy");
        }
    }
}
