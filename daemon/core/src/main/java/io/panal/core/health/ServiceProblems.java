package io.panal.core.health;

import io.panal.api.condition.CrashLoop;
import io.panal.api.model.Condition.Kind;
import io.panal.api.model.Condition.Severity;
import io.panal.api.model.Finding;
import io.panal.api.model.Label;
import io.panal.api.model.Node;
import io.panal.api.model.OneOff;
import io.panal.api.model.Problem;
import io.panal.api.model.RemedyAction;
import io.panal.api.model.Scaling;
import io.panal.api.model.Service;
import io.panal.api.model.ServiceSpec;
import io.panal.api.model.Task;
import io.panal.api.model.TaskSpec;
import io.panal.api.model.TaskState;
import io.panal.api.model.TaskStatus;
import io.panal.api.model.Volume;
import io.panal.api.reason.CommonText;
import io.panal.api.reason.Reason;
import io.panal.api.reason.ReasonKind;
import io.panal.api.reason.ServiceText;
import io.panal.api.reason.StoredSentences;
import io.panal.api.request.Constraint;
import io.panal.core.access.ServiceBindings;
import io.panal.core.fence.Fences;
import io.panal.core.manager.orchestrator.UpdatePrePulls;
import io.panal.core.manager.scheduler.Filters;
import io.panal.core.store.View;
import io.panal.core.volume.VolumeClaims;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/// Diagnoses services that are not running as desired. Reports a single problem per service, however many tasks
/// are affected.
final class ServiceProblems {
    /// The time for which a task may be unschedulable without a report, because in an update or drain the task may
    /// wait for its predecessor's place.
    private static final Duration PLACEMENT_GRACE = Duration.ofSeconds(10);
    /// The grace period before a slowly starting task is reported as a problem. Covers waiting for an image, a
    /// health check or another service.
    private static final Duration START_GRACE = Duration.ofMinutes(5);
    /// The time allowed for stopping a task beyond the stop grace period, including 15 s for other nodes to
    /// redirect connections.
    private static final Duration STOP_MARGIN = Duration.ofSeconds(18);

    /// The runtime below which a successful exit counts as premature. A queue worker may exit by design to free
    /// memory, but not this soon.
    private static final Duration SHORT_LIFE = Duration.ofMinutes(10);

    /// The threshold for detecting a slow crash loop: a task that fails after running for less than this time
    /// counts as part of such a loop.
    private static final Duration SLOW_LOOP = Duration.ofHours(1);

    /// The exit codes after SIGKILL and SIGTERM.
    private static final List<Integer> SIGNAL_EXIT_CODES = List.of(137, 143);

    /// The leader's cluster state and clock, from which services are diagnosed.
    private final Observation observation;
    /// The cluster state being diagnosed.
    private final View view;
    /// The nodes that are down unintentionally, which are possible root causes of service problems.
    private final List<Node> unexpectedlyDownNodes;

    private ServiceProblems(Observation observation) {
        this.observation = observation;
        view = observation.view();
        unexpectedlyDownNodes = view.nodes().all().stream()
                .filter(NodeProblems::isUnexpectedlyDown)
                .toList();
    }

    /// Returns at most one problem per service, and one per node on which a task fails to stop.
    static List<Problem> of(Observation observation) {
        var rules = new ServiceProblems(observation);
        List<Problem> found = new ArrayList<>();
        observation.view().services().all().stream()
                .filter(service -> !OneOff.isOneOff(service.spec().labels()))
                .forEach(service -> rules.findQuarantine(service)
                        .or(() -> rules.diagnose(service))
                        .ifPresent(found::add));
        observation
                .view()
                .nodes()
                .all()
                .forEach(node -> rules.findOverdueStop(node).ifPresent(found::add));
        return found;
    }

    /// Reports a service that the leader has set aside, after an exception or a change that does not fit the log.
    private Optional<Problem> findQuarantine(Service service) {
        String name = service.spec().name();
        return Optional.ofNullable(observation.quarantined().get(service.id()))
                .map(failure -> Problem.of(
                        Problem.Subject.of(service),
                        Finding.critical(
                                        Kind.SERVICES,
                                        ServiceText.SERVICE_SET_ASIDE.with(name, failure),
                                        ServiceText.UNDO_OR_REMOVE_SERVICE.with(name))
                                .withSince(
                                        observation.toWallClock(service.meta().updatedAt()))));
    }

