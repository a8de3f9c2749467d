package io.panal.machines;

import io.panal.machines.host.FaultScript;
import io.panal.machines.host.LocalHost;
import io.panal.machines.host.Requirements;
import io.panal.machines.model.CommandResult;
import io.panal.machines.model.Driver;
import io.panal.machines.model.Fault;
import io.panal.machines.model.Machine;
import io.panal.machines.model.MachineFailure;
import io.panal.machines.model.MachineListing;
import io.panal.machines.model.MachineName;
import io.panal.machines.model.MachinePlan;
import io.panal.machines.model.MachineSite;
import io.panal.machines.model.MachineState;
import io.panal.machines.model.MachineSubnet;
import io.panal.machines.model.MachineUsage;
import io.panal.machines.model.ReportedEngine;
import io.panal.machines.model.StepProgress;
import io.panal.machines.store.ExclusiveFileLock;
import io.panal.machines.store.MachineFolder;
import io.panal.machines.store.MachineStorage;
import io.panal.machines.store.MachineConfigJson;
import io.panal.machines.store.StoreJson;
import io.panal.machines.tls.DaemonProbe;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/// The machines of one storage. Several threads and processes may create, start, stop and remove them at once.
///
/// A [MachineFailure] is something that the user can solve, and its message is for the user. Any other
/// [IOException] is a problem of the host.
public final class Machines {
    /// The last step of a creation.
    public static final String UP = "Docker is up and running!";

    /// The beginning of the step that is repeated while a machine's daemon is slow to answer.
    public static final String WAITING = "Waiting for the daemon";

    private final MachineSite site;
    private final MachineStorage storage;
    private final StorageLocks locks;
    private final MachineCreation creation;
    private final Hosts hosts;

    private Machines(MachineSite site) {
        this.site = site;
        this.storage = new MachineStorage(site.storage());
        this.locks = new StorageLocks(site);
        this.creation = new MachineCreation(site, storage);
        this.hosts = new Hosts(site, storage);
    }

    /// Opens a storage. Its directory is created by the first [#create].
    ///
    /// @throws MachineFailure unless this process runs as root
    public static Machines at(MachineSite site) throws IOException {
        Requirements.requireRoot();
        return new Machines(site);
    }

    /// Creates a machine and waits until its daemon answers over TLS.
    ///
    /// Removes first what an interrupted creation of the same name left behind. If the machine cannot be set up,
    /// everything of it is removed. If only its daemon does not answer, the machine stays, incomplete, so that the
    /// user can look into it.
    public Machine create(MachinePlan plan, StepProgress progress) throws IOException {
        return creation.create(plan, progress, () -> {});
    }

    /// Creates several machines at once; they get their addresses in the order of the list.
    ///
    /// @throws MachineFailure after all have finished, with one line for each that failed
    public void create(List<MachinePlan> plans, StepProgress progress) throws IOException {
        creation.createAll(plans, progress);
    }

    /// Starts a stopped machine, with its address and data, and waits until its daemon answers.
    ///
    /// @throws MachineFailure if it is already running
    public void start(MachineName name, StepProgress progress) throws IOException {
        ExclusiveFileLock.runLocked(locks.ofMachine(name), _ -> {
            var machine = require(name);
            progress.report(name, "Starting \"%s\"...".formatted(name));
            if (hosts.of(machine).isRunning()) {
                throw new MachineFailure("Machine \"%s\" is already running.".formatted(name));
            }
            hosts.of(machine).start().await(line -> progress.report(name, line));
            markComplete(machine);
            progress.report(name, "Machine \"%s\" was started.".formatted(name));
        });
    }

    /// Shuts the machine down: first its daemon, then everything else.
    ///
    /// @throws MachineFailure if it is already stopped
    public void stop(MachineName name, StepProgress progress) throws IOException {
        ExclusiveFileLock.runLocked(locks.ofMachine(name), _ -> {
            var machine = require(name);
            progress.report(name, "Stopping \"%s\"...".formatted(name));
            requireRunning(machine);
            markComplete(machine);
            hosts.of(machine).stop();
            progress.report(name, "Machine \"%s\" was stopped.".formatted(name));
        });
    }

    /// Cuts the machine's power.
    ///
    /// @throws MachineFailure if it is already stopped
    public void kill(MachineName name, StepProgress progress) throws IOException {
        ExclusiveFileLock.runLocked(locks.ofMachine(name), _ -> {
            var machine = require(name);
            progress.report(name, "Killing \"%s\"...".formatted(name));
            requireRunning(machine);
            markComplete(machine);
            hosts.of(machine).kill();
            progress.report(name, "Machine \"%s\" was killed.".formatted(name));
        });
    }

