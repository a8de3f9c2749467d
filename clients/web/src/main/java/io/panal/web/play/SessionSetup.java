package io.panal.web.play;

import io.panal.api.reason.RefusalText;
import io.panal.http.HttpRefusal;
import io.panal.machines.Machines;
import io.panal.machines.model.MachineFailure;
import io.panal.machines.model.MachineName;
import io.panal.machines.model.MachineSubnet;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.IntStream;

/// Creates a playground session's machines in the background: from a template, or one at a time.
public final class SessionSetup {
    private final PlaySession session;
    private final SessionStore sessions;
    private final Machines machines;
    private final SessionLimits limits;
    private final SessionOperationRunner operations = new SessionOperationRunner();
    /// Runs once the session's subnet exists, so that the registry mirror can listen there.
    private final Consumer<MachineSubnet> onNetworkReady;

    SessionSetup(
            PlaySession session,
            SessionStore sessions,
            Machines machines,
            SessionLimits limits,
            Consumer<MachineSubnet> onNetworkReady) {
        this.session = session;
        this.sessions = sessions;
        this.machines = machines;
        this.limits = limits;
        this.onNetworkReady = onNetworkReady;
    }

    SessionOperationRunner operations() {
        return operations;
    }

    /// Starts provisioning a template's machines and workloads in the background.
    ///
    /// @throws HttpRefusal 409 if the session has machines or another operation is running; 507 if the host lacks
    ///     memory
    public void setUp(SessionTemplate template) throws IOException {
        SessionTemplate validated = template.validate(limits.machines());
        if (!machines.names().isEmpty()) {
            throw new HttpRefusal(409, RefusalText.SESSION_HAS_MACHINES.format());
        }
        startCreatingMachines(validated.machines().size(), () -> provision(validated), () -> startOver(validated));
    }

    /// Sets up the session's machines and swarm from a template. The session is marked as unfinished on disk until
    /// the setup succeeds.
    private void provision(SessionTemplate template) throws IOException {
        sessions.markSetupStarted(session.record(), template);
        newProvisioner().provision(template);
        sessions.markSetupFinished(session.record());
    }

    /// Recreates all machines from the template, and resets the lesson to the first step.
    private void startOver(SessionTemplate template) throws IOException {
        replaceMachines(template);
        session.updateLessonProgress(now -> now.map(lesson -> LessonProgress.startingAt(lesson.name(), 0)));
    }

    /// Enables a retry if a previous server process failed or exited while provisioning this session.
    public void restoreFailedSetup() throws IOException {
        sessions.loadUnfinishedTemplate(session.record())
                .ifPresent(requested -> operations.restoreFailure(
                        RefusalText.SESSION_INTERRUPTED.format(), () -> startOver(requested)));
    }

    /// Starts creating one machine in the background.
    ///
    /// @param name the machine's name; empty for the next free name, such as `node1`
    /// @param role the swarm role; empty for a machine outside the swarm
    /// @return the machine's name
    /// @throws HttpRefusal 409 if the session is full or busy, the name is taken, or a worker has no swarm to join
    public String addMachine(String name, String role) throws IOException {
        List<MachineName> existing = machines.names();
        if (existing.size() >= limits.machines()) {
            throw new HttpRefusal(409, RefusalText.TOO_MANY_MACHINES.format(limits.machines()));
        }
        String machineName = name.isEmpty() ? nextFreeName(existing) : name;
        if (existing.stream().anyMatch(machine -> machine.text().equalsIgnoreCase(machineName))) {
            throw new HttpRefusal(409, RefusalText.MACHINE_EXISTS.format(machineName));
        }
        var member = SessionTemplate.Member.plain(machineName, role);
        var _ = new SessionTemplate(
                        "one",
                        Map.of(),
                        List.of(member, SessionTemplate.Member.plain("manager-there", "manager")),
                        List.of(),
                        List.of(),
                        List.of(),
                        List.of(),
                        Map.of(),
                        List.of())
                .validate(Integer.MAX_VALUE);
        Optional<MachineName> manager = role.isEmpty() ? Optional.empty() : session.findManager();
        if (role.equals("worker") && manager.isEmpty()) {
            throw new HttpRefusal(409, RefusalText.NO_SWARM_TO_JOIN.format());
        }
        startCreatingMachines(1, () -> newProvisioner().addMachines(List.of(member), manager), () -> {
            if (machines.names().contains(MachineName.of(machineName))) {
                session.removeMachine(machineName);
            }
            runWithMemoryReserved(
                    1,
                    () -> newProvisioner()
                            .addMachines(List.of(member), role.isEmpty() ? Optional.empty() : session.findManager()));
        });
        sessions.markSetupFinished(session.record());
        return machineName;
    }

    /// Starts replacing all machines with the machines of a template, in the background.
    ///
    /// @param afterwards an operation to run once the new machines are ready
    public void recreateFrom(SessionTemplate template, BackgroundOperation afterwards) throws IOException {
        SessionTemplate validated = template.validate(limits.machines());
        BackgroundOperation renewal = () -> {
            replaceMachines(validated);
            afterwards.run();
        };
        operations.start(renewal, renewal);
    }

    /// Deletes all of the session's machines, and provisions the template from scratch.
    private void replaceMachines(SessionTemplate template) throws IOException {
        operations.reportStep(SessionStep.Kind.REMOVE.of("", ""));
        session.removeAllMachines();
        runWithMemoryReserved(template.machines().size(), () -> provision(template));
    }

    /// Runs an action that creates `machines` playground machines, with host memory reserved meanwhile.
    private static void runWithMemoryReserved(int machines, BackgroundOperation operation) throws IOException {
        HostMemory.reserve(machines);
        try {
            operation.run();
        } finally {
            HostMemory.release(machines);
        }
    }

    /// Returns the first unused machine name of `node1`, `node2` and so on.
    private static String nextFreeName(List<MachineName> existing) {
        return IntStream.rangeClosed(1, existing.size() + 1)
                .mapToObj(number -> "node" + number)
                .filter(name ->
                        existing.stream().noneMatch(machine -> machine.text().equals(name)))
                .findFirst()
                .orElseThrow();
    }

    /// Reserves memory for `count` machines, and starts the background operation that creates the machines.
    private void startCreatingMachines(int count, BackgroundOperation operation, BackgroundOperation retryOperation)
            throws IOException {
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

    /// Creates the provisioner of this session's machines, which reports progress to the session and stops when
    /// the session closes.
    private SessionProvisioner newProvisioner() throws MachineFailure {
        MachineSubnet subnet = session.subnet();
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
}
