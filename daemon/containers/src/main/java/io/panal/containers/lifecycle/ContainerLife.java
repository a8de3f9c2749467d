package io.panal.containers.lifecycle;

import io.panal.containers.lifecycle.LifeEffect.Done;
import io.panal.containers.lifecycle.LifeEffect.Outcome;
import io.panal.containers.lifecycle.LifeEffect.Refused;
import io.panal.containers.lifecycle.LifeRequest.Check;
import io.panal.containers.lifecycle.LifeRequest.EndWithHost;
import io.panal.containers.lifecycle.LifeRequest.Kill;
import io.panal.containers.lifecycle.LifeRequest.Pause;
import io.panal.containers.lifecycle.LifeRequest.Remove;
import io.panal.containers.lifecycle.LifeRequest.Restart;
import io.panal.containers.lifecycle.LifeRequest.Start;
import io.panal.containers.lifecycle.LifeRequest.Stop;
import io.panal.containers.lifecycle.LifeRequest.Unpause;
import io.panal.containers.lifecycle.LifeRequest.Wait;
import io.panal.containers.plan.ContainerState;
import io.panal.containers.plan.ContainerState.Created;
import io.panal.containers.plan.ContainerState.Exited;
import io.panal.containers.plan.ContainerState.Running;
import io.panal.containers.plan.ContainersException;
import io.panal.containers.plan.ContainersException.Reason;
import io.panal.containers.plan.RestartCount;
import io.panal.core.Actor;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;

/// The state machine that decides when one container starts, stops, restarts and is removed.
///
/// Has no IO, clock or thread; [LifeLoop] executes the effects. `now` comes from a monotonic clock. Where Docker
/// has a rule, this class follows Engine 28; `design/containers.md#a-containers-life` lists the invariants and the
/// differences.
final class ContainerLife implements Actor<LifeEvent, LifeEffect> {
    /// The longest wait for the process's exit after SIGKILL, before the stop requests fail.
    private static final Duration KILL_TIMEOUT = Duration.ofSeconds(15);
    /// The grace period at or above which a stop never escalates to SIGKILL. Larger values from a client could
    /// overflow an `Instant`.
    private static final Duration INFINITE_GRACE = Duration.ofDays(36_500);

    private static final Duration RESTART_DELAY_MIN = Duration.ofMillis(100);
    private static final Duration RESTART_DELAY_MAX = Duration.ofMinutes(1);
    /// The run time after which the restart backoff is reset.
    private static final Duration STABLE_RUN = Duration.ofSeconds(10);

    /// The error recorded for a container whose start a previous daemon did not finish.
    private static final String INTERRUPTED_START_MESSAGE = "the daemon ended while it started the container";
    /// The response to a request that has succeeded.
    private static final Outcome DONE = new Done(true);
    /// The response if the container was already in the requested state.
    private static final Outcome UNCHANGED = new Done(false);

    /// The container's full ID.
    private final String id;
    /// The container's lifecycle requests that await a response, by request number. While no operation is running,
    /// only `Wait` requests and other requests that await the process's exit remain.
    private final Map<Long, LifeRequest> pendingRequests = new LinkedHashMap<>();

    /// The side effects collected while the current event is handled.
    private final List<LifeEffect> effects = new ArrayList<>();

    /// The container's current state and restart count, as persisted for the next daemon.
    private LifeRecord record;
    /// The container's restart policy and `--rm` setting.
    private LifePolicy policy = LifePolicy.NONE;
    /// Indicates that the restart policy and automatic removal are in force.
    private boolean isSupervised;
    private boolean isRemoved;
    /// The backoff before the last restart; zero before the first restart.
    private Duration restartDelay = Duration.ZERO;

    /// The time of the next restart by the restart policy; empty if none is scheduled.
    private Optional<Instant> restartAt = Optional.empty();
    /// The end of a stop's grace period, when SIGKILL is sent.
    private Optional<Instant> killAt = Optional.empty();
    /// The deadline for the container's process to exit after SIGKILL. Requests that still await the exit then
    /// fail.
    private Optional<Instant> killDeadline = Optional.empty();