    /// Shuts the machine down if it is running, and starts it.
    public void restart(MachineName name, StepProgress progress) throws IOException {
        ExclusiveFileLock.runLocked(locks.ofMachine(name), _ -> {
            var machine = require(name);
            progress.report(name, "Restarting \"%s\"...".formatted(name));
            hosts.of(machine).restart().await(line -> progress.report(name, line));
            markComplete(machine);
            progress.report(name, "Machine \"%s\" was restarted.".formatted(name));
        });
    }

    /// Removes a machine and its disk, even if it is running or its record is unreadable. Network and certificates
    /// are removed with the last machine.
    public void remove(MachineName name) throws IOException {
        requireExisting(name);
        ExclusiveFileLock.runLocked(locks.ofMachine(name), lock -> {
            requireExisting(name);
            new MachineRemoval(site, storage).remove(name, lock);
        });
    }

    /// Removes what a creation left that was interrupted before its machine existed. Does nothing while there are
    /// machines.
    public void tidy() throws IOException {
        new MachineRemoval(site, storage).removeUnusedResources();
    }

    /// Replaces the certificates of the machine's server, and restarts a running daemon to use them.
    public void renewCertificate(MachineName name) throws IOException {
        ExclusiveFileLock.runLocked(locks.ofMachine(name), _ -> {
            var machine = require(name);
            creation.certify(machine);
            hosts.of(machine).reloadCertificates();
        });
    }

    /// All names in alphabetical order, including those of unfinished creations.
    public List<MachineName> names() throws IOException {
        return List.copyOf(storage.names());
    }

    /// The networks that machines are on.
    public Set<MachineSubnet> subnets() throws IOException {
        var subnets = new LinkedHashSet<MachineSubnet>();
        for (var name : storage.names()) {
            storage.load(name).flatMap(machine -> machine.plan().subnet()).ifPresent(subnets::add);
        }
        return subnets;
    }

    /// The machine's record.
    ///
    /// @throws MachineFailure if no machine has this name
    public Machine require(MachineName name) throws IOException {
        requireExisting(name);
        return storage.load(name).orElseThrow(() -> MachineFailure.notFound(name.text()));
    }

    /// Whether the machine runs, without asking its engine.
    public MachineState state(MachineName name) throws IOException {
        return state(require(name));
    }

    /// The machine as `ls` shows it. A running machine's engine is asked for its version and role.
    ///
    /// @param timeout the time limit for connecting to the engine, and again for its answer
    public MachineListing listing(MachineName name, Duration timeout) throws IOException {
        var startNanos = System.nanoTime();
        Optional<Machine> record;
        try {
            record = storage.load(name);
        } catch (MachineFailure unreadable) {
            return new MachineListing(
                    name,
                    Optional.empty(),
                    MachineState.ERROR,
                    Optional.empty(),
                    unreadable.getMessage(),
                    Duration.ZERO);
        }
        if (record.isEmpty()) {
            return new MachineListing(
                    name, record, MachineState.ERROR, Optional.empty(), unfinishedCreationMessage(name), Duration.ZERO);
        }
        var machine = record.orElseThrow();
        var state = state(machine);
        var engine = Optional.<ReportedEngine>empty();
        var error = state == MachineState.ERROR ? unfinishedCreationMessage(name) : "";
        if (state == MachineState.RUNNING) {
            try {
                var reportedEngine = queryEngine(machine, timeout);
                engine = Optional.of(reportedEngine);
                error = reportedEngine.warning();
            } catch (IOException failure) {
                error = "Unable to query docker version: " + failure.getMessage();
            }
        }
        return new MachineListing(name, record, state, engine, error, Duration.ofNanos(System.nanoTime() - startNanos));
    }

    /// The output of `inspect`: the record in docker-machine's format.
    public Map<String, Object> inspect(MachineName name) throws IOException {
        return MachineConfigJson.write(require(name), storage);
    }

    /// Asks a running machine's engine for its version and role.
    public ReportedEngine queryEngine(Machine machine, Duration timeout) throws IOException {
        var engine = new InetSocketAddress(machine.address().toString(), Machine.ENGINE_PORT);
        var response = DaemonProbe.fromCertificates(folder(machine).path()).fetch(engine, "/info", timeout);
        var info = StoreJson.read(response);
        if (!(info.get("ServerVersion") instanceof String version)) {
            throw new IOException("the engine reports no version");
        }
        var role = "";
        if (info.get("Swarm") instanceof Map<?, ?> swarm && "active".equals(swarm.get("LocalNodeState"))) {
            role = Boolean.TRUE.equals(swarm.get("ControlAvailable")) ? "manager" : "worker";
        }
        var warnings = new ArrayList<String>();
        if (info.get("Warnings") instanceof List<?> reportedWarnings) {
            reportedWarnings.forEach(warning -> warnings.add(String.valueOf(warning).replaceFirst("^WARNING: ", "")));
        }
        return new ReportedEngine(version, role, String.join("; ", warnings));
    }

