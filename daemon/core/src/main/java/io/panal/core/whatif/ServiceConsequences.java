package io.panal.core.whatif;

import io.panal.api.model.Cluster;
import io.panal.api.model.Condition.Severity;
import io.panal.api.model.Id;
import io.panal.api.model.Label;
import io.panal.api.model.Problem.Subject;
import io.panal.api.model.Service;
import io.panal.api.model.Task;
import io.panal.api.model.TaskStatus;
import io.panal.api.model.Volume;
import io.panal.api.reason.CommonText;
import io.panal.api.reason.ForecastText;
import io.panal.api.reason.Reason;
import io.panal.api.reason.ReasonKind;
import io.panal.api.text.ImageNames;
import io.panal.core.fence.Fences;
import io.panal.core.health.Problems;
import io.panal.core.manager.Projection;
import io.panal.core.manager.scheduler.DisruptionBudget;
import io.panal.core.manager.scheduler.Members;
import io.panal.core.manager.scheduler.NodeSuitability;
import io.panal.core.store.View;
import io.panal.core.volume.LocalData;
import io.panal.core.volume.VolumeClaims;
import io.panal.core.whatif.Consequence.Kind;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Predicts whether the tasks of one service move, wait, stay or end when a node fails or is drained.
final class ServiceConsequences {
    /// The simulated failure or drain of a node, with the cluster state before and after.
    private final Scenario scenario;
    /// The service for which the effects of the node's loss are predicted.
    private final Service service;
    /// The effects on the service that have been predicted so far.
    private final List<Consequence> consequences = new ArrayList<>();

    private ServiceConsequences(Scenario scenario, Service service) {
        this.scenario = scenario;
        this.service = service;
    }

    /// Predicts the effects on all services with tasks on the lost node. If the quorum is lost, includes other
    /// nodes' tasks that must stop without a leader.
    static List<Consequence> of(Scenario scenario) {
        View view = scenario.before();
        List<Consequence> all = new ArrayList<>();
        byService(Projection.tasksOn(scenario.node(), view).stream())
                .forEach((id, tasks) -> all.addAll(
                        new ServiceConsequences(scenario, view.services().require(id)).predictOutcomes(tasks)));
        if (!scenario.hasQuorum()) {
            byService(view.tasksFenced().stream()
                            .filter(task -> task.isLive() && task.isLeased() && scenario.isOnSurvivor(task)))
                    .forEach((id, tasks) -> view.services()
                            .find(id)
                            .ifPresent(service -> all.add(new Consequence(
                                            Kind.TASKS_FENCED,
                                            Severity.CRITICAL,
                                            Subject.of(service),
                                            ForecastText.FENCED_ELSEWHERE.with(
                                                    count(tasks, ForecastText.ONE_TASK_STOPS, ForecastText.TASKS_STOP)))
                                    .withTasks(tasks.size()))));
        }
        return all;
    }

    /// Groups tasks by service id, keeping the order.
    private static Map<Id<Service>, List<Task>> byService(Stream<Task> tasks) {
        return tasks.collect(Collectors.groupingBy(Task::serviceId, LinkedHashMap::new, Collectors.toList()));
    }

    /// Formats the number of tasks with a matching verb form, such as "1 task moves" or "3 tasks move".
    private static Reason count(List<Task> tasks, ReasonKind singular, ReasonKind plural) {
        return tasks.size() == 1 ? singular.with() : plural.with(tasks.size());
    }

    /// Groups the service's tasks on the lost node by the outcome of the simulation, and returns the consequences
    /// of each group.
    private List<Consequence> predictOutcomes(List<Task> tasks) {
        List<Task> moved = new ArrayList<>();
        List<Task> waiting = new ArrayList<>();
        List<Task> staying = new ArrayList<>();
        List<Task> rejected = new ArrayList<>();
        List<Task> ended = new ArrayList<>();
        for (Task task : tasks) {
            Optional<Task> next = scenario.hasQuorum()
                    ? Projection.tasksInSameSlot(task, scenario.after())
                            .filter(Task::isLive)
                            .max(Comparator.comparing(Task::isAssigned))
                    : Optional.empty();
            if (next.isEmpty()) {
                ended.add(task);
            } else if (!next.get().isAssigned()) {
                waiting.add(next.get());
            } else if (NodeSuitability.expectedRejection(next.get(), scenario.after())
                    .isPresent()) {
                rejected.add(next.get());
            } else {
                (scenario.isOnSurvivor(next.get()) ? moved : staying).add(next.get());
            }
        }
        if (!moved.isEmpty()) {
            consequences.add(describeMovedTasks(moved).withTasks(moved.size()));
            consequences.addAll(MountConsequences.of(service, tasks.getFirst(), scenario));
            checkImageAvailability(moved.getFirst());
        }
        if (!waiting.isEmpty()) {
            consequences.add(describeWaitingTasks(waiting).withTasks(waiting.size()));
        }
        if (!rejected.isEmpty()) {
            consequences.add(describeRejectedTasks(rejected).withTasks(rejected.size()));
        }
        if (!staying.isEmpty()) {
            consequences.add(describeStayingTasks(staying).withTasks(staying.size()));
        }
        if (!ended.isEmpty()) {
            consequences.add(describeEndedTasks(ended).withTasks(ended.size()));
        }
        service.spec().maxUnavailable().ifPresent(this::checkDisruptionBudget);
        return consequences;
    }

