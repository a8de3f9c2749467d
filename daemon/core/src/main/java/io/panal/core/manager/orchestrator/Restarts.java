package io.panal.core.manager.orchestrator;

import io.panal.api.model.Id;
import io.panal.api.model.Meta;
import io.panal.api.model.Node;
import io.panal.api.model.Revision;
import io.panal.api.model.Service;
import io.panal.api.model.Task;
import io.panal.api.model.TaskSpec.RestartPolicy;
import io.panal.api.model.TaskSpec.RestartPolicy.Condition;
import io.panal.api.model.TaskState;
import io.panal.api.model.TaskStatus;
import io.panal.core.decision.Decision;
import io.panal.core.decision.ReplacementReason;
import io.panal.core.manager.scheduler.DisruptionBudget;
import io.panal.core.manager.turn.Plan;
import io.panal.core.manager.turn.Turn;
import io.panal.core.store.View;
import io.panal.core.volume.VolumeClaims;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/// Applies the restart policy: decides whether and when to replace a task that has ended or lost the node.
///
/// Restart attempts are counted from the tasks in the slot, so that a new leader continues the count.
final class Restarts {
    /// The delay before a restart, unless the restart policy sets a delay.
    private static final Duration DEFAULT_DELAY = Duration.ofSeconds(5);

    /// The initial restart delay of a crash loop. The delay doubles up to [#LONGEST_BACKOFF], as for Docker's
    /// containers.
    private static final Duration FIRST_BACKOFF = Duration.ofMillis(100);

    /// Caps the exponential restart delay of a crash loop.
    private static final Duration LONGEST_BACKOFF = Duration.ofMinutes(1);
    /// Limits the restart backoff of a quorum-based service such as etcd to 6.4 seconds, by capping the crash
    /// count. The delay must stay short: a replica may fail only because peers are down, and returning peers need
    /// that replica.
    private static final int MEMBER_CRASHES_MAX = 7;
    /// Bounds the cost of synchronizing the restart times of a quorum-based service such as etcd, by limiting the
    /// tasks scanned at each failure. The limit is large enough for all members and past tasks.
    private static final int MEMBER_TASKS_MAX = 256;

    /// The snapshot of the cluster state on which restart decisions are based.
    private final View view;
    /// The current turn, which supplies the time and records decisions.
    private final Turn turn;
    /// Decides whether a task may stay on the assigned node.
    private final Placement placement;

    Restarts(View view, Turn turn) {
        this.view = view;
        this.turn = turn;
        this.placement = new Placement(view);
    }

    /// Stops a slot's tasks that have ended or must leave the node, and creates a replacement if the restart
    /// policy allows a restart.
    void replaceEndedTasks(Service service, Slot slot, DisruptionBudget budget, Plan.Builder plan) {
        List<Task> toStop = new ArrayList<>();
        for (Task task : slot.desired()) {
            if (!isCompletedJobTask(service, task)
                    && !awaitsSuccessor(service, slot, task, plan)
                    && (mustLeave(task, budget, plan) || isDueForReplacement(task, plan))) {
                toStop.add(task);
            }
        }
        if (toStop.isEmpty() || !plan.hasRoom()) {
            return;
        }
        toStop.forEach(task -> plan.put(task.withDesiredState(TaskState.SHUTDOWN)));
        List<Task> remaining =
                slot.desired().stream().filter(task -> !toStop.contains(task)).toList();
        Task last = toStop.getLast();
        if (remaining.isEmpty() || leavesOnlyOldTasks(service, last, remaining)) {
            replace(service, slot, last, plan);
        }
    }