    /// Returns a service's most relevant problem, such as a crash loop or paused update; empty if healthy.
    private Optional<Problem> diagnose(Service service) {
        Map<String, List<Task>> slots = ServiceConditions.groupBySlot(service, view);
        Optional<Instant> outage = Outages.findOutageStart(service, observation);
        return slots.values().stream()
                .flatMap(slot -> diagnoseSlot(service, slot, outage.isPresent()).stream())
                .findFirst()
                .map(problem -> offerRollback(problem, service))
                .or(() -> findPausedUpdate(service))
                .or(() -> outage.flatMap(since -> problemWithWhyHint(
                        service, since, ServiceText.TASKS_BEING_REPLACED.with(), ServiceText.WHY_FOR_TASKS)))
                .or(() -> findGlobalServiceWithoutNode(service))
                .or(() -> findOverload(service))
                .or(() -> findHungRun(service))
                .or(() -> slots.values().stream()
                        .flatMap(slot -> findSingleExit(service, slot).stream())
                        .findFirst())
                .map(problem -> outage.isPresent() ? asOutage(problem, service) : problem);
    }

    /// Offers a rollback before a restart if the update is paused, because a restart repeats the spec that failed.
    private static Problem offerRollback(Problem problem, Service service) {
        boolean canUndoPause = service.previousSpec().isPresent()
                && service.updateStatus().filter(ServiceProblems::isPaused).isPresent();
        return canUndoPause && problem.actions().equals(List.of(RemedyAction.RESTART_SERVICE))
                ? problem.withActions(RemedyAction.ROLL_BACK_SERVICE, RemedyAction.RESTART_SERVICE)
                : problem;
    }

    private static boolean isPaused(Service.UpdateStatus status) {
        return status.state() == Service.UpdateState.PAUSED || status.state() == Service.UpdateState.ROLLBACK_PAUSED;
    }

    /// Escalates a problem to critical because no task is ready, and links the problem to any dependency that is
    /// down.
    private Problem asOutage(Problem problem, Service service) {
        String cause = service.spec().extensions().dependsOn().keySet().stream()
                .flatMap(name -> ServiceBindings.find(service, name, view).stream())
                .filter(needed -> Outages.findOutageStart(needed, observation).isPresent())
                .map(needed -> needed.id().value())
                .findFirst()
                .orElse("");
        return problem.withSeverity(Severity.CRITICAL)
                .withCause(problem.explain().reason().and(ServiceText.NO_TASK_READY.with()))
                .withRootCause(problem.follows().isEmpty() ? cause : problem.follows());
    }

    /// Reports a run of a scheduled job that has lasted so long that the leader skipped the next run.
    private Optional<Problem> findHungRun(Service service) {
        Optional<Instant> startedAt = service.jobStatus().flatMap(Service.JobStatus::lastExecution);
        Optional<Instant> skipped = service.spec()
                .settings()
                .jobSchedule()
                .flatMap(cron -> startedAt.map(observation::toWallClock).flatMap(cron::next))
                .filter(due -> due.plus(PLACEMENT_GRACE).isBefore(observation.now()));
        if (skipped.isEmpty() || view.countOf(service.id()).live() == 0) {
            return Optional.empty();
        }
        return serviceProblem(
                service,
                startedAt.orElseThrow(),
                ServiceText.RUN_NOT_ENDED.with(skipped.get()),
                ServiceText.END_RUN.with(service.spec().name()),
                RemedyAction.RESTART_SERVICE);
    }

