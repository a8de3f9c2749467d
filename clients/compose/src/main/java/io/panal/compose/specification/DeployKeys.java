package io.panal.compose.specification;

import static io.panal.compose.specification.Shapes.BYTES;
import static io.panal.compose.specification.Shapes.DECIMAL;
import static io.panal.compose.specification.Shapes.DURATION;
import static io.panal.compose.specification.Shapes.INTEGER;
import static io.panal.compose.specification.Shapes.PAIRS;
import static io.panal.compose.specification.Shapes.TEXT;
import static io.panal.compose.specification.Shapes.TEXTS;
import static io.panal.compose.specification.Shapes.items;
import static io.panal.compose.specification.Shapes.oneOf;
import static io.panal.compose.specification.Shapes.section;
import static io.panal.compose.specification.SpecificationKey.key;
import static io.panal.compose.specification.SpecificationKey.requiredKey;

import io.panal.api.reason.ComposeText;
import io.panal.compose.specification.KeyShape.Section;
import io.panal.compose.tree.Scalar;
import io.panal.compose.tree.Tree;
import java.util.List;
import java.util.Optional;

/// The schema of a service's `deploy` section, which configures how a swarm runs the service.
final class DeployKeys {
    /// The schema of `deploy.resources.reservations.generic_resources`.
    private static final KeyShape GENERIC_RESOURCES = items(section(
            "generic resource",
            key(
                    "discrete_resource_spec",
                    section("discrete_resource_spec", requiredKey("kind", TEXT), requiredKey("value", INTEGER)))));

    /// The schema of the compose key `deploy.resources`.
    private static final KeyShape RESOURCES = section(
            "resources",
            key("limits", section("limits", key("cpus", DECIMAL), key("memory", BYTES), key("pids", INTEGER))),
            key(
                    "reservations",
                    section(
                            "reservations",
                            key("cpus", DECIMAL),
                            key("memory", BYTES),
                            key("generic_resources", GENERIC_RESOURCES),
                            key("devices", items(ContainerKeys.DEVICE_REQUEST)))));

    /// The schema of the compose key `deploy.placement`.
    private static final KeyShape PLACEMENT = section(
            "placement",
            key("constraints", TEXTS),
            key("preferences", items(section("preference", key("spread", TEXT)))),
            key("max_replicas_per_node", INTEGER));

    /// The schema of `deploy.restart_policy.condition`, which also accepts `no`, `always` and `unless-stopped`.
    private static final KeyShape RESTART_CONDITION = new KeyShape.WithShortForm(
            new ShortForm("any", DeployKeys::normalizeRestartCondition), oneOf("none", "on-failure", "any"));

    /// The schema of a compose service's `deploy` section.
    static final Section DEPLOY = section(
            "deploy",
            key("mode", oneOf("replicated", "global", "replicated-job", "global-job")),
            key("replicas", INTEGER),
            key("labels", PAIRS),
            key("endpoint_mode", oneOf("vip", "dnsrr")),
            key("update_config", updateConfigShape()),
            key("rollback_config", updateConfigShape()),
            key("resources", RESOURCES),
            key(
                    "restart_policy",
                    section(
                            "restart_policy",
                            key("condition", RESTART_CONDITION),
                            key("delay", DURATION),
                            key("max_attempts", INTEGER),
                            key("window", DURATION))),
            key("placement", PLACEMENT));

    private DeployKeys() {}

    /// Converts `no`, `always` and `unless-stopped` to a swarm restart condition, with a warning. Compose accepts
    /// these values of `restart` in `restart_policy` too.
    private static Optional<Tree> normalizeRestartCondition(Tree input, ShortForm.Reporter reporter) {
        if (!(input instanceof Scalar scalar)
                || !List.of("no", "always", "unless-stopped").contains(scalar.text())) {
            return Optional.of(input);
        }
        String condition = scalar.text().equals("no") ? "none" : "any";
        reporter.warn(scalar.place(), ComposeText.COUNTS_AS.format(scalar.text(), condition));
        return Optional.of(Scalar.ofString(scalar.place(), condition));
    }

    /// Returns the schema that `update_config` and `rollback_config` share.
    private static KeyShape updateConfigShape() {
        return section(
                "changes",
                key("parallelism", INTEGER),
                key("delay", DURATION),
                key("failure_action", oneOf("continue", "pause", "rollback")),
                key("monitor", DURATION),
                key("max_failure_ratio", DECIMAL),
                key("order", oneOf("start-first", "stop-first")));
    }
}