    /// Creates the state machine of a container.
    ///
    /// @param stored the state that a previous daemon has stored, or [LifeRecord#NEW]
    ContainerLife(String id, LifeRecord stored) {
        this.id = id;
        this.record = stored;
    }

    @Override
    public List<LifeEffect> on(LifeEvent event, Instant now) {
        switch (event) {
            case LifeEvent.RequestReceived requestEvent -> onRequest(requestEvent, now);
            case LifeEvent.Withdrawn(long ticket) -> pendingRequests.remove(ticket);
            case LifeEvent.ProcessEnded(int pid, LifeEvent.ProcessExit end) -> {
                if (record.state() instanceof Running running && running.pid() == pid) {
                    onProcessExited(running, end, now);
                }
            }
            case LifeEvent.Supervised(LifePolicy known) -> startSupervision(known, now);
            case LifeEvent.Created(LifePolicy first) -> {
                policy = first;
                isSupervised = true;
            }
            case LifeEvent.PolicySet(LifePolicy next) -> policy = next;
            case LifeEvent.Unsupervised _ -> stopSupervision();
            case LifeEvent.Due _ -> onTimer(now);
            case LifeEvent.Succeeded(LifeEffect.Action action, Instant at) -> onActionSucceeded(action, at);
            case LifeEvent.Failed(LifeEffect.Action action, IOException reason) -> onActionFailed(action, reason, now);
            case LifeEvent.TaskCreated(int pid, Instant at) ->
                effects.add(new LifeEffect.StartTask(record.withNewProcess(new Running(at, pid, false))));
            case LifeEvent.FoundRunning found -> onFoundRunning(found);
            case LifeEvent.FoundEnded(LifeEvent.ProcessExit end) -> onFoundEnded(end, now);
            case LifeEvent.FoundUnstarted(Instant at) -> onFoundUnstarted(at, now);
        }
        List<LifeEffect> desired = List.copyOf(effects);
        effects.clear();
        return desired;
    }

    @Override
    public Optional<Instant> wakeAt() {
        return Stream.of(restartAt, killAt, killDeadline)
                .flatMap(Optional::stream)
                .min(Comparator.naturalOrder());
    }

    /// Responds to a start, stop or other request at once if possible. Otherwise records the request as pending,
    /// and begins the first action.
    private void onRequest(LifeEvent.RequestReceived event, Instant now) {
        long ticket = event.ticket();
        Optional<Outcome> atOnce = immediateOutcome(event.request());
        if (atOnce.isPresent()) {
            effects.add(new LifeEffect.Respond(ticket, atOnce.get()));
            return;
        }
        pendingRequests.put(ticket, event.request());
        switch (event.request()) {
            case Start _ -> startManually();
            case Stop(int signal, Duration grace) -> stop(signal, grace, event.at(), now);
            case Restart(int signal, Duration grace) -> terminate(signal, grace, now);
            case EndWithHost(int signal, Duration grace) -> {
                stopSupervision();
                terminate(signal, grace, now);
            }
            case Kill(int signal, boolean stops) when !stops -> effects.add(new LifeEffect.Signal(signal, false));
            case Kill(int signal, boolean _) -> stop(signal, Duration.ofSeconds(-1), event.at(), now);
            case Remove _ -> stop(Signals.KILL, Duration.ZERO, event.at(), now);
            case Pause _ -> effects.add(new LifeEffect.Freeze());
            case Unpause _ -> effects.add(new LifeEffect.Thaw());
            case Check _ -> effects.add(new LifeEffect.InspectTask());
            case Wait _ -> {}
        }
    }

