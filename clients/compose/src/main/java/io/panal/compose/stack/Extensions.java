package io.panal.compose.stack;

import io.panal.api.model.ServiceExtensions;
import io.panal.api.model.ServiceExtensions.Condition;
import io.panal.api.model.ServiceExtensions.Dependency;
import io.panal.api.model.ServiceExtensions.Hook;
import io.panal.api.model.ServiceExtensions.Hooks;
import io.panal.api.model.ServiceExtensions.Missed;
import io.panal.api.model.ServiceExtensions.Schedule;
import io.panal.api.reason.PlanText;
import io.panal.api.schedule.Cron;
import io.panal.api.text.ImageNames;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Predicate;

/// Converts the compose settings that Docker's service spec lacks: dependencies, hooks, schedules and host
/// options.
final class Extensions {
    private Extensions() {}

    /// Returns the dependencies, hooks, schedule and host options of a compose service.
    ///
    /// @param isInStack a predicate that tests whether the stack has a service or job of that name
    static ServiceExtensions plan(ProjectPart service, Project project, Predicate<String> isInStack) {
        Hooks hooks = new Hooks(hooks(service, "pre_start"), hooks(service, "post_start"), hooks(service, "pre_stop"));
        return new ServiceExtensions(
                dependencies(service, project, isInStack), hooks, schedule(service), HostOptions.plan(service));
    }

    /// Converts `depends_on` to dependencies by swarm service name, and reports services that the stack lacks.
    private static Map<String, Dependency> dependencies(
            ProjectPart service, Project project, Predicate<String> isInStack) {
        Map<String, Dependency> dependencies = new TreeMap<>();
        service.partsByName("depends_on").forEach((name, dependency) -> {
            boolean isRequired = dependency.flag("required").orElse(true);
            Condition condition = dependency
                    .choice("condition", List.of(Condition.values()), Condition::word)
                    .orElse(Condition.SERVICE_STARTED);
            if (isInStack.test(name)) {
                dependencies.put(
                        project.serviceName(name),
                        new Dependency(condition, Optional.of(isRequired), dependency.isTrue("restart")));
            } else if (isRequired
                    && (condition != Condition.SERVICE_STARTED
                            || project.root().part("jobs").has(name))) {
                service.part("depends_on").reportError(name, PlanText.NO_SERVICE_OF_THIS_NAME.format());
            } else {
                service.part("depends_on").warn(name, PlanText.NO_SERVICE_TO_WAIT_FOR.format());
            }
        });
        return dependencies;
    }

    /// Converts the lifecycle hook commands below `phaseKey`: `pre_start`, `post_start` or `pre_stop`.
    private static List<Hook> hooks(ProjectPart service, String phaseKey) {
        return service.parts(phaseKey).stream()
                .map(part -> new Hook(
                        part.texts("command"),
                        part.text("user").orElse(""),
                        part.isTrue("privileged"),
                        part.text("working_dir").orElse(""),
                        part.assignments("environment"),
                        part.text("image")
                                .map(ImageNames::familiar)
                                .map(ImageNames::withDefaultTag)
                                .orElse(""),
                        part.isTrue("per_replica")))
                .toList();
    }

    /// Returns a job's cron schedule from `triggers.schedule`, if any. Reports an error for several schedules.
    private static Optional<Schedule> schedule(ProjectPart service) {
        if (!service.has("triggers")) {
            return Optional.empty();
        }
        ProjectPart triggers = service.part("triggers");
        List<ProjectPart> schedules = triggers.parts("schedule");
        if (schedules.size() > 1) {
            triggers.reportError("schedule", PlanText.ONE_SCHEDULE_ONLY.format());
        }
        if (schedules.isEmpty()) {
            return Optional.of(Schedule.MANUAL);
        }
        schedules.forEach(Extensions::validateCron);
        return schedules.stream()
                .findFirst()
                .map(schedule -> new Schedule(
                        schedule.text("cron").orElse(""),
                        schedule.text("timezone").orElse(""),
                        Optional.empty(),
                        schedule.read("missed_fires", "one or skip", Extensions::parseMissedFires)));
    }

    private static void validateCron(ProjectPart schedule) {
        try {
            var _ = Cron.of(
                    schedule.text("cron").orElse(""), schedule.text("timezone").orElse(""));
        } catch (Cron.Malformed wrong) {
            schedule.reportError("cron", String.valueOf(wrong.getMessage()));
        }
    }

    /// Parses `missed_fires`, the policy for missed cron runs: `one` or `skip`.
    private static Optional<Missed> parseMissedFires(String word) {
        return switch (word) {
            case "one" -> Optional.of(Missed.RUN_ONCE);
            case "skip" -> Optional.of(Missed.SKIP);
            default -> Optional.empty();
        };
    }
}