    /// Returns whether a task of a start-first service stays on a node that it must leave, and plans its
    /// successor. The wait ends when the successor is ready, has ended, or finds no node.
    private boolean awaitsSuccessor(Service service, Slot slot, Task task, Plan.Builder plan) {
        if (!Successors.startsFirst(task, service, view)
                || !placement.isMisplaced(task)
                || placement.isLost(task)
                || !allowsRestart(task)
                || !task.equals(slot.desired().getFirst())) {
            return false;
        }
        if (slot.desired().size() > 1) {
            Task successor = slot.desired().getLast();
            boolean isStarting = successor.status().state().compareTo(TaskState.RUNNING) < 0
                    && !successor.status().hasReason(TaskStatus.Reason.NO_SUITABLE_NODE)
                    && turn.adjustForClockJumps(successor.meta().createdAt())
                            .plus(Successors.START_TIMEOUT)
                            .isAfter(turn.now());
            if (!isStarting) {
                return false;
            }
        } else if (plan.hasRoom()) {
            plan.put(createSuccessor(service, slot, task).withDesiredState(TaskState.RUNNING));
            turn.decide(explainReplacement(service, task));
        }
        plan.recheckAt(DisruptionBudget.retryAt(turn));
        return true;
    }

    /// Creates the task that follows another in its slot, with the desired state `READY`.
    private Task createSuccessor(Service service, Slot slot, Task lost) {
        return Successors.keepsRevision(lost, service, view)
                ? Tasks.replacementWithSameRevision(lost, turn)
                : Tasks.inSlot(turn, service, slot.key(), TaskState.READY);
    }

    /// Returns whether to evict a task now from a node on which the task may no longer run. The eviction waits
    /// while too many replicas are unavailable. A task whose volume moves away never waits, because the move has
    /// already checked that limit.
    private boolean mustLeave(Task task, DisruptionBudget budget, Plan.Builder plan) {
        if (!placement.isMisplaced(task)) {
            return false;
        }
        boolean yields = budget.protects(task) && isSiblingMoving(task);
        boolean mayGo = (!yields && budget.tryDisrupt(task)) || placement.mustFollowVolume(task);
        if (!mayGo) {
            plan.recheckAt(DisruptionBudget.retryAt(turn));
        }
        return mayGo;
    }

    /// Returns true if another replica of the service is about to move off the task's node, together with a
    /// volume.
    ///
    /// The moving replica gets priority for the disruption budget, because that replica becomes available again
    /// after the move. A replica that stops and waits for the node would keep using up the budget.
    private boolean isSiblingMoving(Task task) {
        return view.mounts()
                .namesOf(task.serviceId())
                .flatMap(name -> view.volumeNamed(name).stream())
                .anyMatch(volume -> volume.transfer().isPresent()
                        && !volume.isHeld()
                        && volume.owner().equals(task.nodeId()));
    }

    /// Returns true if the task belongs to a job and has succeeded.
    private static boolean isCompletedJobTask(Service service, Task task) {
        return Jobs.isJob(service) && task.status().state() == TaskState.COMPLETE;
    }

    /// Returns true if the task has ended and the task's own restart delay has elapsed; schedules a recheck during
    /// the delay.
    ///
    /// Without this wait, a task that fails during preparation would be replaced in a tight loop.
    private boolean isDueForReplacement(Task task, Plan.Builder plan) {
        Instant start = earliestStart(task);
        if (task.isEnded() && start.isAfter(turn.now())) {
            plan.recheckAt(start);
            return false;
        }
        return task.isEnded();
    }

    /// Returns when a task's restart delay ends, corrected for clock jumps.
    private Instant earliestStart(Task task) {
        Instant made = task.meta().createdAt();
        Duration delay = Duration.between(made, task.pace().startAfter().orElse(made));
        return turn.adjustForClockJumps(made).plus(delay);
    }

    /// Returns true if the lost task was the new task of a start-first update, so that only old tasks remain in
    /// the slot.
    private static boolean leavesOnlyOldTasks(Service service, Task lost, List<Task> remaining) {
        Id<Revision> current = service.revision();
        return lost.origin().revision().equals(current)
                && remaining.stream().noneMatch(task -> task.origin().revision().equals(current));
    }

