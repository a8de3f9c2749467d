package io.panal.core.manager.orchestrator;

import io.panal.api.model.Node;
import io.panal.api.model.Service;
import io.panal.api.model.Service.UpdateState;
import io.panal.api.model.Service.UpdateStatus;
import io.panal.api.model.ServiceSpec;
import io.panal.api.model.ServiceSpec.Order;
import io.panal.api.model.ServiceSpec.UpdateConfig;
import io.panal.api.model.Task;
import io.panal.api.model.TaskState;
import io.panal.api.model.TaskStatus;
import io.panal.api.model.VolumeUse;
import io.panal.api.reason.ControlText;
import io.panal.api.reason.ServiceCheckText;
import io.panal.api.reason.UpdateText;
import io.panal.core.decision.Decision;
import io.panal.core.manager.scheduler.DisruptionBudget;
import io.panal.core.manager.scheduler.PredecessorPlacement;
import io.panal.core.manager.turn.Plan;
import io.panal.core.manager.turn.Turn;
import io.panal.core.store.View;
import io.panal.core.traffic.ErrorGate;
import io.panal.core.volume.AnonymousVolumes;
import io.panal.core.volume.VolumeClaims;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/// Performs rolling updates and rollbacks: replaces a service's outdated tasks, a few slots at a time.
///
/// The tasks created since the start of the update show which slots were attempted, so a new leader can continue
/// the update.
final class Updater {
    /// The interval at which a blocked update rechecks the service's dependencies.
    private static final Duration POLL_INTERVAL = Duration.ofSeconds(1);

    /// The time for which a new task may wait for a node, in which other services may release theirs.
    private static final Duration PLACEMENT_TIMEOUT = Duration.ofSeconds(30);

    /// The service whose tasks are being replaced.
    private final Service service;
    /// The snapshot of the cluster state at the start of this update step.
    private final View view;
    /// The current turn, which supplies the time and records decisions.
    private final Turn turn;
    /// Decides which tasks must be replaced.
    private final OutdatedTasks outdated;
    /// Collects the state changes of this update step.
    private final Plan.Builder plan;
    /// Limits how many replicas may be unavailable at once.
    private final DisruptionBudget budget;

    /// The cached update progress of the slots that this update step does not read again.
    private Rollout cachedSlots = new Rollout();

    /// The progress of a rolling update in one slot.
    ///
    /// @param dirty whether the slot still needs the update
    /// @param served whether a task of the old spec was running in the slot; if so, a new task that waits for a
    ///     node counts against the parallelism
    /// @param attempt the first task that the update created in the slot; empty before that
    record SlotProgress(Slot slot, boolean dirty, boolean served, Optional<Task> attempt) {
        /// Returns true if the slot has desired tasks, and none is assigned to a node yet.
        boolean isUnscheduled() {
            return !slot.desired().isEmpty() && slot.desired().stream().noneMatch(Task::isAssigned);
        }
    }

    private Updater(Service service, Turn turn) {
        this(service, turn, new OutdatedTasks(turn.view(), service), turn.newPlan());
    }

    /// Creates an updater that uses the caller's plan and definition of outdated tasks, so that the [Rebalancer]
    /// can move tasks by the same rules.
    Updater(Service service, Turn turn, OutdatedTasks outdated, Plan.Builder plan) {
        this.service = service;
        this.view = turn.view();
        this.turn = turn;
        this.plan = plan;
        this.outdated = outdated;
        this.budget = DisruptionBudget.of(service, turn);
    }

    /// Plans the next step of a service's rolling update, and starts an update if a slot is outdated.
    ///
    /// @param cachedSlots the state of the slots that are not in `slots`; a running update adds the examined slots
    ///     to this cache
    static Plan reconcile(Service service, Collection<Slot> slots, Rollout cachedSlots, Turn turn) {
        Updater updater = new Updater(service, turn);
        updater.cachedSlots = cachedSlots;
        return updater.planStep(slots);
    }

    /// Returns how many outdated replica slots to load for one step of a rolling update. The result is one more
    /// than the update parallelism and the Raft batch size allow the step to replace.
    static long pendingSlotsToRead(Service service, Turn turn) {
        long atOnce =
                effectiveConfig(service, updateState(service), turn.view()).parallelism();
        int most = turn.limits().batchChanges();
        return 1 + (atOnce <= 0 ? most : Math.min(atOnce, most));
    }

