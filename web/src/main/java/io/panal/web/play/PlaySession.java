package io.panal.web.play;

import io.panal.client.engine.DaemonAddress;
import io.panal.client.json.JsonObject;
import io.panal.core.access.Operation;
import io.panal.http.HttpRefusal;
import io.panal.kernel.system.HeldLock;
import io.panal.kernel.system.Interrupts;
import io.panal.machines.Machines;
import io.panal.machines.model.MachineFailure;
import io.panal.machines.model.MachineName;
import io.panal.machines.model.MachineState;
import io.panal.machines.model.MachineSubnet;
import io.panal.web.play.SwarmObserver.NodeRole;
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
import java.util.stream.IntStream;

/// One session with its machines and their faults.
public final class PlaySession {
    private static final Logger LOG = System.getLogger(PlaySession.class.getName());

    private static final Duration CACHE_VALIDITY = Duration.ofSeconds(3);

    private final SessionStore sessions;
    private final Machines machines;
    private final SessionLimits limits;
    private final Consumer<MachineSubnet> onNetworkReady;
    private final SwarmObserver observer;
    private final MachineEngines engines;
    private final SessionTerminals terminals = new SessionTerminals();
    private final MachineStates states;
    private final SessionOperationRunner operations = new SessionOperationRunner();
    private final ReentrantLock closeLock = new ReentrantLock();
    private volatile SessionRecord record;

    /// @param onNetworkReady runs when the session's network exists
    PlaySession(
            SessionStore sessions,
            SessionRecord record,
            Machines machines,
            SessionLimits limits,
            Consumer<MachineSubnet> onNetworkReady) {
        this.onNetworkReady = onNetworkReady;
        this.sessions = sessions;
        this.record = record;
        this.machines = machines;
        this.limits = limits;
        this.engines = new MachineEngines(machines);
        this.observer = new SwarmObserver(engines);
        this.states = new MachineStates(machines, this::record);
    }

    public String key() {
        return record.key();
    }

    public SessionRecord record() {
        return record;
    }

    public SessionTerminals terminals() {
        return terminals;
    }

    public MachineEngines engines() {
        return engines;
    }

    public MachineShell shell() {
        return new MachineShell(machines::execPrefix);
    }

    /// @throws HttpRefusal 404 if there is no such machine
    public MachineName machine(String name) throws IOException {
        return machines.names().stream()
                .filter(candidate -> candidate.text().equals(name))
                .findFirst()
                .orElseThrow(() -> new HttpRefusal(404, "there is no machine \"%s\" in this session".formatted(name)));
    }

    /// The command of this host that enters a machine. Append the program and its arguments.
    ///
    /// @param terminal whether the program gets a terminal, connected to the caller's own
    public List<String> enterCommand(MachineName name, boolean terminal) throws IOException {
        return machines.execPrefix(name, terminal, List.of("HOME=/root", "TERM=xterm-256color", "LANG=C.UTF-8"));
    }

    /// The command of this host that runs a program in a terminal in a machine.
    public List<String> terminalCommand(MachineName name, List<String> program) throws IOException {
        var command = new ArrayList<>(enterCommand(name, true));
        command.addAll(program);
        return command;
    }

    /// The machine and container of a task.
    public record TaskLocation(MachineName machine, String container) {}

    /// @throws HttpRefusal 409 if the task has no running container
    public TaskLocation locateTask(String id) throws IOException {
        if (!id.matches("[a-z0-9]{1,25}")) {
            throw new HttpRefusal(400, "\"%s\" is not a task's id".formatted(id));
        }
        JsonObject task =
                engines.call(manager(), MachineEngines.SHORT_TIMEOUT, engine -> engine.get(Operation.TASK_INSPECT, id));
        String container = task.text("Status.ContainerStatus.ContainerID");
        if (container.isEmpty() || !task.text("Status.State").equals("running")) {
            throw new HttpRefusal(409, "the task is not running: it is " + task.text("Status.State"));
        }
        JsonObject node = engines.call(
                manager(), MachineEngines.SHORT_TIMEOUT, engine -> engine.get(Operation.NODE_INSPECT, task.text("NodeID")));
        return new TaskLocation(machine(node.text("Description.Hostname")), container);
    }

    public String address(MachineName name) throws IOException {
        return machines.require(name).address().toString();
    }

    /// A running manager of the session's swarm.
    ///
    /// @throws HttpRefusal 409 if none answers
    public MachineName manager() throws IOException {
        return findManager(states.running())
                .orElseThrow(() -> new HttpRefusal(409, "no manager of this session's swarm responds"));
    }