    /// Diagnoses one replica from the slot's current and past tasks.
    private Optional<Problem> diagnoseSlot(Service service, List<Task> slot, boolean isOutage) {
        Task head = slot.getFirst();
        if (!head.isDesired()) {
            return findExhaustedRestarts(service, head);
        }
        if (head.desiredState() == TaskState.COMPLETE && head.status().state() == TaskState.COMPLETE) {
            return Optional.empty();
        }
        return findRejection(service, slot)
                .or(() -> findCrashLoop(service, slot))
                .or(() -> findStalledPrePull(service, head))
                .or(() -> findStuckTask(service, slot, isOutage))
                .or(() -> findSlowCrashLoop(service, slot));
    }

    /// Reports a replica whose last task has failed or lost its node, and whose restart policy allows no
    /// replacement.
    private Optional<Problem> findExhaustedRestarts(Service service, Task last) {
        boolean hasFailed = List.of(TaskState.FAILED, TaskState.REJECTED)
                .contains(last.status().state());
        // A global service needs no task on a node that no longer suits it.
        boolean isNeeded = !last.isGlobal()
                || (hasFailed
                        && nodeOf(last)
                                .filter(node -> isEligibleNode(service, node))
                                .isPresent());
        if (!isNeeded
                || last.status().state() == TaskState.COMPLETE
                || !last.origin().revision().equals(service.revision())) {
            return Optional.empty();
        }
        Reason cause = hasFailed
                ? ServiceText.FAILED_WITHOUT_RESTART.with(last.status().err())
                : ServiceText.LOST_WITHOUT_RESTART.with();
        Reason remedy = ServiceText.FIX_AND_RESTART.with(service.spec().name());
        return serviceProblem(service, last.meta().updatedAt(), cause, remedy, RemedyAction.RESTART_SERVICE)
                .map(problem -> problem.withRootCause(faultyNodeOf(last)));
    }

    /// Reports a slot whose latest tasks were rejected by the node; such tasks never ran, and have no output. A
    /// single rejection may be transient and is ignored, unless the image is unavailable.
    private Optional<Problem> findRejection(Service service, List<Task> slot) {
        Task head = slot.getFirst();
        boolean isOld = !head.origin().revision().equals(service.revision());
        List<Task> rejections = slot.stream()
                .filter(task -> task.isEnded() && task.origin().revision().equals(service.revision()))
                .takeWhile(task -> task.status().state() == TaskState.REJECTED)
                .filter(task -> task.status().pull().stream()
                        .allMatch(pull -> isOld && pull.id().equals(service.updateId())))
                .toList();
        if (rejections.isEmpty()
                || (!isOld && !head.isEnded() && head.status().state().compareTo(TaskState.READY) >= 0)) {
            return Optional.empty();
        }
        Task last = rejections.getFirst();
        boolean lacksImage = last.status().hasReason(TaskStatus.Reason.IMAGE_UNAVAILABLE);
        if (!lacksImage && !CrashLoop.isLoop(head.pace().crashes())) {
            return Optional.empty();
        }
        Reason node = nodeOf(last).map(Node::hostname).map(Reason::plain).orElse(ServiceText.SOME_NODE.with());
        ReasonKind kind = lacksImage ? ServiceText.CANNOT_PULL : ServiceText.REJECTS_TASKS;
        Reason rejection = kind.with(node, last.status().err());
        Reason cause = isOld ? ServiceText.OLD_TASK_RUNS_ON.with(rejection) : rejection;
        Reason remedy = lacksImage
                ? ServiceText.CORRECT_IMAGE.with(service.spec().name())
                : ServiceText.FIX_AND_RESTART.with(service.spec().name());
        return serviceProblem(
                        service, rejections.getLast().status().timestamp(), cause, remedy, RemedyAction.RESTART_SERVICE)
                .map(problem -> problem.withRootCause(faultyNodeOf(last)));
    }

    /// Reports an update that has waited too long for the old task's node to pull the new image.
    private Optional<Problem> findStalledPrePull(Service service, Task old) {
        if (!UpdatePrePulls.isPending(old, service, view)) {
            return Optional.empty();
        }
        return service.updateStatus()
                .flatMap(Service.UpdateStatus::startedAt)
                .filter(since -> observation.hasLasted(since, START_GRACE))
                .flatMap(since -> serviceProblem(
                        service,
                        since,
                        ServiceText.UPDATE_AWAITS_PULL.with(
                                nodeOf(old).map(Node::hostname).orElse("")),
                        ServiceText.CHECK_REGISTRY.with(service.spec().name()),
                        RemedyAction.ROLL_BACK_SERVICE));
    }