    /// Returns true if an update or rollback is in progress, and not paused.
    static boolean isUnderWay(Service service) {
        return switch (updateState(service)) {
            case UPDATING, ROLLBACK_STARTED -> true;
            case PAUSED, ROLLBACK_PAUSED, COMPLETED, ROLLBACK_COMPLETED -> false;
        };
    }

    /// Returns true if the old task may have to stop before the new task starts. Split-brain protection, an
    /// exclusive volume or a host port can override the order `start-first`.
    static boolean mayStopFirst(Task old, Service service, View view) {
        return effectiveConfig(service, updateState(service), view).order() != Order.START_FIRST
                || service.spec().isFenced()
                || old.fence().isPresent()
                || mayNeedOldPlace(service)
                || AnonymousVolumes.hasData(old, view)
                || VolumeClaims.pinningUses(old, view).stream().anyMatch(VolumeUse::isExclusive);
    }

    /// Returns whether a new task may fit only on the node of the old one, and only when that has stopped.
    private static boolean mayNeedOldPlace(Service service) {
        return !service.spec().hostPorts().isEmpty()
                || service.spec().taskTemplate().placement().stream().anyMatch(place -> place.maxReplicas() > 0);
    }

    /// Returns true if a new update must start: no update is running or paused, and at least one of the slots is
    /// outdated.
    static boolean isDue(Service service, Collection<Slot> slots, Turn turn) {
        return switch (updateState(service)) {
            case UPDATING, ROLLBACK_STARTED, PAUSED, ROLLBACK_PAUSED -> false;
            case COMPLETED, ROLLBACK_COMPLETED -> {
                Updater updater = new Updater(service, turn);
                yield slots.stream().anyMatch(updater::needsUpdate);
            }
        };
    }

    /// Stops the old tasks that start-first replacements have superseded, then starts or advances the rolling
    /// update. Returns the planned changes.
    private Plan planStep(Collection<Slot> slots) {
        for (Slot slot : slots) {
            if (slot.desired().size() > 1) {
                stopOldTaskIfReplaced(slot);
                stopOldTaskIfBlocking(slot);
                stopTwin(slot);
            }
        }
        switch (updateState(service)) {
            case PAUSED, ROLLBACK_PAUSED -> {}
            case UPDATING, ROLLBACK_STARTED -> advance(slots, requireUpdateStatus());
            case COMPLETED, ROLLBACK_COMPLETED -> {
                if (slots.stream().anyMatch(this::needsUpdate)) {
                    beginUpdate(slots);
                }
            }
        }
        return plan.build();
    }

    /// Returns the state of the service's last update; `COMPLETED` if the service was never updated.
    private static UpdateState updateState(Service service) {
        return service.updateStatus().map(UpdateStatus::state).orElse(UpdateState.COMPLETED);
    }

    /// Sets the service's update state to `UPDATING`, and plans the first task replacements.
    private void beginUpdate(Collection<Slot> slots) {
        UpdateStatus status = new UpdateStatus(
                UpdateState.UPDATING, Optional.of(turn.now()), Optional.empty(), UpdateText.UPDATING.format());
        plan.put(service.withUpdateStatus(status));
        advance(slots, status);
    }

    /// Returns the status of the service's update.
    ///
    /// @throws IllegalStateException if the service has no update
    private UpdateStatus requireUpdateStatus() {
        return service.updateStatus().orElseThrow(() -> new IllegalStateException("no update of " + service.id()));
    }

    /// Returns the rollback config during a rollback, and otherwise the update config. Extends an update's monitor
    /// period to the minimum that the error rate check ([ErrorGate]) needs.
    private static UpdateConfig effectiveConfig(Service service, UpdateState state, View view) {
        ServiceSpec spec = service.spec();
        boolean isRollback = state == UpdateState.ROLLBACK_STARTED;
        UpdateConfig configured =
                (isRollback ? spec.rollbackConfig() : spec.updateConfig()).orElse(ServiceSpec.DEFAULT_UPDATE);
        return isRollback ? configured : ErrorGate.withMinimumMonitorTime(configured, service, view);
    }

    /// Stops a slot's old task once the new task is ready, in a start-first update.
    private void stopOldTaskIfReplaced(Slot slot) {
        List<Task> desired = slot.desired();
        boolean isServed = desired.stream().anyMatch(task -> task.status().isReady() && !outdated.isOutdated(task));
        if (!isServed || !plan.hasRoom()) {
            return;
        }
        desired.stream()
                .filter(outdated::isOutdated)
                .forEach(task -> plan.put(task.withDesiredState(TaskState.SHUTDOWN)));
    }

