package io.panal.core.health;

import io.panal.api.condition.ObjectCondition;
import io.panal.api.condition.ObjectCondition.Level;
import io.panal.api.condition.ObjectCondition.ReleaseState;
import io.panal.api.model.Condition.Severity;
import io.panal.api.model.OneOff;
import io.panal.api.model.Problem;
import io.panal.api.model.Problem.Subject;
import io.panal.api.model.Service;
import io.panal.api.model.StackRecord.StackRelease;
import io.panal.api.model.StackRecord.Verdict;
import io.panal.api.model.Volume;
import io.panal.api.route.RouteStatus;
import io.panal.core.access.Stacks;
import io.panal.core.route.RouteStatuses;
import io.panal.core.store.StackHistory;
import io.panal.core.store.View;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Finds the condition of each stack, service, route and volume. An object is in trouble exactly if the list of
/// problems names the object or one of its parts, so a page cannot contradict `panal doctor`.
public final class ObjectConditions {
    private final Observation observation;
    private final View view;
    /// The problems without the notes, by the ID of their object. Those of a route are under its service's ID.
    private final Map<String, List<Problem>> problemsById;

    private ObjectConditions(Observation observation, List<Problem> problems) {
        this.observation = observation;
        view = observation.view();
        problemsById = problems.stream()
                .filter(problem -> problem.severity() != Severity.NOTE)
                .collect(Collectors.groupingBy(problem -> problem.object().id(), TreeMap::new, Collectors.toList()));
    }

    /// Returns the conditions of all stacks, then of all services, volumes and routes.
    ///
    /// @param problems the whole list of problems
    public static List<ObjectCondition> of(Observation observation, List<Problem> problems) {
        var rules = new ObjectConditions(observation, problems);
        List<ObjectCondition> parts = new ArrayList<>();
        rules.view.services().all().forEach(service -> parts.add(rules.judge(service)));
        rules.view.volumes().all().forEach(volume -> parts.add(rules.judge(volume)));
        Stream<ObjectCondition> stacks = parts.stream()
                .collect(Collectors.groupingBy(ObjectCondition::stack, TreeMap::new, Collectors.toList()))
                .entrySet()
                .stream()
                .filter(stack -> !stack.getKey().isEmpty())
                .map(stack -> rules.judge(stack.getKey(), stack.getValue()));
        Stream<ObjectCondition> routes = RouteStatuses.all(rules.view).stream().map(rules::judge);
        return Stream.concat(Stream.concat(stacks, parts.stream()), routes).toList();
    }

    private List<Problem> problemsOf(String id) {
        return problemsById.getOrDefault(id, List.of());
    }

    private static ObjectCondition combine(Subject object, String stack, List<Problem> problems, Level otherwise) {
        Level level = problems.stream()
                .map(problem -> problem.severity() == Severity.CRITICAL ? Level.CRITICAL : Level.WARNING)
                .reduce(otherwise, Level::worst);
        return new ObjectCondition(
                object,
                stack,
                level,
                Optional.empty(),
                problems.stream().map(Problem::id).toList());
    }

    private ObjectCondition judge(Service service) {
        Level ofTasks = switch (ServiceConditions.of(service, observation).state()) {
            case HEALTHY, ASLEEP, COMPLETED -> Level.WELL;
            case STOPPED, SCHEDULED -> Level.IDLE;
            case STARTING, UPDATING, PAUSED, DEGRADED, WAITING, CRASHING, RUNNING, FAILED -> Level.CHANGING;
        };
        return combine(
                Subject.of(service),
                Stacks.of(service, view),
                problemsOf(service.id().value()),
                OneOff.isOneOff(service.spec().labels()) ? Level.IDLE : ofTasks);
    }

    private ObjectCondition judge(Volume volume) {
        return combine(
                new Subject("volume", volume.id().value(), volume.name()),
                Stacks.of(volume, view),
                problemsOf(volume.id().value()),
                volume.transfer().isPresent() ? Level.CHANGING : Level.WELL);
    }

    /// A route has the problems of its service, but not those of the service's other routes.
    private ObjectCondition judge(RouteStatus route) {
        Service service = view.serviceNamed(route.service()).orElseThrow();
        var object = new Subject("route", service.id().value(), route.name());
        List<Problem> problems = problemsOf(object.id()).stream()
                .filter(problem -> !problem.object().type().equals("route")
                        || route.name().isEmpty()
                        || problem.object().equals(object))
                .toList();
        return combine(object, Stacks.of(service, view), problems, findLevelWithoutProblems(route, service));
    }

    private Level findLevelWithoutProblems(RouteStatus route, Service service) {
        if (route.end().isEmpty()) {
            return Level.CHANGING;
        }
        if (route.maintenance()) {
            return Level.IDLE;
        }
        if (route.ready() > 0 || route.asleep()) {
            return Level.WELL;
        }
        return view.countOf(service.id()).live() == 0 ? Level.IDLE : Level.CHANGING;
    }

    /// Returns a stack's condition: the worst of its parts, with the state of its newest release.
    ///
    /// @param parts the conditions of the stack's services and volumes
    private ObjectCondition judge(String stack, List<ObjectCondition> parts) {
        // A volume does no work itself, so it makes no stopped stack well.
        Level level = parts.stream()
                .filter(part ->
                        part.level() != Level.WELL || !part.object().type().equals("volume"))
                .map(ObjectCondition::level)
                .reduce(Level.IDLE, Level::worst);
        var history = new StackHistory(stack, view);
        Optional<StackRelease> newest = history.newest();
        boolean isDeploying = newest.map(StackRelease::judgement)
                .filter(outcome -> outcome.isOpen() || outcome.verdict() == Verdict.DEPLOYING)
                .isPresent();
        return new ObjectCondition(
                new Subject("stack", stack, stack),
                stack,
                isDeploying ? level.worst(Level.CHANGING) : level,
                newest.flatMap(release -> findReleaseState(release, level, history)),
                parts.stream().flatMap(part -> part.problems().stream()).toList());
    }

    private static Optional<ReleaseState> findReleaseState(StackRelease newest, Level level, StackHistory history) {
        boolean isReturn = newest.origin().returnsTo() > 0;
        boolean isOpen = newest.judgement().isOpen();
        Verdict verdict = newest.judgement().verdict();
        // A verdict is history once the services have no problem any more.
        if ((verdict == Verdict.FAILED || verdict == Verdict.ROLLED_BACK) && (level.hasProblem() || isOpen)) {
            return Optional.of(isReturn ? ReleaseState.RETURN_FAILED : ReleaseState.FAILED);
        }
        if (isReturn && isOpen) {
            return Optional.of(ReleaseState.RETURNING);
        }
        boolean hasReturned =
                isReturn && level == Level.WELL && verdict == Verdict.SUCCEEDED && history.hasSpecsOf(newest);
        return hasReturned ? Optional.of(ReleaseState.RETURNED) : Optional.empty();
    }
}
