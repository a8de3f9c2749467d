package io.panal.web.play;

import io.panal.api.model.TaskState;
import io.panal.api.reason.NodeText;
import io.panal.api.reason.RefusalText;
import io.panal.api.reason.RequestText;
import io.panal.api.request.Operation;
import io.panal.client.engine.DaemonAddress;
import io.panal.client.view.NodeView;
import io.panal.client.view.TaskView;
import io.panal.http.HttpRefusal;
import io.panal.kernel.system.HeldLock;
import io.panal.kernel.system.Interrupts;
import io.panal.machines.Machines;
import io.panal.machines.model.MachineFailure;
import io.panal.machines.model.MachineName;
import io.panal.machines.model.MachineSubnet;
import io.panal.web.play.SessionView.Load;
import io.panal.web.terminal.SessionTerminals;
import java.io.IOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;

/// Controls one playground session: shows, switches and removes its machines, and keeps its record.
public final class PlaySession {
    private static final Logger LOG = System.getLogger(PlaySession.class.getName());

    /// The age after which the cached swarm roles and ports are polled again.
    private static final Duration CACHE_VALIDITY = Duration.ofSeconds(3);

    /// Persists this playground session's record on disk.
    private final SessionStore sessions;
    /// Creates, starts and removes this playground session's machines.
    private final Machines machines;
    /// The session's limits on machine count, resources and lifetime.
    private final SessionLimits limits;
    /// Polls and caches the machines' swarm roles and published ports.
    private final SwarmObserver observer;
    /// Sends Engine API requests to the daemons in this session's machines.
    private final MachineEngines engines;
    /// The open browser terminals of this playground session.
    private final SessionTerminals terminals = new SessionTerminals();
    /// Reports each machine's power state and resource usage.
    private final MachineStates states;
    /// Runs long actions, such as creating machines, one at a time in the background.
    private final SessionOperationRunner operations;

    private final SessionSetup setup;
    /// Serializes concurrent attempts to delete this playground session.
    private final ReentrantLock closeLock = new ReentrantLock();
    /// The playground session's persistent data: key, expiry, injected faults and lesson progress.
    private volatile SessionRecord record;

    /// Opens a stored session.
    ///
    /// @param onNetworkReady a callback that runs when the session's network exists
    PlaySession(
            SessionStore sessions,
            SessionRecord record,
            Machines machines,
            SessionLimits limits,
            Consumer<MachineSubnet> onNetworkReady) {
        this.setup = new SessionSetup(this, sessions, machines, limits, onNetworkReady);
        this.operations = setup.operations();
        this.sessions = sessions;
        this.record = record;
        this.machines = machines;
        this.limits = limits;
        this.engines = new MachineEngines(machines);
        this.observer = new SwarmObserver(engines);
        this.states = new MachineStates(machines, this::record);
    }

    /// Returns the secret key that identifies this session in URLs, and grants full access.
    public String key() {
        return record.key();
    }

    /// Returns the session's current stored data.
    public SessionRecord record() {
        return record;
    }

    /// Returns the registry of the open browser terminals in this session.
    public SessionTerminals terminals() {
        return terminals;
    }

    /// Returns the client for the daemons in this session's machines.
    public MachineEngines engines() {
        return engines;
    }

    public SessionSetup setup() {
        return setup;
    }

    /// Returns the faults of this session's machines.
    public SessionFaults faults() {
        return new SessionFaults(this, machines);
    }

    /// Returns a runner for commands in this session's machines.
    public MachineShell shell() {
        return new MachineShell(machines::execPrefix);
    }

    /// Looks up a machine of this session by name.
    ///
    /// @throws HttpRefusal 404 if there is no such machine
    public MachineName machine(String name) throws IOException {
        return machines.names().stream()
                .filter(candidate -> candidate.text().equals(name))
                .findFirst()
                .orElseThrow(() -> new HttpRefusal(404, RefusalText.NO_SUCH_MACHINE.format(name)));
    }

    /// Returns the host command prefix that enters a machine. The caller appends the program and arguments.
    ///
    /// @param terminal whether the program gets a terminal, connected to the caller's terminal
    public List<String> enterCommand(MachineName name, boolean terminal) throws IOException {
        return machines.execPrefix(name, terminal, List.of("HOME=/root", "TERM=xterm-256color", "LANG=C.UTF-8"));
    }

    /// Returns the full host command that runs a program with a terminal in a machine.
    public List<String> terminalCommand(MachineName name, List<String> program) throws IOException {
        var command = new ArrayList<>(enterCommand(name, true));
        command.addAll(program);
        return command;
    }

    /// The machine on which a task runs, and the id of the task's container.
    public record TaskLocation(MachineName machine, String container) {}