    /// Stops one of two equal tasks in a slot, as they remain when a drain ends before the successor is ready.
    private void stopTwin(Slot slot) {
        Task first = slot.desired().getFirst();
        Task last = slot.desired().getLast();
        boolean areTwins = first.origin().equals(last.origin())
                && outdated.isOutdated(first) == outdated.isOutdated(last)
                && service.rebalanceUnderWay().isEmpty()
                && !new Placement(view).isMisplaced(first);
        if (areTwins && (first.status().isReady() || last.status().isReady()) && plan.hasRoom()) {
            plan.put((first.status().isReady() ? last : first).withDesiredState(TaskState.SHUTDOWN));
        }
    }

    /// Stops a slot's old task despite the order start-first, if both tasks cannot coexist. An example is a new
    /// task that fits only on the same node, and needs the same host port.
    private void stopOldTaskIfBlocking(Slot slot) {
        // The service was scaled down during a start-first update.
        if (slot.desired().stream().allMatch(this::requiresStopFirst) && plan.hasRoom()) {
            slot.desired().stream().filter(outdated::isOutdated).forEach(this::stopWithinBudget);
        }
        // The node has found data in an anonymous volume before the leader knew of it.
        if (slot.desired().stream().anyMatch(task -> awaitsVolumeOf(slot, task)) && plan.hasRoom()) {
            slot.desired().stream().filter(outdated::isOutdated).forEach(this::stopWithinBudget);
            return;
        }
        Optional<Task> refused = slot.desired().stream()
                .filter(task -> !outdated.isOutdated(task)
                        && task.status().state() == TaskState.PENDING
                        && !task.status().err().isEmpty()
                        && !Dependencies.isWaitingForDependency(task))
                .findFirst();
        if (refused.isPresent() && plan.hasRoom()) {
            // An order that nobody has asked for must not fail an update for which stop-first has room.
            boolean isOptional = UpdateOrders.startsFirstByDefault(service, view);
            slot.desired().stream()
                    .filter(outdated::isOutdated)
                    .filter(old -> isOptional
                            ? PredecessorPlacement.fitsAfter(old, refused.get(), view)
                            : PredecessorPlacement.needsPlaceOf(old, refused.get(), view))
                    .forEach(this::stopWithinBudget);
        }
    }

    /// Returns whether a new task cannot start, because it has taken over an anonymous volume of the slot's old
    /// task.
    private boolean awaitsVolumeOf(Slot slot, Task task) {
        return !outdated.isOutdated(task)
                && slot.desired().stream()
                        .filter(outdated::isOutdated)
                        .flatMap(old -> old.status().anonymousVolumes().stream())
                        .anyMatch(volume -> task.status().hasAnonymousVolume(volume.name()));
    }

    /// Plans stopping a task if the limit of unavailable replicas allows the stop; otherwise schedules a retry.
    private void stopWithinBudget(Task old) {
        if (budget.tryDisrupt(old)) {
            plan.put(old.withDesiredState(TaskState.SHUTDOWN));
        } else {
            plan.recheckAt(DisruptionBudget.retryAt(turn));
        }
    }

    /// Returns whether a slot is exempt from the update's parallelism limit because the slot has no ready task.
    /// Applies only to services with a disruption budget, whose other replicas may need this replica to become
    /// ready.
    private boolean isMissingMember(SlotProgress progress) {
        return service.spec().maxUnavailable().isPresent()
                && progress.slot().desired().stream().noneMatch(budget::protects);
    }

    /// Returns true if the task must stop before the replacement starts: the service has split-brain protection (a
    /// fence), or the task has a single-writer volume. A node-pinned volume has one writer unless a label allows
    /// more.
    private boolean requiresStopFirst(Task task) {
        return service.spec().isFenced()
                || task.fence().isPresent()
                || VolumeClaims.pinningUses(task, view).stream()
                        .anyMatch(use -> use.isExclusive()
                                && view.volumeNamed(use.name()).isPresent());
    }