    /// Reports a crash loop, an OOM kill or a long-pending restart in a slot.
    private Optional<Problem> findCrashLoop(Service service, List<Task> slot) {
        Task head = slot.getFirst();
        if (head.pace().crashes() == 0 && slot.size() == 1) {
            return Optional.empty();
        }
        Optional<Task> last = ServiceConditions.findLastEnded(slot);
        if (last.filter(task -> task.status().state() == TaskState.REJECTED).isPresent()) {
            return Optional.empty();
        }
        String error = last.map(task -> task.status().err()).orElse("");
        boolean isOutOfMemory = last.isPresent() && last.get().status().hasReason(TaskStatus.Reason.OUT_OF_MEMORY);
        boolean hasJustRunOutOfMemory = isOutOfMemory && !ServiceConditions.isAtRest(slot, observation);
        boolean awaitsRestart = head.desiredState() == TaskState.READY
                && last.filter(task -> task.status().state() == TaskState.FAILED)
                        .isPresent()
                && observation.hasLasted(head.meta().createdAt(), ServiceConditions.RECOVERY_TIME)
                && slot.stream().skip(1).allMatch(Task::isEnded);
        if (!awaitsRestart && !hasJustRunOutOfMemory && !ServiceConditions.isCrashLooping(slot, observation)) {
            return Optional.empty();
        }
        ReasonKind kind =
                CrashLoop.isLoop(head.pace().crashes()) ? ServiceText.TASKS_END_REPEATEDLY : ServiceText.A_TASK_FAILED;
        Reason cause = kind.with().because(error);
        Task first = slot.get(Math.min(slot.size() - 1, Math.max(1, head.pace().crashes())));
        Instant since = first.status().timestamp();
        Reason remedy = ServiceText.GIVE_MEMORY.with(service.spec().name());
        return (isOutOfMemory
                        ? serviceProblem(service, since, cause, remedy)
                        : problemWithWhyHint(service, since, cause, ServiceText.WHY_FOR_OUTPUT))
                .map(problem -> problem.withRootCause(last.flatMap(this::faultyNodeOf)));
    }

    /// Reports a slot in which two consecutive tasks exited spontaneously within an hour, but ran too long to
    /// count as crashes.
    private Optional<Problem> findSlowCrashLoop(Service service, List<Task> slot) {
        if (!hasEndedEarly(slot, 1) || !hasEndedEarly(slot, 2)) {
            return Optional.empty();
        }
        Duration longest =
                Collections.max(List.of(ServiceConditions.ranFor(slot.get(1)), ServiceConditions.ranFor(slot.get(2))));
        if (longest.compareTo(Task.Timing.STABLE_RUN) < 0
                || observation.hasLasted(slot.getFirst().meta().createdAt(), longest.multipliedBy(2))) {
            return Optional.empty();
        }
        return problemWithLogHint(
                service, slot.get(2), ServiceText.TASKS_END_REPEATEDLY.with().because(describeExit(slot.get(1))));
    }

    /// Returns a note for a single premature exit, which may be the start of a loop. An exit by signal is ignored,
    /// because the cause may be a user's `docker kill`.
    private Optional<Problem> findSingleExit(Service service, List<Task> slot) {
        if (!hasEndedEarly(slot, 1)) {
            return Optional.empty();
        }
        Task last = slot.get(1);
        boolean isSignalled = last.status()
                .containerStatus()
                .filter(ended -> SIGNAL_EXIT_CODES.contains(ended.exitCode()))
                .isPresent();
        if (isSignalled
                || ServiceConditions.ranFor(last).compareTo(Task.Timing.STABLE_RUN) < 0
                || observation.hasLasted(
                        last.status().timestamp(),
                        ServiceConditions.ranFor(last).multipliedBy(2))) {
            return Optional.empty();
        }
        return problemWithLogHint(service, last, ServiceText.A_TASK_ENDED.with(describeExit(last)))
                .map(problem -> problem.withSeverity(Severity.NOTE));
    }