    /// Returns the response to a request that the current state rejects or already satisfies; empty if the request
    /// needs an action.
    private Optional<Outcome> immediateOutcome(LifeRequest request) {
        if (isRemoved) {
            return Optional.of(outcomeAfterRemoval(request, new Refused(TrackedContainers.missing(id))));
        }
        boolean isRunning = record.state().isRunning();
        boolean isRestarting = record.restarts().pending();
        boolean isLive = isRunning || isRestarting;
        return switch (request) {
            case Start _, Restart _
            when hasPendingRequest(Remove.class) -> conflict("container is marked for removal and cannot be started");
            case Start _ when isPaused() -> conflict("cannot start a paused container, try unpause instead");
            case Start _ when isLive -> Optional.of(UNCHANGED);
            case Kill _, Pause _ when !isLive -> conflict("container %s is not running".formatted(id));
            case Kill(int _, boolean stops) when isRestarting && !stops -> Optional.of(UNCHANGED);
            case Pause _
            when isRestarting ->
                conflict("Container %s is restarting, wait until the container is running".formatted(id));
            case Pause _ when isPaused() -> conflict("Container %s is already paused".formatted(id));
            case Unpause _
            when !isPaused() -> Optional.of(rejection(Reason.FAILED, "Container %s is not paused".formatted(id)));
            case Remove(boolean force, boolean _)
            when !force && isPaused() -> conflict("container is paused and must be unpaused first");
            case Remove(boolean force, boolean _)
            when !force && isLive ->
                conflict("container is %s: stop the container before removing or force remove"
                        .formatted(isRunning ? "running" : "restarting"));
            case Wait(WaitCondition condition)
            when condition == WaitCondition.NOT_RUNNING && !isLive -> Optional.of(exitCode());
            case LifeRequest _ -> Optional.empty();
        };
    }

    /// Returns the response to a request once the container has been removed.
    ///
    /// @param defaultOutcome the response for a request that the removal does not satisfy
    private Outcome outcomeAfterRemoval(LifeRequest request, Outcome defaultOutcome) {
        return switch (request) {
            case Wait _ -> exitCode();
            case Remove _, Check _ -> DONE;
            case Start _, Stop _, Restart _, EndWithHost _, Kill _, Pause _, Unpause _ -> defaultOutcome;
        };
    }

    /// Stops the container for good: cancels a pending restart, whether by policy or by an earlier request, and
    /// signals the process.
    private void stop(int signal, Duration grace, Instant at, Instant now) {
        respond(
                Restart.class::isInstance,
                rejection(Reason.CONFLICT, "another request stopped container %s while it restarted".formatted(id)));
        boolean wasRestarting = record.restarts().pending();
        store(record.withStopRequested());
        if (wasRestarting) {
            publishStoppedIfRequested(at);
            respond(ContainerLife::waitsForExit, exitCode());
        } else if (!record.state().isRunning()) {
            respond(Stop.class::isInstance, UNCHANGED);
        }
        terminate(signal, grace, now);
    }

    /// Signals the process, and schedules SIGKILL after the grace period. [#proceedAfterExit] runs after the exit,
    /// or at once if there is no process.
    private void terminate(int signal, Duration grace, Instant now) {
        restartAt = Optional.empty();
        if (!record.state().isRunning()) {
            proceedAfterExit();
            return;
        }
        if (signal == Signals.KILL) {
            killDeadline = earlier(killDeadline, now.plus(KILL_TIMEOUT));
        } else if (!grace.isNegative() && grace.compareTo(INFINITE_GRACE) < 0) {
            killAt = earlier(killAt, now.plus(grace));
        }
        effects.add(new LifeEffect.Signal(signal, true));
    }

    /// Handles whichever timer is due: a restart, the timeout after SIGKILL, or the end of a grace period.
    private void onTimer(Instant now) {
        if (isDue(restartAt, now)) {
            restartAt = Optional.empty();
            effects.add(new LifeEffect.CreateTask(true));
        } else if (isDue(killDeadline, now)) {
            failStopRequests(ContainersException.failure(
                    "container %s did not end within %d s of being killed".formatted(id, KILL_TIMEOUT.toSeconds())));
        } else if (isDue(killAt, now)) {
            killAt = Optional.empty();
            terminate(Signals.KILL, Duration.ZERO, now);
        }
    }