    /// Returns whether a rolling update must still replace this replica: the task is outdated, and no replacement
    /// is running. If no task should run in the slot, checks the last task.
    private boolean needsUpdate(Slot slot) {
        List<Task> desired = slot.desired();
        if (desired.size() < 2) {
            return outdated.isOutdated(desired.isEmpty() ? slot.newest() : desired.getFirst());
        }
        return desired.stream().anyMatch(outdated::isOutdated)
                && desired.stream()
                        .noneMatch(task ->
                                !outdated.isOutdated(task) && task.status().state() == TaskState.RUNNING);
    }

    /// Derives from a slot's tasks how far the update that started at `since` has progressed in the slot.
    SlotProgress progressOf(Slot slot, Instant since) {
        Optional<Task> attempt = Optional.empty();
        // A service that was woken for this update has no old tasks.
        boolean isBehind = service.scaling()
                .filter(scaling ->
                        scaling.steps().stream().anyMatch(step -> step.at().equals(since)))
                .isPresent();
        boolean isServed = false;
        for (Task task : slot.tasks()) {
            if (task.status().isFailedPull() && !isPullStillFailing(slot, task)) {
                isBehind = true;
            } else if (outdated.isOutdated(task)) {
                isBehind = true;
                isServed = task.isAssigned() && task.pace().runningSince().isPresent();
            } else if (isBehind && !task.meta().createdAt().isBefore(since)) {
                attempt = Optional.of(task);
                if (!isLostToItsNode(task)) {
                    break;
                }
            }
        }
        return new SlotProgress(slot, needsUpdate(slot), isServed, attempt);
    }

    /// Returns whether a task has ended through its node's trouble, so that the slot's next task is the attempt.
    private boolean isLostToItsNode(Task task) {
        return switch (task.status().state()) {
            case COMPLETE -> false;
            case FAILED, REJECTED ->
                task.status().hasReason(TaskStatus.Reason.LEASE_ENDED)
                        || task.nodeId()
                                .flatMap(view.nodes()::find)
                                .filter(Node::isImpaired)
                                .isPresent();
            case TaskState _ -> !task.isLive();
        };
    }

    /// Returns true if the image pull behind a rejected task is still failing. A node retries the pull during the
    /// update, and after a success the slot gets another attempt.
    private boolean isPullStillFailing(Slot slot, Task rejection) {
        return rejection.origin().revision().equals(service.revision())
                && slot.desired().stream()
                        .anyMatch(old ->
                                UpdatePrePulls.findFailure(old, service, view).isPresent());
    }

    /// Advances a running update: applies the failure action, replaces the next slots, or completes the update.
    private void advance(Collection<Slot> slots, UpdateStatus status) {
        Instant since = status.startedAt().orElse(Instant.EPOCH);
        UpdateConfig configuration = effectiveConfig(service, status.state(), view);
        List<SlotProgress> tried = new ArrayList<>();
        List<SlotProgress> remaining = new ArrayList<>();
        List<SlotProgress> all =
                slots.stream().map(slot -> progressOf(slot, since)).toList();
        for (SlotProgress progress : all) {
            if (progress.attempt().isPresent()) {
                tried.add(progress);
            } else if (progress.dirty()) {
                remaining.add(progress);
            }
        }
        Optional<Task> failed =
                decisiveFailure(configuration, tried, tried.size() + remaining.size() + cachedSlots.size());
        if (failed.isPresent() && shouldDelayFailureAction(failed.get())) {
            all.forEach(progress -> cacheSlot(progress, configuration));
            return;
        }
        Optional<String> reason = failed.map(Updater::describeFailedTask)
                .or(() -> turn.errorGate().failure(service))
                .or(() -> findObstacle(status, tried));
        if (reason.isPresent() && configuration.failureAction() != ServiceSpec.FailureAction.CONTINUE) {
            // The reason already quotes the error of a failed pull.
            String error = failed.filter(task -> !task.status().isFailedPull())
                    .map(task -> task.status().err())
                    .orElse("");
            applyFailureAction(status, reason.get(), error);
            return;
        }
        replaceNextSlots(configuration, status, tried, remaining);
        if (remaining.isEmpty()) {
            completeIfStable(status, tried, monitorPeriod(configuration));
        }
        all.forEach(progress -> cacheSlot(progress, configuration));
    }