    /// Returns whether an earlier task in a slot exited prematurely: with success within 10 minutes, or with a
    /// failure within an hour.
    ///
    /// @param age the position in the slot's history; 1 for the current task's predecessor
    private boolean hasEndedEarly(List<Task> slot, int age) {
        if (slot.size() <= age
                || !slot.getFirst().isLive()
                || !slot.get(age).origin().equals(slot.getFirst().origin())) {
            return false;
        }
        Task task = slot.get(age);
        return task.status().state() == TaskState.COMPLETE
                ? !Outages.hasLongDelay(task, view)
                        && ServiceConditions.ranFor(task).compareTo(SHORT_LIFE) < 0
                : task.status().state() == TaskState.FAILED
                        && ServiceConditions.ranFor(task).compareTo(SLOW_LOOP) < 0;
    }

    /// Formats a task's exit reason and runtime, such as `status 0 after 42 s`.
    private static Reason describeExit(Task task) {
        long seconds = ServiceConditions.ranFor(task).toSeconds();
        String error = task.status().err();
        return error.isEmpty()
                ? ServiceText.SUCCESS_AFTER.with(seconds)
                : ServiceText.FAILURE_AFTER.with(error, seconds);
    }

    /// Builds a problem about exiting tasks, with the advice to read `docker service logs`.
    private Optional<Problem> problemWithLogHint(Service service, Task first, Reason cause) {
        String name = service.spec().name();
        Reason ifMeant =
                first.status().state() == TaskState.COMPLETE ? ServiceText.SET_RESTART_DELAY.with(name) : Reason.NONE;
        return serviceProblem(
                service,
                first.status().timestamp(),
                cause,
                ServiceText.SEE_LOGS.with(name).and(ifMeant));
    }

    /// Reports a slot whose current task has waited too long to be scheduled or to become ready.
    private Optional<Problem> findStuckTask(Service service, List<Task> slot, boolean isOutage) {
        Task head = slot.getFirst();
        TaskStatus status = head.status();
        boolean awaitsPredecessor = slot.stream()
                .anyMatch(task -> !task.isDesired()
                        && !task.isEnded()
                        && task.isAssigned()
                        && nodeOf(task)
                                .filter(node -> !node.isDown() && !node.isImpaired())
                                .isPresent());
        if (status.state().compareTo(TaskState.RUNNING) >= 0
                || awaitsPredecessor
                || (head.desiredState() == TaskState.READY && status.state() == TaskState.READY)) {
            return Optional.empty();
        }
        List<Volume> volumes = VolumeClaims.of(head, view);
        boolean isRefused = !head.isAssigned()
                && !status.err().isEmpty()
                && !status.hasReason(TaskStatus.Reason.DEPENDENCY)
                && volumes.stream().allMatch(volume -> volume.transfer().isEmpty());
        Instant since = head.isAssigned() ? status.timestamp() : head.meta().createdAt();
        if (!isOutage
                && !observation.hasLasted(
                        since, isRefused || faultyNodeOf(head).isPresent() ? PLACEMENT_GRACE : START_GRACE)) {
            return Optional.empty();
        }
        Stream<Node> suspects = head.isAssigned() ? Stream.empty() : unexpectedlyDownNodes.stream();
        Optional<Node> lost = suspects.filter(node -> volumes.isEmpty()
                        ? status.hasReason(TaskStatus.Reason.NO_SUITABLE_NODE)
                                && matchesPlacement(service, node)
                                && isLargeEnough(service, node)
                        : volumes.stream().anyMatch(volume -> volume.isOwnedBy(node.id())))
                .findFirst()
                .or(() -> status.hasReason(TaskStatus.Reason.SLOT_FENCED)
                        ? Fences.predecessor(head, view).flatMap(this::nodeOf)
                        : Optional.empty());
        Reason before = slot.size() > 1 && slot.get(1).status().state() == TaskState.FAILED
                ? ServiceText.PREDECESSOR_FAILED.with(slot.get(1).status().err())
                : Reason.NONE;
        return problemWithWhyHint(service, since, describeWait(head, volumes).and(before), ServiceText.WHY_FOR_BOTH)
                .map(problem -> problem.withRootCause(faultyNodeOf(head).or(() -> lost)));
    }