    /// Creates a predicted effect with this service as the affected object.
    private Consequence consequence(Kind kind, Severity severity, Reason effect) {
        return new Consequence(kind, severity, Subject.of(service), effect);
    }

    /// Creates the prediction that a service loses tasks when a node fails or is drained. The severity is critical
    /// if the service would lose all tasks.
    ///
    /// @param otherwise the severity if the service keeps a task
    private Consequence shortage(Kind kind, Severity otherwise, Reason effect) {
        return scenario.losesAllTasks(service)
                ? consequence(kind, Severity.CRITICAL, ForecastText.SERVICE_STOPS.with(effect))
                : consequence(kind, otherwise, effect);
    }

    /// Describes on which nodes the replacement tasks would start, and whether the service would be down
    /// meanwhile.
    private Consequence describeMovedTasks(List<Task> successors) {
        List<String> hosts = successors.stream()
                .map(task -> scenario.hostname(task.nodeId().orElseThrow()))
                .distinct()
                .sorted()
                .toList();
        Reason effect = ForecastText.MOVE_TO.with(
                count(successors, ForecastText.ONE_TASK_MOVES, ForecastText.TASKS_MOVE),
                Problems.summarizeNames(hosts));
        if (!scenario.isDrain() && successors.getFirst().isLeased()) {
            effect = ForecastText.AFTER_FENCE.with(
                    effect, Fences.LEASE.plus(Fences.MARGIN).toSeconds());
        }
        if (service.jobStatus().isPresent()) {
            effect = effect.and(ForecastText.WORK_BEGINS_ANEW.with());
        } else if (scenario.before().loads().shares(service.id()).size() == 1
                && (successors.size() == 1
                        || !scenario.isDrain()
                        || service.spec().maxUnavailable().isEmpty())) {
            effect = effect.and(ForecastText.AWAY_UNTIL_THEN.with());
        }
        return consequence(Kind.TASKS_MOVE, Severity.NOTE, effect).withDestinations(hosts);
    }

    /// Describes why replacement tasks would stay pending, with a remedy where known.
    private Consequence describeWaitingTasks(List<Task> successors) {
        View after = scenario.after();
        List<String> volumes = successors.stream()
                .flatMap(task -> VolumeClaims.of(task, after).stream())
                .filter(volume -> volume.isOwnedBy(scenario.node().id()))
                .map(Volume::name)
                .distinct()
                .toList();
        Reason effect = count(successors, ForecastText.ONE_TASK_WAITS, ForecastText.TASKS_WAIT);
        Task first = successors.getFirst();
        if (scenario.keepsMembers(service)) {
            return consequence(Kind.TASKS_WAIT, Severity.NOTE, ForecastText.WAIT_FOR_NODE.with(effect));
        }
        if (!volumes.isEmpty()) {
            return shortage(
                    Kind.TASKS_WAIT,
                    Severity.WARNING,
                    ForecastText.WAIT_FOR_VOLUME.with(effect, Problems.summarizeNames(volumes)));
        }
        if (LocalData.of(first, after).isPresent()) {
            return shortage(Kind.TASKS_WAIT, Severity.WARNING, ForecastText.WAIT_FOR_LOCAL_DISK.with(effect))
                    .withRemedy(ForecastText.DROP_DRIVER_OPTIONS.with(Label.VOLUME_STANDBY));
        }
        return shortage(
                        Kind.TASKS_WAIT,
                        Severity.WARNING,
                        CommonText.BECAUSE.with(effect, first.status().err()))
                .withRemedy(
                        first.status().hasReason(TaskStatus.Reason.NO_SUITABLE_NODE)
                                ? NodeSuitability.suggestRemedy(first, after)
                                : Reason.NONE);
    }

    /// Describes replacement tasks that the newly assigned node is expected to reject.
    private Consequence describeRejectedTasks(List<Task> successors) {
        String reason = NodeSuitability.expectedRejection(successors.getFirst(), scenario.after())
                .orElseThrow();
        return shortage(
                        Kind.TASKS_WAIT,
                        Severity.WARNING,
                        ForecastText.FIND_NO_NODE.with(
                                count(successors, ForecastText.ONE_TASK_FINDS, ForecastText.TASKS_FIND), reason))
                .withRemedy(ForecastText.PROVIDE_ON_OTHER_NODE.with());
    }