    /// Returns why an update that rolls back cannot go on, although none of its tasks has failed. Other updates
    /// wait, because they would pause in vain.
    private Optional<String> findObstacle(UpdateStatus status, List<SlotProgress> tried) {
        boolean hasWaitingTask = tried.stream()
                .map(progress -> progress.attempt().orElseThrow())
                .anyMatch(task -> task.isDesired() && Dependencies.isWaitingForDependency(task));
        if (hasWaitingTask) {
            plan.recheckAt(turn.now().plus(POLL_INTERVAL));
        }
        Optional<String> obstacle = (status.isHeld() || hasWaitingTask
                        ? Dependencies.findUnmet(service, view)
                        : Optional.<Dependencies.UnmetDependency>empty())
                .filter(Dependencies.UnmetDependency::hasFailed)
                .map(dependency -> ControlText.FAILURE_OF_DEPENDENCY.format(dependency.service()))
                .or(() -> tried.stream()
                        .flatMap(progress -> findUnplaceable(progress).stream())
                        .findFirst()
                        .map(task -> ControlText.TASK_THAT_NO_NODE_TAKES.format(
                                task.status().err())));
        return obstacle.isPresent() && rollsBack(status) ? obstacle : Optional.empty();
    }

    /// Returns a slot's new task if it has long had no node, while its predecessor could run.
    private Optional<Task> findUnplaceable(SlotProgress progress) {
        Task attempt = progress.attempt().orElseThrow();
        // Whoever asks for start-first lets the old task serve until there is room.
        if (!isWaitingForNode(attempt)
                || (progress.slot().isRunning() && !UpdateOrders.startsFirstByDefault(service, view))) {
            return Optional.empty();
        }
        Instant due = turn.adjustForClockJumps(attempt.meta().createdAt()).plus(PLACEMENT_TIMEOUT);
        if (due.isAfter(turn.now())) {
            plan.recheckAt(due);
            return Optional.empty();
        }
        boolean isRefused = attempt.status().hasReason(TaskStatus.Reason.NO_SUITABLE_NODE)
                || (attempt.status().hasReason(TaskStatus.Reason.VOLUME_UNAVAILABLE)
                        && PredecessorPlacement.isBarredFromVolumes(attempt, view));
        boolean couldRunBefore = progress.slot().tasks().stream()
                .anyMatch(old -> outdated.isOutdated(old) && PredecessorPlacement.couldRunAgain(old, view));
        return isRefused && couldRunBefore ? Optional.of(attempt) : Optional.empty();
    }

    /// Returns true for a short time after a failed pull, and schedules a recheck. A rollback after a failed pull
    /// completes at once, so polling clients would otherwise never see the task's error.
    private boolean shouldDelayFailureAction(Task failed) {
        Instant seen = startOrStatusTime(failed).plus(POLL_INTERVAL);
        boolean isUnseen = failed.status().isFailedPull() && seen.isAfter(turn.now());
        if (isUnseen) {
            plan.recheckAt(seen);
        }
        return isUnseen;
    }

    /// Caches a replica's progress in a rolling update, in [Rollout]. The replica is classified as not started,
    /// finished, or in need of rechecking at every step of the update.
    private void cacheSlot(SlotProgress progress, UpdateConfig configuration) {
        Slot.Key key = progress.slot().key();
        if (progress.slot().desired().size() > 1) {
            cachedSlots.addWatched(key);
        } else if (progress.attempt().isPresent()) {
            Task attempt = progress.attempt().get();
            boolean isSettled = attempt.status().state() == TaskState.RUNNING
                    && !progress.dirty()
                    && !startOrStatusTime(attempt)
                            .plus(configuration.delay().orElse(Duration.ZERO))
                            .isAfter(turn.now());
            if (isSettled) {
                cachedSlots.addUpdated(key, progress.served(), startOrStatusTime(attempt));
            } else {
                cachedSlots.addWatched(key);
            }
        } else if (progress.dirty()
                && (progress.isUnscheduled()
                        || isMissingMember(progress)
                        || UpdatePrePulls.mayReorder(progress.slot(), service))) {
            cachedSlots.addWatched(key);
        } else if (progress.dirty()) {
            cachedSlots.addPending(key);
        }
    }

    /// Returns how long a new task is monitored for failure (`--update-monitor`); 5 seconds by default.
    static Duration monitorPeriod(UpdateConfig configuration) {
        return configuration.monitor().orElse(Duration.ofSeconds(5));
    }