    /// Plans a replacement for an ended or evicted task, with the restart delay and backoff. Does nothing if the
    /// restart policy forbids a restart.
    private void replace(Service service, Slot slot, Task lost, Plan.Builder plan) {
        boolean isGlobalSlotUnusable = slot.key().isGlobal() && placement.isMisplaced(lost);
        // A task that stops for its volume has not ended by itself, so the restart policy does not apply.
        boolean followsVolume = !lost.isEnded() && placement.mustFollowVolume(lost);
        if (isGlobalSlotUnusable || !(followsVolume || allowsRestart(lost))) {
            return;
        }
        // Failures on the node that a volume leaves say nothing about its next one.
        boolean resetsBackoff = placement.mustFollowVolume(lost) && !isPeriodic(lost);
        Task replacement = createSuccessor(service, slot, lost);
        boolean isSameRevision =
                replacement.origin().revision().equals(lost.origin().revision());
        int crashes = resetsBackoff || !isSameRevision ? 0 : countConsecutiveCrashes(lost);
        // The delay applies only after a failure. A task that lost its node has not failed.
        Instant start = hasExitedByItself(lost) && !resetsBackoff
                ? turn.now().plus(restartDelay(policyOf(lost), isPeriodic(lost) ? 0 : crashes))
                : turn.now();
        if (lost.status().state() == TaskState.FAILED && !resetsBackoff && mayNeedQuorum(service)) {
            start = alignStartWithPeers(
                    service, turn.now().plus(restartDelay(policyOf(lost), Math.min(crashes, MEMBER_CRASHES_MAX))));
        }
        plan.put(replacement
                .withStartAfter(start)
                .withRestartHistory(isSameRevision ? restartTimes(lost) : List.of(), crashes));
        plan.recheckAt(start);
        turn.decide(explainReplacement(service, lost));
    }

    /// Returns the record that explains to users why the leader replaces a task, with the task's error or node.
    private Decision explainReplacement(Service service, Task lost) {
        Optional<Node> node = lost.nodeId().flatMap(view.nodes()::find);
        ReplacementReason reason = findReason(lost, node);
        return reason.isExit()
                ? new Decision.Replacement(service, 1, reason, "", lost.status().err())
                : new Decision.Replacement(
                        service, 1, reason, node.map(Node::hostname).orElse(""), "");
    }

    /// Classifies why a task is replaced, such as a failure, a down node or a drain.
    private ReplacementReason findReason(Task lost, Optional<Node> node) {
        if (hasExitedByItself(lost)) {
            return switch (lost.status().state()) {
                case COMPLETE -> ReplacementReason.COMPLETED;
                case REJECTED -> ReplacementReason.REJECTED;
                case TaskState _ -> ReplacementReason.FAILED;
            };
        }
        if (node.isEmpty()) {
            return ReplacementReason.NODE_REMOVED;
        }
        if (node.get().isDown()) {
            return ReplacementReason.NODE_DOWN;
        }
        if (node.get().spec().availability() == Node.Availability.DRAIN) {
            return ReplacementReason.DRAIN;
        }
        if (lost.isEnded()) {
            return ReplacementReason.STOPPED;
        }
        return placement.mustFollowVolume(lost) ? ReplacementReason.VOLUME : ReplacementReason.UNSUITABLE_NODE;
    }

    /// Returns true if the service looks like a quorum-based cluster: the service has a disruption budget, or
    /// per-slot host names and a health check.
    private static boolean mayNeedQuorum(Service service) {
        return service.spec().maxUnavailable().isPresent()
                || service.spec().taskTemplate().containerSpec().stream()
                        .anyMatch(container -> container.hasSlotHostname()
                                && container.healthcheck().isPresent());
    }