    /// Describes tasks that the disruption budget keeps on the drained node.
    private Consequence describeStayingTasks(List<Task> tasks) {
        return DisruptionBudget.at(Instant.MAX, service, scenario.after())
                .findBlockingMember(tasks.getFirst())
                .filter(absence -> !absence.isTransient())
                .map(absence -> consequence(
                                Kind.TASKS_STAY,
                                Severity.WARNING,
                                ForecastText.STAY_FOR_BUDGET.with(
                                        count(tasks, ForecastText.ONE_TASK_STAYS, ForecastText.TASKS_STAY),
                                        absence.phrase()))
                        .withRemedy(ForecastText.LEAVE_NODE_RUNNING.with()))
                .orElseGet(() -> consequence(
                        Kind.TASKS_STAY,
                        Severity.NOTE,
                        ForecastText.STAY_FOR_MEMBERS.with(
                                count(tasks, ForecastText.ONE_TASK_STAYS, ForecastText.TASKS_STAY))));
    }

    /// Describes tasks that would end without a replacement.
    private Consequence describeEndedTasks(List<Task> tasks) {
        Reason effect = count(tasks, ForecastText.ONE_TASK_ENDS, ForecastText.TASKS_END);
        if (tasks.getFirst().isGlobal()) {
            return shortage(Kind.TASKS_END, Severity.NOTE, ForecastText.END_AS_GLOBAL.with(effect))
                    .withRemedy(scenario.losesAllTasks(service) ? ForecastText.RUN_ON_SECOND_NODE.with() : Reason.NONE);
        }
        return scenario.hasQuorum()
                ? shortage(Kind.TASKS_END, Severity.WARNING, ForecastText.END_BY_POLICY.with(effect))
                        .withRemedy(
                                ForecastText.ALLOW_RESTART.with(service.spec().name()))
                : shortage(Kind.TASKS_END, Severity.WARNING, ForecastText.END_WITHOUT_LEADER.with(effect));
    }

    /// Adds a consequence if the node's failure leaves more members of the service unavailable than the disruption
    /// budget allows.
    ///
    /// A drain respects the budget, so only a failure can exceed the budget.
    ///
    /// @param budget the maximum number of unavailable members
    private void checkDisruptionBudget(int budget) {
        if (scenario.isDrain()) {
            return;
        }
        Collection<Task> members = Members.of(service, scenario.before()).values();
        long missing = members.stream()
                .filter(task -> !(task.status().isReady() && scenario.willRun(task)))
                .count();
        if (missing <= budget) {
            return;
        }
        long lasting = members.size()
                - Members.of(service, scenario.after()).values().stream()
                        .filter(scenario::willRun)
                        .count();
        boolean isFatal = lasting > budget && 2 * lasting >= members.size();
        Reason effect = ForecastText.MEMBERS_MISSING
                .with(missing, members.size(), budget)
                .and(isFatal ? ForecastText.NO_MAJORITY_RETURNS.with() : Reason.NONE);
        boolean isCrowded = scenario.before()
                        .loads()
                        .taskCount(service.id(), scenario.node().id())
                > budget;
        consequences.add(consequence(Kind.MEMBERS_LOST, isFatal ? Severity.CRITICAL : Severity.WARNING, effect)
                .withRemedy(
                        isCrowded
                                ? ForecastText.SPREAD_MEMBERS.with(
                                        service.spec().name())
                                : ForecastText.BRING_MEMBERS_BACK.with(
                                        service.spec().name())));
    }

    /// Adds a consequence if a replacement task's image would be lost with the swarm's registry on the failed
    /// node.
    ///
    /// Another node counts as having the image only after running a task with that image; the cluster state has no
    /// other evidence.
    private void checkImageAvailability(Task successor) {
        if (!SwarmConsequences.losesRegistry(scenario)) {
            return;
        }
        View view = scenario.before();
        String image = scenario.after().revisionOf(successor).spec().image();
        if (ImageNames.domain(image).matches("(127\\.0\\.0\\.1|localhost):" + Cluster.ClusterSpec.REGISTRY_PORT)
                && view.revisions().all().stream()
                        .filter(revision -> revision.spec().image().equals(image))
                        .flatMap(revision -> view.tasksFrom(revision.id()).stream())
                        .noneMatch(task -> scenario.isOnSurvivor(task)
                                && task.pace().runningSince().isPresent())) {
            consequences.add(consequence(
                            Kind.IMAGE_LOST,
                            service.jobStatus().isPresent() ? Severity.WARNING : Severity.CRITICAL,
                            ForecastText.IMAGE_LOST.with())
                    .withRemedy(ForecastText.KEEP_IMAGE_ELSEWHERE.with()));
        }
    }
}