    /// Decides whether a rolling update has failed, and if so returns the last failed task. The update fails if
    /// the failure ratio exceeds the maximum, unless the failure action is `continue`.
    ///
    /// @param total the number of slots that have been or will be attempted
    Optional<Task> decisiveFailure(UpdateConfig configuration, List<SlotProgress> tried, int total) {
        Duration monitor = monitorPeriod(configuration);
        List<Task> failed = tried.stream()
                .flatMap(progress -> progress.attempt().stream())
                .filter(task -> hasFailed(task, monitor))
                .toList();
        boolean isTooMuch = !failed.isEmpty() && (double) failed.size() / total > configuration.maxFailureRatio();
        return isTooMuch && configuration.failureAction() != ServiceSpec.FailureAction.CONTINUE
                ? Optional.of(failed.getLast())
                : Optional.empty();
    }

    /// Returns whether a task counts as a failure of the rolling update. A task counts if the task exited or was
    /// rejected before running, or exited within the update's monitor period.
    private boolean hasFailed(Task task, Duration monitor) {
        boolean endedByItself = switch (task.status().state()) {
            case COMPLETE, FAILED, REJECTED -> true;
            case NEW, PENDING, ASSIGNED, ACCEPTED, PREPARING, READY, STARTING, RUNNING -> false;
            case SHUTDOWN, REMOVE, ORPHANED -> false;
        };
        return endedByItself
                && !isLostToItsNode(task)
                && task.pace()
                        .runningSince()
                        .filter(begin -> turn.adjustForClockJumps(task.status().timestamp())
                                .isAfter(turn.adjustForClockJumps(begin).plus(monitor)))
                        .isEmpty();
    }

    /// Advances a rolling update by replacing as many outdated tasks as the update parallelism allows. `remaining`
    /// lists the replica slots still to update. The slots in `tried` were started earlier, and count against the
    /// parallelism until finished.
    private void replaceNextSlots(
            UpdateConfig configuration, UpdateStatus status, List<SlotProgress> tried, List<SlotProgress> remaining) {
        long atOnce = configuration.parallelism() == 0 ? Long.MAX_VALUE : configuration.parallelism();
        Duration delay = configuration.delay().orElse(Duration.ZERO);
        long busy = countBusySlots(tried, delay);
        // Slots whose old tasks wait for a node come first. Otherwise these old tasks would take the place of new
        // ones.
        remaining.sort(Comparator.comparing(SlotProgress::isUnscheduled)
                .thenComparing(this::isMissingMember)
                .thenComparing(this::rankByRevision)
                .reversed());
        boolean isHeld = !remaining.isEmpty() && holdForDependencies(status);
        Service updating = service.withUpdateStatus(status);
        Order order = UpdateOrders.startsFirstByDefault(updating, view) ? Order.START_FIRST : configuration.order();
        boolean isPullAwaited = false;
        for (SlotProgress progress : remaining) {
            if (!plan.hasRoom() || (busy >= atOnce && !isMissingMember(progress)) || isHeld) {
                return;
            }
            List<Task> oldTasks = progress.slot().desired();
            if (isPullAwaited && oldTasks.stream().noneMatch(old -> UpdatePrePulls.hasPulled(old, updating))) {
                continue;
            }
            if (rejectFailedPull(progress.slot(), updating)) {
                return;
            }
            if (oldTasks.stream().anyMatch(old -> UpdatePrePulls.isPending(old, updating, view))) {
                if (!mayBeOvertaken(progress, remaining)) {
                    return;
                }
                isPullAwaited = true;
                continue;
            }
            busy += replace(progress.slot(), order) ? 1 : 0;
            if (progress.isUnscheduled()) {
                // The next turn shows whether the new task has got a node.
                plan.recheckAt(turn.now());
            }
        }
    }

    /// Returns the time of a replica's revision, if the service's slots may be reordered. The newest revision is
    /// replaced first, so that a second bad release hits the replica that the first has already broken.
    private Instant rankByRevision(SlotProgress progress) {
        return UpdatePrePulls.mayReorder(progress.slot(), service)
                ? view.revisions()
                        .find(progress.slot().newest().origin().revision())
                        .map(revision -> revision.meta().createdAt())
                        .orElse(Instant.EPOCH)
                : Instant.EPOCH;
    }

    /// Returns whether the other replicas may be replaced while this replica's node still pulls the new image.
    private boolean mayBeOvertaken(SlotProgress pulling, List<SlotProgress> remaining) {
        return UpdatePrePulls.mayReorder(pulling.slot(), service)
                && remaining.stream().map(this::rankByRevision).allMatch(rankByRevision(pulling)::equals);
    }