    /// Returns a restart time that coincides with the service's next waiting task, but is not after `latest`.
    /// Cluster members that fail when alone could otherwise restart alternately forever.
    private Instant alignStartWithPeers(Service service, Instant latest) {
        return view.tasksOf(service.id()).stream()
                .limit(MEMBER_TASKS_MAX)
                .filter(task -> task.desiredState() == TaskState.READY && task.isAssigned() && !task.isEnded())
                .map(this::earliestStart)
                .filter(start -> start.isAfter(turn.now()) && start.isBefore(latest))
                .min(Comparator.naturalOrder())
                .orElse(latest);
    }

    /// Returns the length of the slot's crash loop, including the lost task. A stable run resets it to 0.
    private int countConsecutiveCrashes(Task lost) {
        Instant end = lost.isEnded() ? turn.adjustForClockJumps(lost.status().timestamp()) : turn.now();
        boolean wasStable = lost.pace()
                .runningSince()
                .filter(begin -> !turn.adjustForClockJumps(begin)
                        .plus(Task.Timing.STABLE_RUN)
                        .isAfter(end))
                .isPresent();
        if (wasStable) {
            return 0;
        }
        return lost.pace().crashes() + (hasExitedByItself(lost) && !awaitsStandby(lost) ? 1 : 0);
    }

    /// Returns true if a task has succeeded and has a restart delay of at least a second. Users repeat commands
    /// this way and rely on the period, so no backoff applies.
    private boolean isPeriodic(Task ended) {
        return ended.status().state() == TaskState.COMPLETE
                && policyOf(ended).delay().orElse(DEFAULT_DELAY).toSeconds() >= 1;
    }

    /// Returns the longer of the policy's delay and the exponential backoff. A policy that counts attempts in a
    /// window gets no backoff, because slower attempts would never reach the limit.
    private static Duration restartDelay(RestartPolicy policy, int crashes) {
        Duration least = policy.delay().orElse(DEFAULT_DELAY);
        boolean hasWindow = policy.maxAttempts().orElse(0L) > 0
                && policy.window().filter(Duration::isPositive).isPresent();
        if (crashes < 2 || hasWindow) {
            return least;
        }
        Duration doubled = FIRST_BACKOFF.multipliedBy(1L << Math.min(crashes - 1, Integer.SIZE));
        return Collections.max(List.of(least, Collections.min(List.of(doubled, LONGEST_BACKOFF))));
    }

    /// Returns true if the task has ended on its own, even successfully, rather than by losing the node or
    /// shutting down with the host.
    private static boolean hasExitedByItself(Task task) {
        return task.isEnded()
                && task.status().state() != TaskState.ORPHANED
                && task.status().state() != TaskState.SHUTDOWN;
    }

    /// Returns true if a task has failed on an unwritable disk, and the task's volume has a standby replica on
    /// another node. Such a failure neither uses up a restart attempt nor lengthens the backoff, because the
    /// service is not at fault.
    private boolean awaitsStandby(Task lost) {
        boolean hasFaultyDataRoot = lost.nodeId()
                .flatMap(view.nodes()::find)
                .flatMap(Node::diskFault)
                .isPresent();
        return VolumeClaims.of(lost, view).stream()
                .anyMatch(volume -> volume.transfers().standbys().isPresent()
                        && (hasFaultyDataRoot || volume.condition().diskFault().isPresent()));
    }

    /// Returns the restart policy of the spec from which the task was created.
    private RestartPolicy policyOf(Task task) {
        return view.revisionOf(task).spec().restart();
    }

    /// Returns the times of recent restarts that the replacement task inherits, for enforcing the maximum number
    /// of attempts.
    private List<Instant> restartTimes(Task lost) {
        long counted = policyOf(lost).maxAttempts().orElse(0L);
        if (counted <= 0) {
            return List.of();
        }
        List<Instant> times = new ArrayList<>(lost.pace().restarts());
        if (hasExitedByItself(lost) && !awaitsStandby(lost)) {
            times.add(turn.now());
        }
        int kept = (int) Math.min(counted, turn.limits().restartsRemembered());
        return times.subList(Math.max(0, times.size() - kept), times.size());
    }