    /// Fails all pending requests that await the process's exit, except `Wait` requests, and cancels the kill
    /// timers.
    private void failStopRequests(IOException reason) {
        killAt = Optional.empty();
        killDeadline = Optional.empty();
        respond(request -> !(request instanceof Wait), new Refused(reason));
    }

    /// Records the main process's exit, publishes the events, cleans up, and schedules a restart if the policy
    /// requires.
    private void onProcessExited(Running running, LifeEvent.ProcessExit end, Instant now) {
        if (Duration.between(running.startedAt(), end.at()).compareTo(STABLE_RUN) >= 0) {
            restartDelay = Duration.ZERO;
        }
        var exited = new Exited(
                running.startedAt(),
                end.at(),
                end.code(),
                end.outOfMemory(),
                record.stopAsked(),
                Optional.empty(),
                end.isUnseen() || hasPendingRequest(EndWithHost.class));
        leaveRunning(exited, now);
        effects.add(new LifeEffect.Tell(new ContainerEvent.Exited(id, end.code(), end.at(), end.outOfMemory())));
        publishStoppedIfRequested(end.at());
        cleanUp(false);
    }

    /// Releases a finished run's resources, stores the next state, and schedules a restart if the policy requires.
    private void leaveRunning(ContainerState next, Instant now) {
        killAt = Optional.empty();
        killDeadline = Optional.empty();
        effects.add(new LifeEffect.Release());
        store(
                hasPendingRequest(Restart.class)
                        ? record.withState(next)
                        : scheduleRestartIfDesired(record.withState(next), now));
    }

    /// Disconnects the networks, responds to waiting clients and deletes the containerd task, after a run has
    /// ended.
    ///
    /// @param kills whether the deletion also kills the process, see [LifeEffect.DeleteTask]
    private void cleanUp(boolean kills) {
        // `docker restart` keeps the container's addresses.
        if (!hasPendingRequest(Restart.class)) {
            effects.add(new LifeEffect.Disconnect());
        }
        respond(ContainerLife::waitsForExit, exitCode());
        effects.add(new LifeEffect.DeleteTask(kills));
    }

    /// Emits Docker's `stop` event if a stop or restart request is pending.
    private void publishStoppedIfRequested(Instant at) {
        if (hasPendingRequest(Stop.class) || hasPendingRequest(Restart.class)) {
            effects.add(new LifeEffect.Tell(new ContainerEvent.Stopped(id, at)));
        }
    }

    /// Schedules the next restart with exponential backoff if the restart policy requires, and returns the updated
    /// record.
    private LifeRecord scheduleRestartIfDesired(LifeRecord ended, Instant now) {
        int count = ended.restarts().count();
        if (!isSupervised || !isRestartDesired(ended)) {
            return ended.withoutPendingRestart();
        }
        Duration doubled = restartDelay.isZero() ? RESTART_DELAY_MIN : restartDelay.multipliedBy(2);
        restartDelay = doubled.compareTo(RESTART_DELAY_MAX) > 0 ? RESTART_DELAY_MAX : doubled;
        restartAt = Optional.of(now.plus(restartDelay));
        return ended.withRestarts(new RestartCount(count + 1, true));
    }

    /// Returns whether the container has exited without a user's stop, and the restart policy calls for a restart.
    private boolean isRestartDesired(LifeRecord ended) {
        return ended.state() instanceof Exited exited
                && !exited.asked()
                && policy.restartsAfter(exited.code(), ended.restarts().count());
    }

    /// Decides what happens after the container's process has exited. Restarts or removes the container if a
    /// pending request or the policy requires that. Otherwise responds to the pending requests.
    private void proceedAfterExit() {
        if (hasPendingRequest(Restart.class)) {
            respond(request -> !(request instanceof Wait || request instanceof Restart), DONE);
            startManually();
        } else if (hasPendingRequest(Remove.class) || (isAutoRemoved() && record.state() instanceof Exited)) {
            effects.add(new LifeEffect.DeleteContainer());
        } else {
            respond(request -> !(request instanceof Wait), DONE);
        }
    }