    /// Records a failed pull of the new image as a rejected task, which counts as the replica's update attempt.
    /// The old task keeps running.
    ///
    /// @return whether the pull has failed
    private boolean rejectFailedPull(Slot slot, Service updating) {
        for (Task old : slot.desired()) {
            Optional<TaskStatus.Pull> failure = UpdatePrePulls.findFailure(old, updating, view);
            if (failure.isPresent()) {
                plan.put(UpdatePrePulls.createRejectedTask(old, failure.get(), updating, turn));
                plan.recheckAt(turn.now());
                return true;
            }
        }
        return false;
    }

    /// Returns whether the rolling update must wait for other services on which the new tasks depend. If so, the
    /// old tasks keep running, and the reason is written to the update's status message.
    private boolean holdForDependencies(UpdateStatus status) {
        Optional<String> awaited = Dependencies.findUnmet(service, view).map(Dependencies.UnmetDependency::sentence);
        String message = awaited.orElse(status.isHeld() ? UpdateText.UPDATING.format() : status.message());
        if (!message.equals(status.message()) || status.isHeld() != awaited.isPresent()) {
            plan.put(service.withUpdateStatus(new UpdateStatus(
                    status.state(), status.startedAt(), status.completedAt(), message, awaited.isPresent())));
        }
        awaited.ifPresent(_ -> plan.recheckAt(turn.now().plus(POLL_INTERVAL)));
        return awaited.isPresent();
    }

    /// Returns how many replicas are still being updated, and so count against `--update-parallelism`.
    ///
    /// Of the new tasks that wait for a node, ignores as many as there were replicas down before the update,
    /// because the cluster may lack room for all replicas.
    long countBusySlots(List<SlotProgress> tried, Duration delay) {
        long waiting = 0;
        long waitedBefore = cachedSlots.countPreviouslyDown();
        long starting = 0;
        for (SlotProgress progress : tried) {
            Task attempt = progress.attempt().orElseThrow();
            waitedBefore += progress.served() ? 0 : 1;
            if (isWaitingForNode(attempt)) {
                waiting++;
            } else if (isBusy(attempt, delay)) {
                starting++;
            }
        }
        return starting + Math.max(0, waiting - waitedBefore);
    }

    /// Returns true if a new task should run, but the scheduler has not assigned a node.
    private static boolean isWaitingForNode(Task attempt) {
        return attempt.isDesired() && !attempt.isAssigned();
    }

    /// Returns whether a replica is still being updated, and so counts against `--update-parallelism`. True until
    /// the new task has run for the update delay.
    private boolean isBusy(Task attempt, Duration delay) {
        if (!attempt.isEnded() && attempt.status().state() != TaskState.RUNNING) {
            return attempt.isDesired();
        }
        Instant free = startOrStatusTime(attempt).plus(delay);
        if (free.isAfter(turn.now())) {
            plan.recheckAt(free);
            return true;
        }
        return false;
    }

    /// Returns when the task began to run, or the time of the last status if the task never ran.
    private Instant startOrStatusTime(Task attempt) {
        return turn.adjustForClockJumps(
                attempt.pace().runningSince().orElse(attempt.status().timestamp()));
    }

    /// Plans a new task for the slot, and the stop of outdated tasks as the update order requires.
    ///
    /// @return false if the disruption budget makes the slot wait for other replicas
    boolean replace(Slot slot, Order order) {
        List<Task> desiredTasks = slot.desired();
        if (!desiredTasks.stream().allMatch(budget::tryDisrupt)) {
            // With the failed task of an earlier update, this slot would count as missing for ever.
            desiredTasks.stream().filter(outdated::isOutdated).forEach(this::stopWithinBudget);
            return false;
        }
        boolean isFilled = desiredTasks.stream().anyMatch(task -> !outdated.isOutdated(task));
        boolean startFirst = order == Order.START_FIRST
                && desiredTasks.stream().anyMatch(Task::isAssigned)
                && desiredTasks.stream()
                        .noneMatch(old -> requiresStopFirst(old) || AnonymousVolumes.hasData(old, view));
        if (!isFilled) {
            TaskState desired = startFirst ? TaskState.RUNNING : TaskState.READY;
            plan.put(Tasks.inSlot(turn, service, slot.key(), desired).withStartAfter(turn.now()));
            if (startFirst && (mayNeedOldPlace(service) || UpdateOrders.startsFirstByDefault(service, view))) {
                // The next turn shows whether there is another node than the old task's.
                plan.recheckAt(turn.now());
            }
        }
        // New tasks of an earlier update that never ran are stopped in both orders.
        Optional<Task> serving = desiredTasks.stream()
                .filter(outdated::isOutdated)
                .max(Comparator.comparing(task -> task.status().state() == TaskState.RUNNING));
        desiredTasks.stream()
                .filter(outdated::isOutdated)
                .filter(task -> !startFirst || serving.filter(task::equals).isEmpty())
                .forEach(task -> plan.put(task.withDesiredState(TaskState.SHUTDOWN)));
        return true;
    }