    /// Returns true if the restart policy's condition and attempt limit allow replacing an ended task.
    boolean allowsRestart(Task lost) {
        if (runsOnce(lost)) {
            return lost.status().state() == TaskState.REJECTED || !lost.isAssigned();
        }
        RestartPolicy policy = policyOf(lost);
        boolean desired = switch (policy.condition().orElse(Condition.ANY)) {
            case ANY -> true;
            case ON_FAILURE -> lost.status().state() != TaskState.COMPLETE;
            case NONE -> false;
        };
        long most = policy.maxAttempts().orElse(0L);
        if (!desired || most <= 0 || !hasExitedByItself(lost) || awaitsStandby(lost)) {
            return desired;
        }
        Duration window = policy.window().orElse(Duration.ZERO);
        Instant since = window.isZero() ? Instant.EPOCH : turn.now().minus(window);
        long attempts = lost.pace().restarts().stream()
                .filter(time -> !turn.adjustForClockJumps(time).isBefore(since))
                .count();
        return attempts < Math.min(most, turn.limits().restartsRemembered());
    }

    /// Returns whether a task is a run of a scheduled job that asks for no further attempts.
    private boolean runsOnce(Task task) {
        boolean hasPolicy = view.revisionOf(task).spec().restartPolicy().stream()
                .anyMatch(policy -> policy.condition().isPresent()
                        || policy.delay().isPresent()
                        || policy.maxAttempts().orElse(0L) > 0);
        return !hasPolicy
                && view.services()
                        .find(task.serviceId())
                        .flatMap(service -> service.spec().extensions().schedule())
                        .isPresent();
    }

    /// Changes the desired state of a slot's replacement tasks from `ready` to `running`, once the restart delay
    /// has elapsed and the predecessors have ended or timed out.
    void promote(Service service, Slot slot, Plan.Builder plan) {
        for (Task task : slot.tasks()) {
            if (task.desiredState() != TaskState.READY) {
                continue;
            }
            Instant start = hasVolumeMovedSince(task) ? turn.now() : earliestStart(task);
            Optional<Duration> grace = predecessorStopGrace(slot, task);
            Instant timeout = turn.adjustForClockJumps(task.meta().createdAt())
                    .plus(turn.limits().oldTaskWait())
                    .plus(grace.orElse(Duration.ZERO));
            if (start.isAfter(turn.now())) {
                plan.recheckAt(start);
            } else if (grace.isPresent() && timeout.isAfter(turn.now())) {
                plan.recheckAt(timeout);
            } else if (plan.hasRoom()) {
                plan.put(task.withDesiredState(Jobs.desiredTaskState(service)));
            }
        }
    }

    /// Returns true if a volume of the task has moved to another node since the task's creation, which ends the
    /// restart backoff.
    private boolean hasVolumeMovedSince(Task task) {
        return !task.meta().equals(Meta.UNSTAMPED)
                && VolumeClaims.of(task, view).stream()
                        .flatMap(volume -> volume.transfers().last().stream())
                        .anyMatch(last ->
                                last.isGood() && last.at().isAfter(task.meta().createdAt()));
    }

    /// Returns how long a replacement task must wait for the replica's previous tasks to stop; empty if no task is
    /// stopping. The wait prevents two tasks from writing to the same volume.
    private Optional<Duration> predecessorStopGrace(Slot slot, Task successor) {
        return slot.tasks().stream()
                .filter(task -> !task.id().equals(successor.id())
                        && !task.isDesired()
                        && !task.isEnded()
                        && task.isAssigned()
                        && !placement.isLost(task))
                .map(task -> view.revisionOf(task).spec().grace())
                .max(Comparator.naturalOrder());
    }
}
