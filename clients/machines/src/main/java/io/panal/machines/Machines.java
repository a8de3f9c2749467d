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
import io.panal.machines.store.MachineConfigJson;
import io.panal.machines.store.MachineFolder;
import io.panal.machines.store.MachineStorage;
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

/// Creates, starts, stops and removes the machines of one storage directory. Several threads and processes may do
/// so concurrently.
///
/// A [MachineFailure] is an error that the user can fix, with a message for the user. Any other [IOException] is a
/// problem of the host.
public final class Machines {
    /// The last progress line of a machine's creation.
    public static final String UP = "Docker is up and running!";

    /// The prefix of the progress line that is repeated while a machine's daemon is slow to respond.
    public static final String WAITING = "Waiting for the daemon";

    /// The directories, daemon command and limits that all machines share.
    private final MachineSite site;
    /// The directory that holds the machines' records, certificates and disks.
    private final MachineStorage storage;
    /// The lock files that serialize concurrent `panal machine` commands.
    private final StorageLocks locks;
    /// Creates new machines, and issues the machines' TLS certificates.
    private final MachineCreation creation;
    /// Supplies the driver-specific controller that starts and stops each machine.
    private final Hosts hosts;

    private Machines(MachineSite site) {
        this.site = site;
        this.storage = new MachineStorage(site.storage());
        this.locks = new StorageLocks(site);
        this.creation = new MachineCreation(site, storage);
        this.hosts = new Hosts(site, storage);
    }

    /// Opens the machines in the storage directory that `site` names. The first [#create] creates the directory.
    ///
    /// @throws MachineFailure unless this process runs as root
    public static Machines at(MachineSite site) throws IOException {
        Requirements.requireRoot();
        return new Machines(site);
    }

    /// Creates a machine, and waits until the daemon responds over TLS.
    ///
    /// First removes the leftovers of an interrupted creation with the same name. If the machine cannot be set up,
    /// the machine is removed completely. If only the daemon does not respond, the machine stays, so that the user
    /// can investigate.
    public Machine create(MachinePlan plan, StepProgress progress) throws IOException {
        return creation.create(plan, progress, () -> {});
    }

    /// Creates several machines concurrently, and allocates the addresses in the order of the list.
    ///
    /// @throws MachineFailure after all creations have finished, with one line for each failure
    public void create(List<MachinePlan> plans, StepProgress progress) throws IOException {
        creation.createAll(plans, progress);
    }

    /// Starts a stopped machine with the previous address and data, and waits until the daemon responds.
    ///
    /// @throws MachineFailure if the machine is already running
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

    /// Shuts a machine down gracefully: first the daemon, then all other processes.
    ///
    /// @throws MachineFailure if the machine is already stopped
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

    /// Stops a machine immediately, like a power cut.
    ///
    /// @throws MachineFailure if the machine is already stopped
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

    /// Shuts a machine down if running, starts the machine again, and waits until the daemon responds.
    public void restart(MachineName name, StepProgress progress) throws IOException {
        ExclusiveFileLock.runLocked(locks.ofMachine(name), _ -> {
            var machine = require(name);
            progress.report(name, "Restarting \"%s\"...".formatted(name));
            hosts.of(machine).restart().await(line -> progress.report(name, line));
            markComplete(machine);
            progress.report(name, "Machine \"%s\" was restarted.".formatted(name));
        });
    }

    /// Removes a machine and the machine's disk, even if the machine is running or the record is unreadable. The
    /// network and the CA are removed with the last machine.
    public void remove(MachineName name) throws IOException {
        requireExisting(name);
        ExclusiveFileLock.runLocked(locks.ofMachine(name), lock -> {
            requireExisting(name);
            new MachineRemoval(site, storage).remove(name, lock);
        });
    }

    /// Removes the networks and certificates that no machine uses. An interrupted `machine create` can leave such
    /// resources behind.
    public void tidy() throws IOException {
        new MachineRemoval(site, storage).removeUnusedResources();
    }

    /// Reissues a machine's server certificates, and restarts a running daemon with the new certificates.
    public void renewCertificate(MachineName name) throws IOException {
        ExclusiveFileLock.runLocked(locks.ofMachine(name), _ -> {
            var machine = require(name);
            creation.certify(machine);
            hosts.of(machine).reloadCertificates();
        });
    }

    /// Returns the names of all machines in alphabetical order, including unfinished creations.
    public List<MachineName> names() throws IOException {
        return List.copyOf(storage.names());
    }

    /// Returns the subnets that are in use by the machines in this storage directory.
    public Set<MachineSubnet> subnets() throws IOException {
        var subnets = new LinkedHashSet<MachineSubnet>();
        for (var name : storage.names()) {
            storage.load(name).flatMap(machine -> machine.plan().subnet()).ifPresent(subnets::add);
        }
        return subnets;
    }

