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
                                            formatTaskCount(tasks, "stop")
                                                    + " on other nodes, because a fence needs a quorum")
                                    .withTasks(tasks.size()))));
        }
        return all;
    }

    /// Groups tasks by service id, keeping the order.
    private static Map<Id<Service>, List<Task>> byService(Stream<Task> tasks) {
        return tasks.collect(Collectors.groupingBy(Task::serviceId, LinkedHashMap::new, Collectors.toList()));
    }

    /// Formats the number of tasks with a matching verb form, such as "1 task moves" or "3 tasks move".
    private static String formatTaskCount(List<Task> tasks, String verb) {
        return tasks.size() == 1 ? "1 task " + verb + "s" : tasks.size() + " tasks " + verb;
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
    private Consequence consequence(Kind kind, Severity severity, String effect) {
        return new Consequence(kind, severity, Subject.of(service), effect);
    }

    /// Creates the prediction that a service loses tasks when a node fails or is drained. The severity is critical
    /// if the service would lose all tasks.
    ///
    /// @param otherwise the severity if the service keeps a task
    private Consequence shortage(Kind kind, Severity otherwise, String effect) {
        return scenario.losesAllTasks(service)
                ? consequence(kind, Severity.CRITICAL, "the service stops; " + effect)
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
        String effect = formatTaskCount(successors, "move") + " to " + Problems.summarizeNames(hosts);
        if (!scenario.isDrain() && successors.getFirst().isLeased()) {
            effect += " after the fence's %d s"
                    .formatted(Fences.LEASE.plus(Fences.MARGIN).toSeconds());
        }
        if (service.jobStatus().isPresent()) {
            effect += "; the work begins anew";
        } else if (scenario.before().loads().shares(service.id()).size() == 1
                && (successors.size() == 1
                        || !scenario.isDrain()
                        || service.spec().maxUnavailable().isEmpty())) {
            effect += "; the service is away until then";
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
        String effect = formatTaskCount(successors, "wait");
        Task first = successors.getFirst();
        if (scenario.keepsMembers(service)) {
            return consequence(Kind.TASKS_WAIT, Severity.NOTE, effect + " for the node to return");
        }
        if (!volumes.isEmpty()) {
            return shortage(
                    Kind.TASKS_WAIT, Severity.WARNING, effect + " for volume " + Problems.summarizeNames(volumes));
        }
        if (LocalData.of(first, after).isPresent()) {
            return shortage(
                            Kind.TASKS_WAIT,
                            Severity.WARNING,
                            effect + " for a volume whose driver_opts name the node's own disk")
                    .withRemedy(
                            "keep the data in a volume without driver_opts, which can move and have the label `%s=5s`"
                                    .formatted(Label.VOLUME_STANDBY));
        }
        return shortage(
                        Kind.TASKS_WAIT,
                        Severity.WARNING,
                        effect + ": " + first.status().err())
                .withRemedy(
                        first.status().hasReason(TaskStatus.Reason.NO_SUITABLE_NODE)
                                ? NodeSuitability.suggestRemedy(first, after)
                                : "");
    }

    /// Describes replacement tasks that the newly assigned node is expected to reject.
    private Consequence describeRejectedTasks(List<Task> successors) {
        String reason = NodeSuitability.expectedRejection(successors.getFirst(), scenario.after())
                .orElseThrow();
        return shortage(
                        Kind.TASKS_WAIT,
                        Severity.WARNING,
                        formatTaskCount(successors, "find") + " no suitable node: " + reason)
                .withRemedy("provide that on another node");
    }

    /// Describes tasks that the disruption budget keeps on the drained node.
    private Consequence describeStayingTasks(List<Task> tasks) {
        return DisruptionBudget.at(Instant.MAX, service, scenario.after())
                .findBlockingMember(tasks.getFirst())
                .filter(absence -> !absence.isTransient())
                .map(absence -> consequence(
                                Kind.TASKS_STAY,
                                Severity.WARNING,
                                formatTaskCount(tasks, "stay") + ", because the disruption budget waits for "
                                        + absence.phrase())
                        .withRemedy("leave the node running, and bring that task back"))
                .orElseGet(() -> consequence(
                        Kind.TASKS_STAY,
                        Severity.NOTE,
                        formatTaskCount(tasks, "stay") + " until the other members are ready"));
    }

    /// Describes tasks that would end without a replacement.
    private Consequence describeEndedTasks(List<Task> tasks) {
        String effect = formatTaskCount(tasks, "end");
        if (tasks.getFirst().isGlobal()) {
            return shortage(Kind.TASKS_END, Severity.NOTE, effect + ", because global tasks do not move")
                    .withRemedy(
                            scenario.losesAllTasks(service)
                                    ? "let it run on a second node: add one, or change its constraints"
                                    : "");
        }
        return scenario.hasQuorum()
                ? shortage(Kind.TASKS_END, Severity.WARNING, effect + ", and the restart policy starts no other")
                        .withRemedy("if it may run again: `docker service update --restart-condition on-failure %s`"
                                .formatted(service.spec().name()))
                : shortage(Kind.TASKS_END, Severity.WARNING, effect + ", and no leader starts another");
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
        String effect = "%d of its %d members are missing at once, and it can spare %d%s"
                .formatted(missing, members.size(), budget, isFatal ? "; no majority returns" : "");
        boolean isCrowded = scenario.before()
                        .loads()
                        .taskCount(service.id(), scenario.node().id())
                > budget;
        consequences.add(consequence(Kind.MEMBERS_LOST, isFatal ? Severity.CRITICAL : Severity.WARNING, effect)
                .withRemedy((isCrowded
                                ? "give each member a node of its own: `panal node rebalance %s`"
                                : "bring the other members back: `panal service why %s`")
                        .formatted(service.spec().name())));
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
                            "its image is in the registry on this node, and no other node is known to have it")
                    .withRemedy("run a second replica, or push the image to a registry outside the swarm"));
        }
    }
}