    /// Explains why a task has no node.
    ///
    /// Volume errors are reworded, because the scheduler's message suggests commands that discard data. The remedy
    /// appears with the volume's own problem.
    private static Reason describeUnscheduled(TaskStatus status, List<Volume> volumes) {
        List<Reason> places = volumes.stream()
                .filter(volume -> volume.owner().isPresent())
                .map(volume -> ServiceText.VOLUME_IS_ON.with(
                        volume.name(), volume.home().hostname()))
                .toList();
        if (status.hasReason(TaskStatus.Reason.VOLUME_UNAVAILABLE) && !places.isEmpty()) {
            return ServiceText.CANNOT_START_THERE.with(Problems.summarize(places));
        }
        if (status.hasReason(TaskStatus.Reason.VOLUME_IN_USE)) {
            return ServiceText.OTHER_WRITER.with();
        }
        return StoredSentences.recover(status.err().isEmpty() ? status.message() : status.err());
    }

    /// Explains why a task is not running yet, as part of a problem's message.
    private Reason describeWait(Task task, List<Volume> volumes) {
        if (!task.isAssigned()) {
            return ServiceText.TASK_NOT_PLACED.with(describeUnscheduled(task.status(), volumes));
        }
        String message = task.status().message();
        if (task.status().hasProcess()
                && !message.isEmpty()
                && !message.equals(task.status().state().word())) {
            return ServiceText.TASK_NOT_READY.with(
                    nodeOf(task).map(Node::hostname).orElse(""), message);
        }
        ReasonKind kind = task.status().state() == TaskState.STARTING
                ? ServiceText.TASK_AWAITS_READINESS
                : ServiceText.TASK_AWAITS_PREPARATION;
        return kind.with(nodeOf(task).map(Node::hostname).orElse(""));
    }

    /// Reports a service whose update or rollback is paused.
    private Optional<Problem> findPausedUpdate(Service service) {
        return service.updateStatus()
                .filter(ServiceProblems::isPaused)
                .flatMap(status -> serviceProblem(
                        service,
                        service.meta().updatedAt(),
                        StoredSentences.recover(status.message()),
                        ServiceText.UPDATE_OR_ROLL_BACK.with(service.spec().name())))
                .map(problem -> service.previousSpec().isPresent()
                        ? problem.withActions(RemedyAction.ROLL_BACK_SERVICE)
                        : problem);
    }

    /// Reports an autoscaled service whose load needs more than the maximum number of replicas.
    private Optional<Problem> findOverload(Service service) {
        return service.scaling()
                .flatMap(Scaling::overload)
                .flatMap(need -> serviceProblem(
                        service,
                        need.at(),
                        ServiceText.STAYS_AT_MAXIMUM.with(service.spec().replicas(), need.reason()),
                        ServiceText.RAISE_MAXIMUM.with(
                                Label.SCALE_MAX.key(),
                                need.count(),
                                service.spec().name())));
    }

    /// Reports a global service or job that has no task, because no node is eligible.
    private Optional<Problem> findGlobalServiceWithoutNode(Service service) {
        boolean isEmpty = switch (service.spec().mode()) {
            case ServiceSpec.Mode.Global _ -> view.countOf(service.id()).live() == 0;
            case ServiceSpec.Mode.GlobalJob _ -> view.tasksOf(service.id()).isEmpty();
            case ServiceSpec.Mode.Replicated _, ServiceSpec.Mode.ReplicatedJob _ -> false;
        };
        if (!isEmpty || view.nodes().all().stream().anyMatch(node -> isEligibleNode(service, node))) {
            return Optional.empty();
        }
        return problemWithWhyHint(
                        service,
                        service.meta().updatedAt(),
                        ServiceText.GLOBAL_WITHOUT_NODE.with(),
                        ServiceText.WHY_FOR_NODES)
                .map(problem -> problem.withRootCause(unexpectedlyDownNodes.stream()
                        .filter(node -> matchesPlacement(service, node))
                        .findFirst()));
    }