    /// Marks the update or rollback as completed once all new tasks have passed the monitor period.
    private void completeIfStable(UpdateStatus status, List<SlotProgress> tried, Duration monitor) {
        Instant monitored = cachedSlots.lastUpdatedAt().plus(monitor);
        if (monitored.isAfter(turn.now())) {
            plan.recheckAt(monitored);
        }
        boolean isUnderWay =
                countBusySlots(tried, monitor) > 0 || monitored.isAfter(turn.now()) || isRoomAwaited(tried);
        // If a new task failed and will be replaced, the slot is still outdated only in start-first order.
        if (isUnderWay || tried.stream().anyMatch(progress -> progress.dirty() && mayStillBeUpdated(progress))) {
            return;
        }
        boolean isRollback = status.state() == UpdateState.ROLLBACK_STARTED;
        plan.put(service.withUpdateStatus(new UpdateStatus(
                isRollback ? UpdateState.ROLLBACK_COMPLETED : UpdateState.COMPLETED,
                status.startedAt(),
                Optional.of(turn.now()),
                isRollback ? UpdateText.ROLLED_BACK.format() : UpdateText.UPDATED.format())));
    }

    /// Returns whether a rolling update should keep waiting for a new task that has no node yet, because other
    /// tasks may still release resources. Always false with host ports: a port that replicas use on every suitable
    /// node never becomes free.
    private boolean isRoomAwaited(List<SlotProgress> tried) {
        return service.spec().hostPorts().isEmpty()
                && tried.stream()
                        .anyMatch(
                                progress -> isWaitingForNode(progress.attempt().orElseThrow()));
    }

    /// Returns true if a slot's update can still succeed: the node retries a failed image pull, or a task of the
    /// new spec should be running.
    private boolean mayStillBeUpdated(SlotProgress progress) {
        return progress.attempt().orElseThrow().status().isFailedPull()
                || progress.slot().desired().stream().anyMatch(task -> !outdated.isOutdated(task));
    }

    /// Rolls a failed update back if the failure action requests a rollback and the rollback is safe. Otherwise
    /// pauses the update.
    private void applyFailureAction(UpdateStatus status, String reason, String error) {
        boolean isRollback = status.state() == UpdateState.ROLLBACK_STARTED;
        Optional<AutomaticRollback> rollback =
                rollsBack(status) ? AutomaticRollback.of(service, turn) : Optional.empty();
        Optional<String> refusal = rollback.flatMap(AutomaticRollback::findRefusal);
        if (rollback.isPresent() && refusal.isEmpty()) {
            rollback.get().begin(reason, error, plan);
            return;
        }
        plan.put(service.withUpdateStatus(new UpdateStatus(
                isRollback ? UpdateState.ROLLBACK_PAUSED : UpdateState.PAUSED,
                status.startedAt(),
                Optional.empty(),
                (isRollback ? UpdateText.ROLLBACK_PAUSED : UpdateText.UPDATE_PAUSED).format(reason)
                        + refusal.map(cause -> "; " + ServiceCheckText.ROLLBACK_REFUSED.format(cause))
                                .orElse(""))));
        turn.decide(new Decision.UpdatePause(service, isRollback, reason, error));
    }

    /// Returns whether a failure of this update leads to a rollback.
    private boolean rollsBack(UpdateStatus status) {
        return status.state() == UpdateState.UPDATING
                && ReleaseFallbacks.failureAction(service, view) == ServiceSpec.FailureAction.ROLLBACK;
    }

    /// Says which task has failed, with the error if it could not pull its image.
    private static String describeFailedTask(Task failed) {
        return failed.status().isFailedPull()
                ? UpdateText.TASK_ENDED_BECAUSE.format(
                        failed.id(), failed.status().err())
                : UpdateText.TASK_ENDED.format(failed.id());
    }
}