    /// Starts the container on a user's request. As in Docker, resets the restart count and the backoff.
    private void startManually() {
        restartDelay = Duration.ZERO;
        store(record.withRestarts(RestartCount.NONE));
        effects.add(new LifeEffect.CreateTask(false));
    }

    /// Activates the restart policy and `--rm` after the daemon's start, and restarts or removes a stopped
    /// container accordingly.
    private void startSupervision(LifePolicy currentPolicy, Instant now) {
        policy = currentPolicy;
        isSupervised = true;
        if (isRemoved || record.state().isRunning()) {
            return;
        }
        if (policy.autoRemoved()) {
            effects.add(new LifeEffect.DeleteContainer());
        } else if (record.state() instanceof Exited exited) {
            // The previous daemon may have died between the container's exit and this step.
            effects.add(new LifeEffect.Disconnect());
            if (policy.isAlways() || isRestartDesired(record)) {
                restartAt = Optional.of(now);
                store(record.withState(exited.withoutUserStop()).withRestarts(new RestartCount(0, true)));
            }
        }
    }

    /// Deactivates the restart policy and automatic removal, and cancels a pending restart.
    private void stopSupervision() {
        isSupervised = false;
        restartAt = Optional.empty();
        store(record.withoutPendingRestart());
    }

    /// Advances the container's state after a step such as start, signal or delete, and responds to the completed
    /// requests.
    private void onActionSucceeded(LifeEffect.Action action, Instant at) {
        switch (action) {
            case LifeEffect.StartTask(LifeRecord begun) -> {
                record = begun;
                if (begun.state() instanceof Running running) {
                    effects.add(
                            new LifeEffect.Tell(new ContainerEvent.Started(id, running.pid(), running.startedAt())));
                }
                respond(ContainerLife::waitsForStart, DONE);
            }
            case LifeEffect.Signal(int signal, boolean thaws) -> {
                effects.add(new LifeEffect.Tell(new ContainerEvent.Signalled(id, signal, at)));
                respond(ContainerLife::waitsForSignal, DONE);
                if (thaws && isPaused()) {
                    effects.add(new LifeEffect.Thaw());
                }
            }
            case LifeEffect.Freeze _ -> onPauseChanged(true, new ContainerEvent.Paused(id, at));
            case LifeEffect.Thaw _ -> onPauseChanged(false, new ContainerEvent.Resumed(id, at));
            case LifeEffect.DeleteTask _ -> proceedAfterExit();
            case LifeEffect.DeleteContainer _ -> onContainerDeleted();
            case LifeEffect.DeleteVolumes _ -> respondAfterRemoval();
            case LifeEffect.CreateTask _, LifeEffect.InspectTask _ ->
                throw new IllegalStateException("this action has results of its own: " + action);
        }
    }

    /// Handles a failed step such as start, signal or delete, and fails the requests that depend on the step.
    private void onActionFailed(LifeEffect.Action action, IOException reason, Instant now) {
        var refused = new Refused(reason);
        switch (action) {
            case LifeEffect.CreateTask _, LifeEffect.StartTask _ -> onStartFailed(reason, now);
            case LifeEffect.Signal _
            when reason instanceof ContainersException known && known.reason() == Reason.MISSING -> {
                // The process has ended, and the report is on its way or lost.
                respond(ContainerLife::waitsForSignal, DONE);
                effects.add(new LifeEffect.InspectTask());
            }
            case LifeEffect.Signal(int _, boolean thaws) when !thaws -> respond(ContainerLife::waitsForSignal, refused);
            case LifeEffect.Signal _ -> failStopRequests(reason);
            case LifeEffect.Freeze _ -> respond(Pause.class::isInstance, refused);
            // After a signal the container may be ending already, which is no failure.
            case LifeEffect.Thaw _ -> respond(Unpause.class::isInstance, refused);
            case LifeEffect.InspectTask _ -> respond(Check.class::isInstance, refused);
            // The next check or start deletes the task.
            case LifeEffect.DeleteTask _ -> proceedAfterExit();
            case LifeEffect.DeleteContainer _ -> {
                respond(
                        request -> request instanceof Remove || request.equals(new Wait(WaitCondition.REMOVED)),
                        refused);
                respond(request -> !(request instanceof Wait), DONE);
            }
            case LifeEffect.DeleteVolumes _ -> {
                respond(Remove.class::isInstance, refused);
                respondAfterRemoval();
            }
        }
    }

