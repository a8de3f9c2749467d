package io.panal.compose.stack;

import io.panal.api.model.TaskSpec.RestartPolicy;
import io.panal.api.model.TaskSpec.RestartPolicy.Condition;
import io.panal.api.reason.PlanText;
import java.util.List;
import java.util.Optional;

/// Converts a compose service's restart policy, from `deploy.restart_policy` or else from `restart`.
final class RestartSection {
    private RestartSection() {}

    /// Returns the service's restart policy; empty for the swarm's default, which always restarts tasks.
    ///
    /// @param completes whether other services wait for this service to complete, which makes an explicit
    ///     always-restart policy an error
    static Optional<RestartPolicy> plan(ProjectPart service, boolean completes) {
        ProjectPart deploy = service.part("deploy");
        Optional<RestartPolicy> fromRestartKey = readRestartKey(service);
        Optional<RestartPolicy> policy =
                deploy.has("restart_policy") ? Optional.of(policy(deploy.part("restart_policy"))) : fromRestartKey;
        if (fromRestartKey.isPresent() && !condition(fromRestartKey).equals(condition(policy))) {
            service.warn("restart", PlanText.RESTART_POLICY_REPLACES.format());
        }
        boolean neverCompletes = policy.flatMap(RestartPolicy::condition)
                .filter(Condition.ANY::equals)
                .isPresent();
        if (completes && neverCompletes) {
            service.reportError(deploy.has("restart_policy") ? "deploy" : "restart", PlanText.NEVER_COMPLETES.format());
        }
        return policy;
    }

    /// Returns the policy's restart condition; `any` if unset.
    private static Condition condition(Optional<RestartPolicy> policy) {
        return policy.flatMap(RestartPolicy::condition).orElse(Condition.ANY);
    }

    /// Converts a `deploy.restart_policy` section to the Engine API's form.
    private static RestartPolicy policy(ProjectPart section) {
        return new RestartPolicy(
                section.choice("condition", List.of(Condition.values()), Condition::word),
                section.duration("delay"),
                section.number("max_attempts"),
                section.duration("window"));
    }

    /// Converts a compose service's `restart` to a swarm restart policy; empty if missing or invalid.
    private static Optional<RestartPolicy> readRestartKey(ProjectPart service) {
        return service.read("restart", PlanText.A_RESTART_POLICY.format(), RestartSection::parseRestartValue);
    }

    /// Parses a `restart` value such as `always` or `on-failure:3`; empty if invalid.
    private static Optional<RestartPolicy> parseRestartValue(String word) {
        return switch (word) {
            case "no" -> Optional.of(policyWith(Condition.NONE));
            case "always", "unless-stopped" -> Optional.of(policyWith(Condition.ANY));
            case "on-failure" -> Optional.of(policyWith(Condition.ON_FAILURE));
            case String other
            when other.matches("on-failure:[0-9]{1,9}") ->
                Optional.of(new RestartPolicy(
                        Optional.of(Condition.ON_FAILURE),
                        Optional.empty(),
                        Optional.of(Long.parseLong(other.substring(other.indexOf(':') + 1))),
                        Optional.empty()));
            default -> Optional.empty();
        };
    }

    /// Returns a restart policy that sets only the condition.
    private static RestartPolicy policyWith(Condition condition) {
        return new RestartPolicy(Optional.of(condition), Optional.empty(), Optional.empty(), Optional.empty());
    }
}
