package io.panal.containers.lifecycle;

import static org.assertj.core.api.Assertions.assertThat;

import io.panal.containers.lifecycle.LifeEffect.Outcome;
import io.panal.containers.plan.ContainerState;
import io.panal.containers.plan.ContainersException;
import io.panal.containers.plan.ContainersException.Reason;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BooleanSupplier;

/// Runs a [ContainerLife] against a simulated containerd task, disk, network and clock. Checks the invariants of
/// `design/containers.md#a-containers-life` at each effect.
final class SimulatedContainerHost {
    static final int TERM = 15;

    private enum TaskStatus {
        NONE,
        CREATED,
        RUNNING,
        STOPPED
    }

    /// Injects faults: decides whether the next action fails.
    BooleanSupplier actionFails = () -> false;
    /// Injects faults: decides whether the daemon crashes before the next effect.
    BooleanSupplier daemonCrashes = () -> false;

    private final List<Object> history = new ArrayList<>();
    final List<ContainerEvent> publishedEvents = new ArrayList<>();
    final Map<Long, LifeRequest> pendingRequests = new HashMap<>();
    final Map<Long, Outcome> responses = new HashMap<>();
    /// The process exit events that the simulated containerd has not delivered yet.
    final List<LifeEvent.ProcessEnded> exitReports = new ArrayList<>();

    LifePolicy policy;
    LifeRecord stored = LifeRecord.NEW;
    Instant now = Instant.EPOCH;
    boolean exists = true;
    boolean isConnected;
    boolean hasVolumes = true;
    boolean isDaemonAlive = true;
    int starts;

    private ContainerLife life = new ContainerLife("c", LifeRecord.NEW);
    private TaskStatus task = TaskStatus.NONE;
    private int pid;
    private int code;
    private boolean isFrozen;
    private boolean isKilled;
    /// Indicates that the container's process runs although the start was reported as failed.
    private boolean isStray;
    private boolean isReportedRunning;
    private long lastTicket;
    /// The ticket of the latest request that stopped the container and got a response; 0 after a start.
    private long lastStopTicket;

    SimulatedContainerHost(LifePolicy policy) {
        this.policy = policy;
        deliver(new LifeEvent.Created(policy));
    }

    boolean isRunning() {
        return task == TaskStatus.RUNNING;
    }

    Optional<Instant> wakeAt() {
        return life.wakeAt();
    }

    /// Submits a client request to the state machine.
    ///
    /// @return the request's ticket, which is the key of the outcome in `responses`
    long submit(LifeRequest request) {
        pendingRequests.put(++lastTicket, request);
        deliver(new LifeEvent.RequestReceived(lastTicket, request, now));
        return lastTicket;
    }

    void withdraw(long ticket) {
        pendingRequests.remove(ticket);
        deliver(new LifeEvent.Withdrawn(ticket));
    }

    void update(LifePolicy next) {
        policy = next;
        deliver(new LifeEvent.PolicySet(next));
    }

    /// Lets the container's process exit, unless the process is frozen. Only queues the exit event, so the daemon
    /// is not notified yet.
    void exit(int exitCode) {
        if (isRunning() && !isFrozen) {
            history.add("the process ends");
            task = TaskStatus.STOPPED;
            code = isKilled ? 137 : exitCode;
            exitReports.add(new LifeEvent.ProcessEnded(pid, new LifeEvent.ProcessExit(code, now, false)));
        }
    }

    void exitIfKilled() {
        if (isKilled) {
            exit(137);
        }
    }

    void deliverReports() {
        while (!exitReports.isEmpty()) {
            deliver(exitReports.removeFirst());
        }
    }

    void advanceTime(Duration time) {
        Instant end = now.plus(time);
        while (isDaemonAlive && life.wakeAt().filter(at -> !at.isAfter(end)).isPresent()) {
            now = life.wakeAt().filter(now::isBefore).orElse(now);
            deliver(new LifeEvent.Due());
        }
        now = end;
    }

    void simulatePowerFailure() {
        history.add("power cut");
        isDaemonAlive = false;
        task = TaskStatus.NONE;
        isConnected = false;
        isFrozen = false;
    }

    /// Simulates a daemon restart: rebuilds the state machine from the stored record, as `Containers` and the
    /// engine do at startup.
    void restartDaemon() {
        history.add("new daemon");
        pendingRequests.clear();
        exitReports.clear();
        isDaemonAlive = true;
        stored = stored.withoutPendingRestart();
        isReportedRunning = stored.state().isRunning();
        life = new ContainerLife("c", stored);
        if (task != TaskStatus.NONE || stored.state().isRunning()) {
            submit(new LifeRequest.Check());
        }
        if (policy.isAlways() && !stored.state().isRunning()) {
            lastStopTicket = 0;
        }
        deliver(new LifeEvent.Supervised(policy));
    }