    /// Records a failed start, releases the resources, and fails the waiting requests.
    ///
    /// Unlike Docker, retries a failed restart: at the next attempt the port may be free, or containerd may be
    /// back.
    private void onStartFailed(IOException reason, Instant now) {
        String message = String.valueOf(reason.getMessage());
        int code = CommandExit.of(ContainersException.failure(message), CommandExit.NOT_STARTED);
        LifeRecord next = record.withState(stateAfterFailedStart(code, message));
        effects.add(new LifeEffect.Release());
        // StartTask may have stored its record, so this one is stored even if it is the same as before.
        record = record.restarts().pending() ? scheduleRestartIfDesired(next, now) : next;
        effects.add(new LifeEffect.Store(record));
        effects.add(new LifeEffect.Disconnect());
        respond(ContainerLife::waitsForStart, new Refused(reason));
        if (!record.restarts().pending()) {
            respond(new Wait(WaitCondition.NOT_RUNNING)::equals, exitCode());
        }
        if (isAutoRemoved()) {
            effects.add(new LifeEffect.DeleteContainer());
        }
    }

    /// Returns the state after a failed start. A container that has run before stays exited, so that a later
    /// daemon applies the restart policy.
    private ContainerState stateAfterFailedStart(int code, String message) {
        return record.state() instanceof Exited exited
                ? exited.withFailedStart(code, message)
                : new Created(code, message);
    }

    /// Records a completed pause or unpause, publishes the event, and responds to the requests.
    private void onPauseChanged(boolean paused, ContainerEvent event) {
        if (record.state() instanceof Running running) {
            store(record.withState(new Running(running.startedAt(), running.pid(), paused)));
        }
        effects.add(new LifeEffect.Tell(event));
        respond(request -> request instanceof Pause || request instanceof Unpause, DONE);
    }

    /// Marks the container as removed. Deletes the anonymous volumes next if requested, and otherwise responds to
    /// all requests.
    private void onContainerDeleted() {
        isRemoved = true;
        boolean removesVolumes = policy.autoRemoved()
                || pendingRequests.values().stream()
                        .anyMatch(request -> request instanceof Remove remove && remove.removesVolumes());
        if (removesVolumes) {
            effects.add(new LifeEffect.DeleteVolumes());
        } else {
            respondAfterRemoval();
        }
    }

    /// Completes all pending requests, because the container no longer exists.
    private void respondAfterRemoval() {
        pendingRequests.forEach(
                (ticket, request) -> effects.add(new LifeEffect.Respond(ticket, outcomeAfterRemoval(request, DONE))));
        pendingRequests.clear();
    }

    /// Adopts a process that containerd reports as running. Kills the process instead if the start was reported as
    /// failed.
    private void onFoundRunning(LifeEvent.FoundRunning found) {
        if (record.state() instanceof Running running) {
            store(record.withState(new Running(running.startedAt(), found.pid(), found.paused())));
        } else if (record.equals(LifeRecord.NEW)) {
            // The file with the state was lost or damaged.
            store(record.withNewProcess(new Running(found.at(), found.pid(), found.paused())));
        } else {
            // The start was reported as failed, because containerd exited before responding.
            effects.add(new LifeEffect.DeleteTask(true));
            return;
        }
        effects.add(new LifeEffect.Adopt());
        respond(Check.class::isInstance, DONE);
    }