    /// Engines that may know the session's swarm: those of running machines, except unplugged ones, whose
    /// information may be old.
    public List<DaemonAddress> managerCandidates() throws IOException {
        var addresses = new ArrayList<DaemonAddress>();
        for (MachineName name : states.running()) {
            if (!states.hasFault(name, "unplug")) {
                addresses.add(engines.endpoint(name));
            }
        }
        return addresses;
    }

    private Optional<MachineName> findManager(List<MachineName> running) {
        Optional<MachineName> known = observer.manager().filter(running::contains);
        if (known.isEmpty()) {
            observer.poll(running);
        }
        return known.or(observer::manager);
    }

    /// Asks the engines for the information in [#view].
    public void refresh() throws IOException {
        observer.poll(states.running());
    }

    /// Calls [#refresh], unless it was done a moment ago.
    public void refreshIfStale() throws IOException {
        if (observer.age().compareTo(CACHE_VALIDITY) > 0) {
            refresh();
        }
    }

    public SessionView view() throws IOException {
        var now = record;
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
                states.views(observer.last()),
                now.lesson(),
                now.invited(),
                now.student().map(Student::name).orElse(""));
    }

    /// The resources that running machines use, by name.
    public Map<String, Load> loads() throws IOException {
        return states.loads();
    }

    /// Creates everything in a template, in a separate thread.
    ///
    /// @throws HttpRefusal 409 if the session has machines, or is being changed
    public void setUp(SessionTemplate template) throws IOException {
        SessionTemplate validated = template.validate(limits.machines());
        if (!machines.names().isEmpty()) {
            throw new HttpRefusal(409, "this session already has machines: delete them, or create a new session");
        }
        startCreatingMachines(validated.machines().size(), () -> provision(validated), () -> startOver(validated));
    }

    private void provision(SessionTemplate template) throws IOException {
        sessions.markSetupStarted(record, template);
        newProvisioner().provision(template);
        sessions.markSetupFinished(record);
    }

    private void startOver(SessionTemplate template) throws IOException {
        replaceMachines(template);
        updateLessonProgress(now -> now.map(lesson -> LessonProgress.startingAt(lesson.name(), 0)));
    }

    /// Offers to try again if an earlier process failed to form this session, or ended in the middle of it.
    public void restoreFailedSetup() throws IOException {
        sessions.loadUnfinishedTemplate(record)
                .ifPresent(requested ->
                        operations.restoreFailure("the server stopped before this session was ready", () -> startOver(requested)));
    }

    /// Creates one machine in a separate thread.
    ///
    /// @param name empty for the next free one, such as `node1`
    /// @param role empty for a machine outside of the swarm
    /// @return its name
    public String addMachine(String name, String role) throws IOException {
        List<MachineName> existing = machines.names();
        if (existing.size() >= limits.machines()) {
            throw new HttpRefusal(409, "a session has at most %d machines".formatted(limits.machines()));
        }
        String machineName = name.isEmpty() ? nextFreeName(existing) : name;
        if (existing.stream().anyMatch(machine -> machine.text().equalsIgnoreCase(machineName))) {
            throw new HttpRefusal(409, "there already is a machine \"%s\"".formatted(machineName));
        }
        var member = SessionTemplate.Member.plain(machineName, role);
        var _ = new SessionTemplate(
                        "one",
                        Map.of(),
                        List.of(member, SessionTemplate.Member.plain("manager-there", "manager")),
                        List.of(),
                        List.of(),
                        Map.of(),
                        List.of())
                .validate(Integer.MAX_VALUE);
        Optional<MachineName> manager = role.isEmpty() ? Optional.empty() : findManager(states.running());
        if (role.equals("worker") && manager.isEmpty()) {
            throw new HttpRefusal(409, "there is no swarm to join yet: create a manager first");
        }
        startCreatingMachines(1, () -> newProvisioner().addMachines(List.of(member), manager), () -> {
            if (machines.names().contains(MachineName.of(machineName))) {
                removeMachine(machineName);
            }
            runWithMemoryReserved(
                    1,
                    () -> newProvisioner()
                            .addMachines(List.of(member), role.isEmpty() ? Optional.empty() : findManager(states.running())));
        });
        sessions.markSetupFinished(record);
        return machineName;
    }

    /// Replaces all machines by those of a template, in a separate thread.
    ///
    /// @param afterwards work to do in the new machines
    public void recreateFrom(SessionTemplate template, BackgroundOperation afterwards) throws IOException {
        SessionTemplate validated = template.validate(limits.machines());
        BackgroundOperation renewal = () -> {
            replaceMachines(validated);
            afterwards.run();
        };
        operations.start(renewal, renewal);
    }

    private void replaceMachines(SessionTemplate template) throws IOException {
        operations.reportStep(SessionStep.Kind.REMOVE.of("", ""));
        removeAllMachines();
        runWithMemoryReserved(template.machines().size(), () -> provision(template));
    }

    private static void runWithMemoryReserved(int machines, BackgroundOperation operation) throws IOException {
        HostMemory.reserve(machines);
        try {
            operation.run();
        } finally {
            HostMemory.release(machines);
        }
    }

    /// Does the work that has failed again, in a separate thread. Machines that it had created are replaced.
    ///
    /// @throws HttpRefusal 409 unless the last work failed
    public void retry() throws HttpRefusal {
        operations.retry();
    }

    /// Shows the current step to browsers.
    public void reportStep(SessionStep step) {
        operations.reportStep(step);
    }

    private static String nextFreeName(List<MachineName> existing) {
        return IntStream.rangeClosed(1, existing.size() + 1)
                .mapToObj(number -> "node" + number)
                .filter(name -> existing.stream().noneMatch(machine -> machine.text().equals(name)))
                .findFirst()
                .orElseThrow();
    }

    private void startCreatingMachines(int count, BackgroundOperation operation, BackgroundOperation retryOperation) throws IOException {
        HostMemory.reserve(count);
        try {
            operations.start(
                    () -> {
                        try {
                            operation.run();
                        } finally {
                            HostMemory.release(count);
                        }
                    },
                    retryOperation);
        } catch (HttpRefusal busy) {
            HostMemory.release(count);
            throw busy;
        }
    }

    /// The network of its machines. It exists while there are machines.
    public MachineSubnet subnet() throws MachineFailure {
        return SessionStore.subnet(record.number());
    }

    private SessionProvisioner newProvisioner() throws MachineFailure {
        MachineSubnet subnet = subnet();
        return new SessionProvisioner(machines, subnet, limits, new SessionProvisioner.ProgressListener() {
            @Override
            public void onStep(SessionStep step) {
                operations.reportStep(step);
            }

            @Override
            public void onNetworkReady() {
                onNetworkReady.accept(subnet);
            }

            @Override
            public boolean shouldContinue() {
                return !operations.isClosing();
            }
        });
    }

    /// Waits until no work is in progress.
    ///
    /// @param notes gets the progress
    /// @throws IOException if the work failed
    public void await(Consumer<String> notes) throws IOException, InterruptedException {
        operations.await(notes);
    }

    /// Removes a machine. Its node leaves the swarm first, if a manager answers.
    public void removeMachine(String name) throws IOException {
        MachineName machine = machine(name);
        terminals.closeByPrefix(name + "/");
        List<MachineName> others =
                states.running().stream().filter(other -> !other.equals(machine)).toList();
        if (observer.last().roles().containsKey(name)) {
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
        updateRecord(now -> now.withFaults(name, List.of()));
    }

    /// Causes a fault in a machine.
    public void injectFault(String name, FaultSetting requested) throws IOException {
        MachineName machine = machine(name);
        FaultSetting fault = requested.validate();
        switch (fault.kind()) {
            case "kill" -> machines.kill(machine, (_, _) -> {});
            case "stop" -> machines.stop(machine, (_, _) -> {});
            default -> machines.injectFault(machine, fault.toRunningFault().orElseThrow());
        }
        boolean isDown = fault.toRunningFault().isEmpty();
        var faults = new ArrayList<FaultSetting>(isDown ? List.of() : record.faultsOf(name));
        faults.removeIf(existing -> existing.kind().equals(fault.kind()));
        faults.add(fault);
        updateRecord(now -> now.withFaults(name, faults));
    }

    /// Undoes a fault.
    public void repairFault(String name, String kind) throws IOException {
        MachineName machine = machine(name);
        FaultSetting fault = record.faultsOf(name).stream()
                .filter(candidate -> candidate.kind().equals(kind))
                .findFirst()
                .orElseThrow(() -> new HttpRefusal(404, "%s has no fault \"%s\"".formatted(name, kind)));
        if (fault.toRunningFault().isPresent()) {
            machines.clearFault(machine, fault.toRunningFault().orElseThrow());
        }
        var remaining = new ArrayList<>(record.faultsOf(name));
        remaining.remove(fault);
        updateRecord(now -> now.withFaults(name, remaining));
        // The power is back at once, but the machine needs some time to start.
        if (fault.toRunningFault().isEmpty() && machines.state(machine) == MachineState.STOPPED) {
            machines.start(machine, (_, _) -> {});
        }
    }

    /// Switches all machines off or on, in a separate thread.
    public void switchPower(boolean on) throws IOException {
        BackgroundOperation switching = () -> {
            for (MachineName name : on ? machines.names() : machines.names().reversed()) {
                operations.reportStep((on ? SessionStep.Kind.START : SessionStep.Kind.STOP).of(name.text(), ""));
                MachineState state = machines.state(name);
                if (on && state == MachineState.STOPPED) {
                    machines.start(name, (_, _) -> {});
                } else if (!on && state == MachineState.RUNNING) {
                    machines.stop(name, (_, _) -> {});
                }
                updateRecord(now -> now.withFaults(name.text(), List.of()));
            }
        };
        operations.start(switching, switching);
        sessions.markSetupFinished(record);
    }

    /// Changes the session's record.
    public synchronized void updateRecord(UnaryOperator<SessionRecord> change) throws IOException {
        SessionRecord next = change.apply(record);
        sessions.save(next);
        record = next;
    }

    /// Allows the teacher to open the terminals, or withdraws this.
    public void inviteTeacher(boolean isInvited) throws IOException {
        updateRecord(before -> before.withTeacherInvited(isInvited));
    }

    /// Shows another step of a lesson.
    ///
    /// @return whether these machines have not begun it yet, so its scripts must be started
    public synchronized boolean selectLessonStep(String lesson, int step) throws IOException {
        LessonProgress before = record.lesson()
                .filter(progress -> progress.name().equals(lesson))
                .orElse(new LessonProgress(lesson, step, List.of(), List.of(), Optional.empty()));
        boolean isReady = operations.state().isEmpty() && !machines.names().isEmpty();
        boolean isNew = isReady && !before.begun().contains(step);
        updateRecord(now -> now.withLesson(Optional.of(before.withCurrentStep(step, isNew))));
        return isNew;
    }

    /// Changes the session's progress in its lesson.
    public void updateLessonProgress(UnaryOperator<Optional<LessonProgress>> change) throws IOException {
        updateRecord(now -> now.withLesson(change.apply(now.lesson())));
    }

    public void extend(Instant now) throws IOException {
        updateRecord(before -> before.withExpiry(now.plus(limits.lifetime())));
    }

    /// A template that creates another session like this one.
    public SessionTemplate exportTemplate(String name, Map<String, String> title) throws IOException {
        var members = new ArrayList<SessionTemplate.Member>();
        observer.poll(states.running());
        for (MachineName machine : machines.names()) {
            NodeRole observed = observer.last().roles().getOrDefault(machine.text(), NodeRole.NONE);
            members.add(SessionTemplate.Member.plain(machine.text(), observed.role()));
        }
        return observer.manager().isPresent()
                ? new TemplateExporter(engines, observer.manager().orElseThrow()).export(name, title, members)
                : new SessionTemplate(name, title, members, List.of(), List.of(), Map.of(), List.of());
    }

    /// Removes all machines and the record. Work in progress fails without them, and this waits for its end.
    void close() throws IOException {
        try (var _ = HeldLock.lock(closeLock)) {
            if (sessions.exists(record)) {
                destroy();
            }
        }
    }

    private void destroy() throws IOException {
        Thread making = operations.close();
        terminals.close();
        removeAllMachines();
        Interrupts.runOrFail(making::join, "interrupted while a session closes");
        removeAllMachines();
        machines.tidy();
        deleteRecord();
    }

    /// Nobody may be writing the record at this time.
    private synchronized void deleteRecord() throws IOException {
        sessions.remove(record);
    }

    /// Removes all machines. They need not leave their swarm, because all of it is removed.
    private void removeAllMachines() throws IOException {
        for (MachineName name : states.running()) {
            runIgnoringStoppedMachine(name, () -> machines.kill(name, (_, _) -> {}));
        }
        for (MachineName name : machines.names()) {
            terminals.closeByPrefix(name + "/");
            runIgnoringStoppedMachine(name, () -> machines.remove(name));
            updateRecord(now -> now.withFaults(name.text(), List.of()));
        }
        observer.poll(List.of());
    }

    /// Other processes may stop or remove a machine at the same time.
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