    void deliver(LifeEvent first) {
        Optional<? extends LifeEvent> event = Optional.of(first);
        while (event.isPresent() && isDaemonAlive) {
            history.add(event.get());
            List<LifeEffect> effects = life.on(event.get(), now);
            event = Optional.empty();
            for (LifeEffect effect : effects) {
                assertInvariant(event.isEmpty(), "an action is the last effect");
                isDaemonAlive &= !daemonCrashes.getAsBoolean();
                if (isDaemonAlive) {
                    history.add(effect);
                    event = perform(effect);
                }
            }
        }
    }

    private Optional<LifeEvent.Result> perform(LifeEffect effect) {
        switch (effect) {
            case LifeEffect.Action action -> {
                assertInvariant(
                        exists || action instanceof LifeEffect.DeleteVolumes, "nothing happens to a removed container");
                return Optional.of(actionFails.getAsBoolean() ? fail(action) : execute(action));
            }
            case LifeEffect.Store(LifeRecord record) -> {
                assertInvariant(exists, "nothing is stored for a removed container");
                stored = record;
            }
            case LifeEffect.Tell(ContainerEvent event) -> publish(event);
            case LifeEffect.Respond(long ticket, Outcome outcome) -> respond(ticket, outcome);
            case LifeEffect.Disconnect _ -> {
                assertInvariant(!isRunning() || isStray, "a running container keeps its network");
                isConnected = false;
            }
            case LifeEffect.Adopt _, LifeEffect.Release _ -> {}
        }
        return Optional.empty();
    }

    private LifeEvent.Result fail(LifeEffect.Action action) {
        if (action instanceof LifeEffect.CreateTask) {
            isConnected = true;
        }
        if (action instanceof LifeEffect.StartTask(LifeRecord record)) {
            // containerd may have started the process, and crashed before responding or deleting the task.
            execute(action);
            isStray = actionFails.getAsBoolean();
            task = isStray ? TaskStatus.RUNNING : TaskStatus.NONE;
            stored = record;
        }
        return failureOf(action, Reason.UNAVAILABLE);
    }

    private static LifeEvent.Result failureOf(LifeEffect.Action action, Reason reason) {
        return new LifeEvent.Failed(action, new ContainersException(reason, reason.name()));
    }

    private LifeEvent.Result execute(LifeEffect.Action action) {
        switch (action) {
            case LifeEffect.CreateTask _ -> {
                assertInvariant(!isRunning() || isStray, "a container has one process at a time");
                boolean isInTheWay = task != TaskStatus.NONE;
                isConnected = true;
                isStray = false;
                isKilled = false;
                task = isInTheWay ? TaskStatus.NONE : TaskStatus.CREATED;
                return isInTheWay ? failureOf(action, Reason.CONFLICT) : new LifeEvent.TaskCreated(++pid, now);
            }
            case LifeEffect.StartTask(LifeRecord record) -> start(record);
            case LifeEffect.Signal(int signal, boolean _) -> {
                if (!isRunning()) {
                    return failureOf(action, Reason.MISSING);
                }
                isKilled |= signal == Signals.KILL;
            }
            case LifeEffect.Freeze _, LifeEffect.Thaw _ -> {
                if (!isRunning()) {
                    return failureOf(action, Reason.FAILED);
                }
                isFrozen = action instanceof LifeEffect.Freeze;
            }
            case LifeEffect.InspectTask _ -> {
                return inspect();
            }
            case LifeEffect.DeleteTask _ -> {
                assertInvariant(!isRunning() || isStray, "only a signal ends a process");
                task = TaskStatus.NONE;
            }
            case LifeEffect.DeleteContainer _ -> {
                assertInvariant(!isRunning() || isStray, "a running container is not removed");
                assertInvariant(
                        policy.autoRemoved() || hasPendingRequest(LifeRequest.Remove.class),
                        "only rm and --rm remove a container");
                assertInvariant(!hasPendingRequest(LifeRequest.Restart.class), "a restart does not remove a container");
                exists = false;
                isConnected = false;
                task = TaskStatus.NONE;
            }
            case LifeEffect.DeleteVolumes _ -> hasVolumes = false;
        }
        return new LifeEvent.Succeeded(action, now);
    }

    private void start(LifeRecord record) {
        boolean isAsked = pendingRequests.entrySet().stream()
                .anyMatch(request -> request.getKey() > lastStopTicket
                        && (request.getValue() instanceof LifeRequest.Start
                                || request.getValue() instanceof LifeRequest.Restart));
        assertInvariant(
                isAsked || lastStopTicket == 0,
                "after stop or kill has returned, only a later request starts the container");
        assertInvariant(isAsked || starts > 0, "no policy starts a container that nobody has started");
        stored = record;
        starts++;
        isDaemonAlive &= !daemonCrashes.getAsBoolean();
        task = isDaemonAlive ? TaskStatus.RUNNING : TaskStatus.CREATED;
        lastStopTicket = 0;
    }

