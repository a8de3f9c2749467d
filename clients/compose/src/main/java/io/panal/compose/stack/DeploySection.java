package io.panal.compose.stack;

import io.panal.api.model.ServiceSpec.FailureAction;
import io.panal.api.model.ServiceSpec.Mode;
import io.panal.api.model.ServiceSpec.Order;
import io.panal.api.model.ServiceSpec.UpdateConfig;
import io.panal.api.model.TaskSpec.Placement;
import io.panal.api.model.TaskSpec.Placement.Preference;
import io.panal.api.model.TaskSpec.Placement.Spread;
import io.panal.api.model.TaskSpec.Platform;
import io.panal.api.reason.PlanText;
import io.panal.api.request.Constraint;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/// Converts a compose service's `deploy` section to the service's mode, update configuration and placement.
final class DeploySection {
    /// The compose key for the number of tasks, below `deploy`.
    private static final String REPLICAS = "replicas";

    private DeploySection() {}

    /// Returns the service's mode and replica count, from `deploy` and `scale`.
    ///
    /// @param completes whether other services wait for this service to complete, which makes a job the default
    ///     mode
    static Mode mode(ProjectPart service, boolean completes) {
        ProjectPart deploy = service.part("deploy");
        Optional<Long> replicas = replicas(service, deploy);
        return switch (deploy.text("mode").orElse(completes ? "replicated-job" : "replicated")) {
            case "replicated" -> new Mode.Replicated(replicas);
            case "replicated-job" -> new Mode.ReplicatedJob(replicas, replicas);
            case "global" -> validateGlobalMode(service, new Mode.Global());
            case "global-job" -> validateGlobalMode(service, new Mode.GlobalJob());
            case String other -> {
                deploy.reportError("mode", PlanText.UNKNOWN_SERVICE_MODE.format(other));
                yield Mode.REPLICATED_ONCE;
            }
        };
    }

    /// Returns the task count from `deploy.replicas` or else `scale`. Reports an error if the two differ.
    private static Optional<Long> replicas(ProjectPart service, ProjectPart deploy) {
        Optional<Long> replicas = deploy.number(REPLICAS);
        Optional<Long> scale = service.number("scale");
        if (replicas.isPresent() && scale.isPresent() && !replicas.equals(scale)) {
            service.reportError("scale", PlanText.DIFFERS_FROM_KEY.format("deploy.replicas"));
        }
        return replicas.or(() -> scale);
    }

    /// Reports an error if a global service sets `replicas` or `scale`, and returns `mode`.
    private static Mode validateGlobalMode(ProjectPart service, Mode mode) {
        ProjectPart deploy = service.part("deploy");
        if (deploy.has(REPLICAS)) {
            deploy.reportError(REPLICAS, PlanText.GLOBAL_HAS_NO_COUNT.format("replicas"));
        } else if (service.has("scale")) {
            service.reportError("scale", PlanText.GLOBAL_HAS_NO_COUNT.format("scale"));
        }
        return mode;
    }

    /// Converts the settings for rolling updates or rollbacks; empty if the section is absent.
    ///
    /// @param key the section's key, `update_config` or `rollback_config`
    static Optional<UpdateConfig> updateConfig(ProjectPart deploy, String key, Mode mode) {
        boolean isJob = mode instanceof Mode.ReplicatedJob || mode instanceof Mode.GlobalJob;
        if (isJob && deploy.has(key)) {
            deploy.reportError(key, PlanText.JOBS_HAVE_NO_UPDATES.format());
        }
        if (!deploy.has(key)) {
            return Optional.empty();
        }
        ProjectPart section = deploy.part(key);
        if (key.equals("rollback_config") && section.text("failure_action").equals(Optional.of("rollback"))) {
            section.warn("failure_action", PlanText.ROLLBACK_OF_ROLLBACK.format());
        }
        return Optional.of(new UpdateConfig(
                section.number("parallelism").orElse(1L),
                section.duration("delay").filter(delay -> !delay.isZero()),
                section.choice(
                                "failure_action",
                                List.of(FailureAction.PAUSE, FailureAction.CONTINUE, FailureAction.ROLLBACK),
                                FailureAction::word)
                        .orElse(FailureAction.UNSET),
                section.duration("monitor").filter(time -> !time.isZero()),
                section.read("max_failure_ratio", PlanText.A_RATIO.format(), DeploySection::parseRatio)
                        .orElse(0.0),
                section.choice("order", List.of(Order.STOP_FIRST, Order.START_FIRST), Order::word)
                        .orElse(Order.UNSET)));
    }

    /// Parses a decimal number from 0 to 1; empty if invalid.
    private static Optional<Double> parseRatio(String text) {
        return text.matches("[01]?(?:\\.[0-9]{0,9})?") && !text.matches("\\.?")
                ? Optional.of(Double.parseDouble(text)).filter(ratio -> ratio <= 1)
                : Optional.empty();
    }

    /// Converts `deploy.placement` and `platform` to the Engine API's form.
    ///
    /// @param pin the additional node constraint that a bind mount requires
    static Placement placement(ProjectPart service, Optional<StackPlan.Pin> pin) {
        ProjectPart placement = service.part("deploy").part("placement");
        var _ = constraints(placement);
        List<String> constraints = new ArrayList<>(placement.texts("constraints"));
        pin.flatMap(StackPlan.Pin::constraint)
                .filter(rule -> !constraints.contains(rule))
                .ifPresent(constraints::add);
        List<Preference> preferences = placement.parts("preferences").stream()
                .map(part -> new Preference(part.text("spread").map(Spread::new)))
                .toList();
        return new Placement(
                constraints,
                preferences,
                placement.number("max_replicas_per_node").orElse(0L),
                platforms(service));
    }

    /// Parses the placement constraints, and reports an error for each malformed constraint.
    static List<Constraint> constraints(ProjectPart placement) {
        List<Constraint> constraints = new ArrayList<>();
        for (String text : placement.texts("constraints")) {
            try {
                constraints.add(Constraint.parse(text));
            } catch (Constraint.Malformed malformed) {
                placement.reportError(
                        "constraints", PlanText.MALFORMED_CONSTRAINT.format(text, malformed.getMessage()));
            }
        }
        return constraints;
    }

    /// Parses the service's platform, such as `linux/arm64/v8`, for placement. The variant is ignored, because
    /// nodes report no variant.
    private static List<Platform> platforms(ProjectPart service) {
        List<Platform> platforms = new ArrayList<>();
        service.text("platform").or(() -> service.text(StackPlan.PLATFORM_KEY)).ifPresent(text -> {
            String[] words = text.split("/", -1);
            platforms.add(new Platform(words.length > 1 ? words[1] : "", words[0]));
        });
        return platforms;
    }
}
