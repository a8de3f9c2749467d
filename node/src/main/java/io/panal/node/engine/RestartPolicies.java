package io.panal.node.engine;

import io.panal.core.host.RestartPolicy;
import io.panal.http.HttpRefusal;

/// Checks the restart policies of requests: `docker run --restart`.
final class RestartPolicies {
    private RestartPolicies() {}

    /// @throws Refusal with dockerd's message
    static void check(RestartPolicy policy, boolean isAutoRemoved) throws HttpRefusal {
        String name = policy.name();
        int most = policy.maximumRetryCount();
        switch (name) {
            case "", "no", "always", "unless-stopped" -> {
                if (most != 0) {
                    throw new HttpRefusal(
                            400, "maximum retry count cannot be used with restart policy '%s'".formatted(name));
                }
            }
            case "on-failure" -> {
                if (most < 0) {
                    throw new HttpRefusal(400, "maximum retry count cannot be negative");
                }
            }
            default ->
                throw new HttpRefusal(
                        400,
                        "invalid restart policy: unknown policy '%s'; use one of 'no', 'always', 'on-failure', or 'unless-stopped'"
                                .formatted(name));
        }
        if (isAutoRemoved && !name.isEmpty() && !name.equals("no")) {
            throw new HttpRefusal(400, "can't create 'AutoRemove' container with restart policy");
        }
    }
}