    private LifeEvent.Result inspect() {
        return switch (task) {
            case NONE ->
                new LifeEvent.FoundEnded(new LifeEvent.ProcessExit(code = Lifecycle.UNKNOWN_EXIT_CODE, now, false));
            case CREATED -> {
                isReportedRunning = false;
                yield new LifeEvent.FoundUnstarted(now);
            }
            case RUNNING -> new LifeEvent.FoundRunning(pid, isFrozen, now);
            case STOPPED -> new LifeEvent.FoundEnded(new LifeEvent.ProcessExit(code, now, false));
        };
    }

    private void publish(ContainerEvent event) {
        publishedEvents.add(event);
        if (event instanceof ContainerEvent.Started || event instanceof ContainerEvent.Exited) {
            assertInvariant(isReportedRunning == event instanceof ContainerEvent.Exited, "start and die alternate");
            isReportedRunning = !isReportedRunning;
        }
        if (event instanceof ContainerEvent.Exited exited) {
            assertInvariant(
                    !isRunning() && exited.code() == code, "die tells the real exit code of a process that has ended");
        }
    }

    private void respond(long ticket, Outcome outcome) {
        LifeRequest request = pendingRequests.remove(ticket);
        assertInvariant(request != null, "a request has one answer, and a withdrawn one has none");
        responses.put(ticket, outcome);
        if (outcome instanceof LifeEffect.Refused) {
            return;
        }
        boolean isDown = !isRunning() || isStray;
        switch (request) {
            case LifeRequest.Stop _ -> recordStop(ticket, isDown);
            case LifeRequest.Kill(int signal, boolean stops) -> {
                if (stops) {
                    recordStop(ticket, isDown || signal != Signals.KILL);
                }
            }
            case LifeRequest.EndWithHost _ -> assertInvariant(isDown, "the process has ended when the host goes down");
            case LifeRequest.Remove _ -> assertInvariant(!exists, "the container is gone when rm returns");
            case LifeRequest.Start _, LifeRequest.Restart _ ->
                assertInvariant(
                        isRunning() || outcome.equals(new LifeEffect.Done(false)),
                        "the process runs when start returns");
            case LifeRequest.Pause _ -> assertInvariant(isFrozen, "the process is frozen when pause returns");
            case LifeRequest.Unpause _ -> assertInvariant(!isFrozen, "the process goes on when unpause returns");
            case LifeRequest.Wait(WaitCondition condition) ->
                assertInvariant(
                        condition == WaitCondition.REMOVED ? !exists : isDown,
                        "a wait returns when its condition holds");
            case LifeRequest.Check _ -> {}
        }
    }

    private void recordStop(long ticket, boolean isDown) {
        assertInvariant(isDown, "the process has ended when stop returns");
        lastStopTicket = Math.max(lastStopTicket, ticket);
    }

    private boolean hasPendingRequest(Class<? extends LifeRequest> kind) {
        return pendingRequests.values().stream().anyMatch(kind::isInstance);
    }

    /// Stops injecting faults, runs all pending timers and events, and checks the invariants of an idle container.
    void settle() {
        actionFails = () -> false;
        daemonCrashes = () -> false;
        if (!isDaemonAlive && !exists) {
            return;
        }
        if (!isDaemonAlive) {
            restartDaemon();
        }
        for (int round = 0; round < 5; round++) {
            submit(new LifeRequest.Check());
            advanceTime(Duration.ofMinutes(1));
            exitIfKilled();
            deliverReports();
        }
        advanceTime(Duration.ofMinutes(1));
        assertInvariant(!exists || stored.state().isRunning() == isRunning(), "the state agrees with the task");
        assertInvariant(!exists || !stored.restarts().pending(), "a pending restart takes place");
        assertInvariant(!isRunning() || isConnected, "a running container has its network");
        assertInvariant(wakeAt().isEmpty(), "a container at rest needs no thread");
        for (LifeRequest request : pendingRequests.values()) {
            assertInvariant(mayStayPending(request), "each request gets an answer: " + request);
        }
    }

    /// Returns whether a request may remain without a response indefinitely: a wait whose condition is not met, or
    /// a stop or restart without a timeout.
    private boolean mayStayPending(LifeRequest request) {
        return switch (request) {
            case LifeRequest.Wait(WaitCondition condition) ->
                exists && (isRunning() || condition != WaitCondition.NOT_RUNNING);
            case LifeRequest.Stop stop -> isRunning() && stop.grace().isNegative();
            case LifeRequest.Restart restart -> isRunning() && restart.grace().isNegative();
            default -> false;
        };
    }

    ContainerState state() {
        return stored.state();
    }

    void assertInvariant(boolean holds, String invariant) {
        if (!holds) {
            List<String> last = history.stream()
                    .skip(Math.max(0, history.size() - 60))
                    .map(Object::toString)
                    .toList();
            assertThat(holds).as("%s%n%s", invariant, String.join("\n", last)).isTrue();
        }
    }
}