    /// Finds the machine and container of a running task.
    ///
    /// @throws HttpRefusal 400 for a malformed id; 409 if the task has no running container
    public TaskLocation locateTask(String id) throws IOException {
        if (!id.matches("[a-z0-9]{1,25}")) {
            throw new HttpRefusal(400, "\"%s\" is not a task's id".formatted(id));
        }
        TaskView task = engines.call(
                manager(),
                MachineEngines.SHORT_TIMEOUT,
                engine -> new TaskView(engine.get(Operation.TASK_INSPECT, id)));
        String container = task.containerId();
        if (container.isEmpty() || !task.hasState(TaskState.RUNNING)) {
            throw new HttpRefusal(409, RequestText.TASK_IS_NOT_RUNNING.format(task.stateWord()));
        }
        NodeView node = engines.call(
                manager(),
                MachineEngines.SHORT_TIMEOUT,
                engine -> new NodeView(engine.get(Operation.NODE_INSPECT, task.nodeId())));
        return new TaskLocation(machine(node.hostname()), container);
    }

    /// Returns a machine's IP address in the session's network.
    public String address(MachineName name) throws IOException {
        return machines.require(name).address().toString();
    }

    /// Returns a running manager of the session's swarm.
    ///
    /// @throws HttpRefusal 409 if no manager responds
    public MachineName manager() throws IOException {
        return findManager().orElseThrow(() -> new HttpRefusal(409, NodeText.NO_MANAGER.format()));
    }

    /// Returns the daemon addresses to try for the shown swarm's state: its running managers except the unplugged
    /// ones, whose state may be stale.
    public List<DaemonAddress> managerCandidates() throws IOException {
        refreshIfStale();
        var addresses = new ArrayList<DaemonAddress>();
        for (MachineName name : states.running()) {
            if (observer.last().isShownManager(name) && !states.hasFault(name, "unplug")) {
                addresses.add(engines.endpoint(name));
            }
        }
        return addresses;
    }

    /// Makes the map and the dashboard show the swarm of this manager.
    ///
    /// @throws HttpRefusal 409 if the machine is no manager
    public void showSwarmOf(MachineName manager) throws IOException {
        refresh();
        if (!observer.show(manager)) {
            throw new HttpRefusal(409, RefusalText.MACHINE_IS_NO_MANAGER.format(manager));
        }
    }

    /// Returns how often the shown swarm has ended, or has been replaced by another.
    public int swarmChangeCount() {
        return observer.last().changeCount();
    }

    Optional<MachineName> findManager() throws IOException {
        return findManager(states.running());
    }

    /// Returns a swarm manager among the running machines. Polls the daemons unless the cached manager still runs.
    private Optional<MachineName> findManager(List<MachineName> running) {
        Optional<MachineName> known = observer.last().manager().filter(running::contains);
        if (known.isEmpty()) {
            observer.poll(running);
        }
        return known.or(() -> observer.last().manager().filter(running::contains));
    }

    /// Polls the daemons for the swarm roles and published ports that [#view] reports.
    public void refresh() throws IOException {
        observer.poll(states.running());
    }

    /// Calls [#refresh] if the last poll is more than three seconds old.
    public void refreshIfStale() throws IOException {
        if (observer.age().compareTo(CACHE_VALIDITY) > 0) {
            refresh();
        }
    }

    /// Returns the session's API representation, with the swarm roles and ports from the last poll.
    public SessionView view() throws IOException {
        var now = record;
        SessionSwarms swarms = observer.last();
        return new SessionView(
                now.key(),
                now.name(),
                operations.state().isEmpty() ? "ready" : operations.state(),
                now.createdAt(),
                now.endsAt(),
                limits.machines(),
                operations.statusMessage(),
                operations.canRetry(),
                operations.step(),
                states.views(swarms),
                swarms.otherManagers().stream().map(MachineName::text).toList(),
                now.lesson(),
                now.invited(),
                now.student().map(Student::name).orElse(""));
    }

    /// Measures the CPU and memory usage of the running machines, by machine name.
    public Map<String, Load> loads() throws IOException {
        return states.loads();
    }

    /// Restarts the failed background operation. The machines from the failed attempt are replaced.
    ///
    /// @throws HttpRefusal 409 unless the last operation failed
    public void retry() throws HttpRefusal {
        operations.retry();
    }

    /// Sets the current step of the background operation, which browsers display as progress.
    public void reportStep(SessionStep step) {
        operations.reportStep(step);
    }

    /// Returns the subnet of the session's machines. The network exists only while the session has machines.
    public MachineSubnet subnet() throws MachineFailure {
        return SessionStore.subnet(record.number());
    }

    /// Blocks until no background operation is running.
    ///
    /// @param notes a callback for progress messages
    /// @throws IOException if the operation failed
    public void await(Consumer<String> notes) throws IOException, InterruptedException {
        operations.await(notes);
    }

    /// Closes a machine's terminals and deletes the machine. The node is first removed from the swarm, if a
    /// manager responds.
    public void removeMachine(String name) throws IOException {
        MachineName machine = machine(name);
        terminals.closeByPrefix(name + "/");
        List<MachineName> others = states.running().stream()
                .filter(other -> !other.equals(machine))
                .toList();
        if (observer.last().isShown(machine)) {
            try {
                Optional<MachineName> manager = findManager(others);
                if (manager.isPresent()) {
                    new SwarmEnrollment(engines).removeNode(manager.orElseThrow(), machine);
                }
            } catch (IOException failure) {
                LOG.log(
                        Level.INFO,
                        () -> "node stays in the swarm machine=%s reason=%s".formatted(name, failure.getMessage()));
            }
        }
        machines.remove(machine);
        observer.forget(machine);
        updateRecord(now -> now.withFaults(name, List.of()));
    }