    /// Loads the stored record of a machine.
    ///
    /// @throws MachineFailure if no machine has this name
    public Machine require(MachineName name) throws IOException {
        requireExisting(name);
        return storage.load(name).orElseThrow(() -> MachineFailure.notFound(name.text()));
    }

    /// Returns whether a machine is starting, running, stopped or broken, without contacting the daemon.
    public MachineState state(MachineName name) throws IOException {
        return state(require(name));
    }

    /// Returns a machine's row for `panal machine ls`. Queries a running machine's daemon for the version and the
    /// swarm role.
    ///
    /// @param timeout the time limit for connecting to the daemon, and again for the response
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

    /// Returns a machine's record in docker-machine's JSON format, for `panal machine inspect`.
    public Map<String, Object> inspect(MachineName name) throws IOException {
        return MachineConfigJson.write(require(name), storage);
    }

    /// Queries `/info` of a running machine's daemon for the version, the swarm role and the warnings.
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
            reportedWarnings.forEach(
                    warning -> warnings.add(String.valueOf(warning).replaceFirst("^WARNING: ", "")));
        }
        return new ReportedEngine(version, role, String.join("; ", warnings));
    }

    /// Runs a program inside a machine with empty stdin, and returns the exit status and the output. The program
    /// runs as root, or as the login user over SSH.
    ///
    /// @throws MachineFailure if the machine is not running
    public CommandResult execute(MachineName name, List<String> arguments) throws IOException {
        return requireRunningHost(name).execute(arguments);
    }

    /// Returns the command line with which this host runs a program inside a running machine: as root, or over SSH
    /// as the user who was named at the machine's creation.
    ///
    /// @param terminal whether the program gets a terminal that is connected to the caller's terminal
    /// @param environment the environment variables, each as `NAME=value`
    public List<String> command(MachineName name, boolean terminal, List<String> environment, List<String> words)
            throws IOException {
        return requireRunningHost(name).command(terminal, environment, words);
    }

    /// Returns the command prefix that enters a running local (namespace) machine as root. The caller appends the
    /// program and the arguments.
    ///
    /// @param terminal whether the program gets a terminal that is connected to the caller's terminal
    /// @param environment the environment variables, each as `NAME=value`
    public List<String> execPrefix(MachineName name, boolean terminal, List<String> environment) throws IOException {
        return requireRunningLocalHost(name).execPrefix(terminal, environment);
    }

    /// Returns the host's path to the root directory of a running local machine. Symlinks there lead to this
    /// host's files, unless resolved inside that root.
    ///
    /// @throws MachineFailure if the machine is not running
    public Path root(MachineName name) throws IOException {
        var process = requireRunningLocalHost(name).initPid().orElseThrow(() -> notRunningFailure(name));
        return Path.of("/proc", Long.toString(process), "root");
    }

    /// Returns the CPU time and the memory that a local machine uses.
    ///
    /// @throws MachineFailure if the machine is not running
    public MachineUsage usage(MachineName name) throws IOException {
        return requireRunningLocalHost(name).usage();
    }

    /// Injects a fault into a running machine. The fault lasts until [#clearFault] is called or the machine stops.
    ///
    /// @throws MachineFailure if the machine is not running or does not support this fault
    public void injectFault(MachineName name, Fault fault) throws IOException {
        ExclusiveFileLock.runLocked(locks.ofMachine(name), _ -> new FaultScript(site, require(name)).inject(fault));
    }

    /// Undoes an injected fault; does nothing if the machine does not have the fault.
    public void clearFault(MachineName name, Fault fault) throws IOException {
        ExclusiveFileLock.runLocked(locks.ofMachine(name), _ -> new FaultScript(site, require(name)).clear(fault));
    }

    /// Returns the directory with the `ca.pem`, `cert.pem` and `key.pem` that docker clients need for a machine.
    public Path certificates(MachineName name) {
        return storage.folder(name).path();
    }

    /// Returns whether a machine is running, stopped, still being created, or left broken by an interrupted
    /// creation.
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

    /// Records that a machine is fully created, once the machine has been running. The machine is then kept even
    /// if the creating command was interrupted.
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

    /// Returns the controller of a machine, and fails if the machine is not running.
    private MachineHost requireRunningHost(MachineName name) throws IOException {
        var host = hosts.of(require(name));
        if (!host.isRunning()) {
            throw notRunningFailure(name);
        }
        return host;
    }

    /// Returns the handle of a machine made of local namespaces; fails for a stopped machine or another driver.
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

    /// Returns the directory with a machine's record, certificates and disk.
    private MachineFolder folder(Machine machine) {
        return storage.folder(machine.name());
    }
}