    /// Handles a task that containerd reports as exited or missing: records a missed exit, or else deletes the
    /// stale task.
    private void onFoundEnded(LifeEvent.ProcessExit end, Instant now) {
        if (record.state() instanceof Running running) {
            onProcessExited(running, end, now);
        } else {
            effects.add(new LifeEffect.DeleteTask(false));
        }
    }

    /// Cleans up a containerd task that a previous daemon created but did not start.
    private void onFoundUnstarted(Instant at, Instant now) {
        if (!(record.state() instanceof Running running)) {
            effects.add(new LifeEffect.DeleteTask(true));
            return;
        }
        int code = CommandExit.NOT_STARTED;
        var exited = new Exited(
                running.startedAt(),
                at,
                code,
                false,
                record.stopAsked(),
                Optional.of(INTERRUPTED_START_MESSAGE),
                false);
        leaveRunning(record.ranBefore() ? exited : new Created(code, INTERRUPTED_START_MESSAGE), now);
        cleanUp(true);
    }

    /// Replaces the container's state, and emits an effect to persist the state if changed.
    private void store(LifeRecord next) {
        if (!next.equals(record)) {
            record = next;
            effects.add(new LifeEffect.Store(next));
        }
    }

    /// Completes all pending requests that match `which` with the same outcome.
    private void respond(Predicate<LifeRequest> which, Outcome outcome) {
        for (var requests = pendingRequests.entrySet().iterator(); requests.hasNext(); ) {
            var request = requests.next();
            if (which.test(request.getValue())) {
                effects.add(new LifeEffect.Respond(request.getKey(), outcome));
                requests.remove();
            }
        }
    }

    private boolean hasPendingRequest(Class<? extends LifeRequest> kind) {
        return pendingRequests.values().stream().anyMatch(kind::isInstance);
    }

    private boolean isPaused() {
        return record.state() instanceof Running running && running.paused();
    }

    /// Returns whether the container is currently set to be removed on exit, as with `--rm`.
    private boolean isAutoRemoved() {
        return isSupervised && policy.autoRemoved();
    }

    /// Returns the response to `docker wait`, with the stopped container's exit code.
    private Outcome exitCode() {
        return new LifeEffect.Ended(
                switch (record.state()) {
                    case Created created -> created.code();
                    case Exited exited -> exited.code();
                    case Running running -> throw new IllegalStateException("no exit code yet: " + running);
                });
    }

    /// Returns whether this is a start or restart request, whose caller gets a response once the container's
    /// process has started.
    private static boolean waitsForStart(LifeRequest request) {
        return request instanceof Start || request instanceof Restart;
    }

    /// Returns whether a request is a `docker kill` that completes as soon as the signal is sent. That applies to
    /// every signal except SIGKILL, after which the request waits for the container's exit.
    private static boolean waitsForSignal(LifeRequest request) {
        return request instanceof Kill kill && kill.signal() != Signals.KILL;
    }

    /// Returns whether the request is a `docker wait` that completes on exit rather than on removal.
    private static boolean waitsForExit(LifeRequest request) {
        return request instanceof Wait wait && wait.condition() != WaitCondition.REMOVED;
    }

    /// Returns the earlier of two times; `other` if no time is planned.
    private static Optional<Instant> earlier(Optional<Instant> planned, Instant other) {
        return planned.filter(time -> time.isBefore(other)).or(() -> Optional.of(other));
    }

    /// Returns whether a timer is set and has expired.
    private static boolean isDue(Optional<Instant> time, Instant now) {
        return time.isPresent() && !now.isBefore(time.get());
    }

    /// Returns the rejection of a request that the container's current state forbids.
    private static Optional<Outcome> conflict(String reason) {
        return Optional.of(rejection(Reason.CONFLICT, reason));
    }

    /// Returns a response that makes the request's caller throw a [ContainersException].
    private static Outcome rejection(Reason reason, String message) {
        return new Refused(new ContainersException(reason, message));
    }
}