    /// Starts or stops all machines in the background. The faults of the switched machines end.
    public void switchPower(boolean on) throws IOException {
        BackgroundOperation switching = () -> {
            for (MachineName name : on ? machines.names() : machines.names().reversed()) {
                operations.reportStep((on ? SessionStep.Kind.START : SessionStep.Kind.STOP).of(name.text(), ""));
                if (on) {
                    faults().switchOn(name);
                } else {
                    faults().switchOff(name);
                }
            }
        };
        operations.start(switching, switching);
        sessions.markSetupFinished(record);
    }

    /// Applies a change to the session's record under the lock, and saves the record to disk.
    public synchronized void updateRecord(UnaryOperator<SessionRecord> change) throws IOException {
        SessionRecord next = change.apply(record);
        sessions.save(next);
        record = next;
    }

    /// Grants or revokes the teacher's access to this session's terminals.
    public void inviteTeacher(boolean isInvited) throws IOException {
        updateRecord(before -> before.withTeacherInvited(isInvited));
    }

    /// Stores a lesson's step as the session's current step.
    ///
    /// @return whether the machines are ready and the step has not begun there yet, so that the caller must start
    ///     the step's scripts
    public synchronized boolean selectLessonStep(String lesson, int step) throws IOException {
        LessonProgress before = record.lesson()
                .filter(progress -> progress.name().equals(lesson))
                .orElse(new LessonProgress(lesson, step, List.of(), List.of(), Optional.empty(), Map.of()));
        boolean isReady = operations.state().isEmpty() && !machines.names().isEmpty();
        boolean isNew = isReady && !before.begun().contains(step);
        updateRecord(now -> now.withLesson(Optional.of(before.withCurrentStep(step, isNew))));
        return isNew;
    }

    /// Applies a change to the session's lesson progress, and saves the record.
    public void updateLessonProgress(UnaryOperator<Optional<LessonProgress>> change) throws IOException {
        updateRecord(now -> now.withLesson(change.apply(now.lesson())));
    }

    /// Moves the session's expiry to one full lifetime after `now`.
    public void extend(Instant now) throws IOException {
        updateRecord(before -> before.withExpiry(now.plus(limits.lifetime())));
    }

    /// Returns a template that recreates this session's machines, roles, networks and services.
    public SessionTemplate exportTemplate(String name, Map<String, String> title) throws IOException {
        var members = new ArrayList<SessionTemplate.Member>();
        refresh();
        SessionSwarms swarms = observer.last();
        for (MachineName machine : machines.names()) {
            String role = swarms.isShown(machine) ? swarms.roleOf(machine) : "";
            members.add(SessionTemplate.Member.plain(machine.text(), role));
        }
        return swarms.manager().isPresent()
                ? new TemplateExporter(engines, swarms.manager().orElseThrow()).export(name, title, members)
                : new SessionTemplate(
                        name, title, members, List.of(), List.of(), List.of(), List.of(), Map.of(), List.of());
    }

    /// Deletes all machines and the session's record; idempotent. A running operation fails without the machines,
    /// and this method waits for that failure.
    void close() throws IOException {
        try (var _ = HeldLock.lock(closeLock)) {
            if (sessions.exists(record)) {
                destroy();
            }
        }
    }

    /// Closes the terminals, deletes all machines, waits for any background action, and deletes the session's
    /// record.
    private void destroy() throws IOException {
        Thread making = operations.close();
        terminals.close();
        removeAllMachines();
        Interrupts.runOrFail(making::join, "interrupted while a session closes");
        removeAllMachines();
        machines.tidy();
        deleteRecord();
    }

    /// Deletes the stored session, under the lock that excludes concurrent writes of the record.
    private synchronized void deleteRecord() throws IOException {
        sessions.remove(record);
    }

    /// Kills and deletes all machines. The nodes need not leave the swarm, because the whole swarm is removed.
    void removeAllMachines() throws IOException {
        for (MachineName name : states.running()) {
            runIgnoringStoppedMachine(name, () -> machines.kill(name, (_, _) -> {}));
        }
        for (MachineName name : machines.names()) {
            terminals.closeByPrefix(name + "/");
            runIgnoringStoppedMachine(name, () -> machines.remove(name));
            observer.forget(name);
            updateRecord(now -> now.withFaults(name.text(), List.of()));
        }
    }

    /// Runs an operation on a machine, and ignores a failure if the machine is no longer running. Other processes
    /// may stop or remove the machine concurrently.
    private void runIgnoringStoppedMachine(MachineName name, BackgroundOperation operation) throws IOException {
        try {
            operation.run();
        } catch (MachineFailure failed) {
            if (states.running().contains(name)) {
                throw failed;
            }
        }
    }
}