    /// Reports a task on a node that is still running after the time allowed for stopping, including tasks of
    /// removed services.
    private Optional<Problem> findOverdueStop(Node node) {
        return view.tasksOn(node.id()).stream()
                .filter(task -> !task.isDesired() && task.status().state() == TaskState.RUNNING && !node.isDown())
                .filter(task -> {
                    Duration allowed =
                            STOP_MARGIN.plus(view.revisionOf(task).spec().grace());
                    // A node that has just returned learns only now what it should stop.
                    return observation.hasLasted(task.meta().updatedAt(), allowed)
                            && (node.isImpaired()
                                    || observation.hasLasted(node.meta().updatedAt(), allowed));
                })
                .findFirst()
                .map(task -> Problem.reportedBy(
                                Problem.Subject.of(node),
                                Finding.warning(
                                                Kind.SERVICES,
                                                ServiceText.TASK_STILL_RUNS.with(
                                                        task.id(),
                                                        view.services()
                                                                .find(task.serviceId())
                                                                .map(service -> Reason.plain(service.spec()
                                                                        .name()))
                                                                .orElse(ServiceText.REMOVED_SERVICE.with())),
                                                ServiceText.RUN_DOCTOR_ON.with(node.hostname()))
                                        .withSince(observation.toWallClock(
                                                task.meta().updatedAt())))
                        .withRootCause(faultyNodeOf(task)));
    }

    /// Returns whether a node accepts tasks, and matches a service's constraints and platforms.
    private static boolean isEligibleNode(Service service, Node node) {
        return Filters.acceptsTasks(node) && matchesPlacement(service, node);
    }

    /// Returns whether a node matches a service's constraints and platforms, regardless of availability.
    private static boolean matchesPlacement(Service service, Node node) {
        TaskSpec spec = service.spec().taskTemplate();
        return Constraint.allMatch(Constraint.of(spec), node) && Filters.supportsPlatform(spec, node);
    }

    /// Returns whether a node's total CPU and memory cover the reservations of one task of the service.
    private static boolean isLargeEnough(Service service, Node node) {
        TaskSpec.Resources has =
                node.description().map(Node.Description::resources).orElse(TaskSpec.Resources.NONE);
        return service.spec().taskTemplate().resources().flatMap(TaskSpec.ResourceRequirements::reservations).stream()
                .allMatch(need -> need.memoryBytes() <= has.memoryBytes() && need.nanoCpus() <= has.nanoCpus());
    }

    /// Returns a task's node; empty if the task is unscheduled or the node was removed.
    private Optional<Node> nodeOf(Task task) {
        return task.nodeId().flatMap(view.nodes()::find);
    }

    /// Returns a task's node if the node is unexpectedly down or impaired, and so may be the root cause.
    private Optional<Node> faultyNodeOf(Task task) {
        return nodeOf(task).filter(node -> NodeProblems.isUnexpectedlyDown(node) || node.isImpaired());
    }

    /// Builds a service's problem whose remedy is a hint at `panal service why`.
    private Optional<Problem> problemWithWhyHint(Service service, Instant stamp, Reason cause, ReasonKind hint) {
        return serviceProblem(service, stamp, cause, hint.with(service.spec().name()))
                .map(Problem::withTaskReferral);
    }

    /// Builds a service's problem: a warning if a task still runs steadily, and otherwise critical.
    private Optional<Problem> serviceProblem(
            Service service, Instant stamp, Reason cause, Reason remedy, RemedyAction... actions) {
        String name = service.spec().name();
        Severity severity = Outages.hasSteadyTask(service, observation) ? Severity.WARNING : Severity.CRITICAL;
        return Optional.of(Problem.of(
                        Problem.Subject.of(service),
                        new Finding(
                                Kind.SERVICES,
                                "",
                                severity,
                                observation.toWallClock(stamp),
                                CommonText.OF_SERVICE.with(name, cause),
                                remedy))
                .withActions(actions));
    }
}