    /// Runs a program in a machine as root, without input, and collects its output.
    ///
    /// @throws MachineFailure if the machine is not running
    public CommandResult execute(MachineName name, List<String> arguments) throws IOException {
        return requireRunningHost(name).execute(arguments);
    }

    /// The command of this host that runs a program in a running machine: as root, or over SSH as the user given at
    /// the machine's creation.
    ///
    /// @param terminal    whether the program gets a terminal, connected to the caller's own
    /// @param environment entries of the form `NAME=value`
    public List<String> command(MachineName name, boolean terminal, List<String> environment, List<String> words)
            throws IOException {
        return requireRunningHost(name).command(terminal, environment, words);
    }

    /// The command of this host that enters a running machine of namespaces as root. Append the program and its
    /// arguments.
    ///
    /// @param terminal    whether the program gets a terminal, connected to the caller's own
    /// @param environment entries of the form `NAME=value`
    public List<String> execPrefix(MachineName name, boolean terminal, List<String> environment) throws IOException {
        return requireRunningLocalHost(name).execPrefix(terminal, environment);
    }

    /// The root directory of a running machine. Its links lead to this host's files unless they are resolved
    /// inside it.
    ///
    /// @throws MachineFailure if the machine is not running
    public Path root(MachineName name) throws IOException {
        var process = requireRunningLocalHost(name).initPid().orElseThrow(() -> notRunningFailure(name));
        return Path.of("/proc", Long.toString(process), "root");
    }

    /// @throws MachineFailure if the machine is not running
    public MachineUsage usage(MachineName name) throws IOException {
        return requireRunningLocalHost(name).usage();
    }

    /// Causes a fault in a running machine. It lasts until it is undone or the machine stops.
    ///
    /// @throws MachineFailure if the machine is not running or does not support this fault
    public void injectFault(MachineName name, Fault fault) throws IOException {
        ExclusiveFileLock.runLocked(locks.ofMachine(name), _ -> new FaultScript(site, require(name)).inject(fault));
    }

    /// Undoes a fault; does nothing if the machine does not have it.
    public void clearFault(MachineName name, Fault fault) throws IOException {
        ExclusiveFileLock.runLocked(locks.ofMachine(name), _ -> new FaultScript(site, require(name)).clear(fault));
    }

    /// The directory with the ca.pem, cert.pem and key.pem that docker clients need for the machine.
    public Path certificates(MachineName name) {
        return storage.folder(name).path();
    }

    private MachineState state(Machine machine) throws IOException {
        boolean runs = hosts.of(machine).isRunning();
        boolean isBusy = !machine.complete() && ExclusiveFileLock.isHeld(locks.ofMachine(machine.name()));
        if (machine.complete() || (runs && !isBusy)) {
            return runs ? MachineState.RUNNING : MachineState.STOPPED;
        }
        return isBusy ? MachineState.STARTING : MachineState.ERROR;
    }

    private static String unfinishedCreationMessage(MachineName name) {
        return "its creation was not finished: create it again, or panal machine rm %s".formatted(name);
    }

    /// A machine that was running stays, even if the command that created it was interrupted.
    private void markComplete(Machine machine) throws IOException {
        if (!machine.complete()) {
            storage.save(machine.withCreationComplete());
        }
    }

    private void requireRunning(Machine machine) throws IOException {
        if (!hosts.of(machine).isRunning()) {
            throw new MachineFailure("Machine \"%s\" is already stopped.".formatted(machine.name()));
        }
    }

    private MachineHost requireRunningHost(MachineName name) throws IOException {
        var host = hosts.of(require(name));
        if (!host.isRunning()) {
            throw notRunningFailure(name);
        }
        return host;
    }

    private LocalHost requireRunningLocalHost(MachineName name) throws IOException {
        if (!(require(name).plan().driver() instanceof Driver.Local)) {
            throw new MachineFailure("Machine \"%s\" does not consist of namespaces on this host.".formatted(name));
        }
        var host = new LocalHost(site, name, storage.folder(name));
        if (host.initPid().isEmpty()) {
            throw notRunningFailure(name);
        }
        return host;
    }

    private static MachineFailure notRunningFailure(MachineName name) {
        return new MachineFailure("Error: Cannot run SSH command: Host \"%s\" is not running".formatted(name));
    }

    private void requireExisting(MachineName name) throws IOException {
        if (!storage.names().contains(name)) {
            throw MachineFailure.notFound(name.text());
        }
    }

    private MachineFolder folder(Machine machine) {
        return storage.folder(machine.name());
    }
}
