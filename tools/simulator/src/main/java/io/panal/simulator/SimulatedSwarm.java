package io.panal.simulator;

import io.panal.api.model.Cluster;
import io.panal.api.model.Id;
import io.panal.api.model.Membership;
import io.panal.api.model.Meta;
import io.panal.api.model.Node;
import io.panal.api.model.Task;
import io.panal.core.agent.Upward;
import io.panal.core.engine.SwarmStanding;
import io.panal.core.manager.control.Command;
import io.panal.core.manager.control.Response;
import io.panal.core.manager.control.Responses;
import io.panal.core.member.LeaderRequest;
import io.panal.core.store.View;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/// A swarm of simulated machines, to which tests submit commands and into which tests inject faults.
public final class SimulatedSwarm {
    /// The last octet of the first machine's IP address.
    private static final int FIRST_ADDRESS = 100;
    /// The prefix length of the overlay networks' subnets.
    private static final int SUBNET_SIZE = 24;
    /// The UDP port for VXLAN traffic.
    private static final int DATA_PATH_PORT = 4789;
    /// The virtual time to wait for a command's response, an election or the swarm's formation.
    private static final Duration TIMEOUT = Duration.ofSeconds(20);
    /// The virtual time in which a manager must catch up with the leader for a read.
    private static final Duration READ_TIMEOUT = Duration.ofSeconds(10);

    /// The simulation's virtual clock and event queue.
    private final World world;
    private final SimulatedNetwork network;
    /// The managers' simulated Raft log.
    private final SimulatedLog log;
    /// The scripted pull failures, exits and health checks of each image.
    private final ImageBehaviour images = new ImageBehaviour();
    /// All simulated hosts in the order of creation, with the initial managers first.
    private final List<SimulatedMachine> machines = new ArrayList<>();
    /// The manager side of each machine that is or may become a manager.
    private final List<SimulatedManagerRole> managers = new ArrayList<>();
    /// The node agent of each machine, in the order of the machines.
    private final List<SimulatedAgent> agents = new ArrayList<>();

    /// The components that reconcile each machine's role as manager or worker. Used if managers have separate Raft
    /// logs; empty with a [SharedLog].
    private final List<SimulatedMember> members = new ArrayList<>();

    /// Checks that no change is lost after being acknowledged to a client.
    private final AcknowledgedWrites acknowledged = new AcknowledgedWrites();
    /// Checks that the simulated volumes lose no acknowledged data.
    private final VolumeInvariants volumeInvariants = new VolumeInvariants();
    /// Checks that a replica with split-brain protection never has two running tasks.
    private final FenceInvariant fenceInvariant = new FenceInvariant(this::view);

    private SimulatedSwarm(World world, SimulatedNetwork network, SimulatedLog log) {
        this.world = world;
        this.network = network;
        this.log = log;
    }

    /// Creates a swarm with a shared log and the lab's machine names, and runs the simulation until the swarm is
    /// formed and idle.
    ///
    /// @param managers the number of managers, at least 1
    /// @param workers the number of workers
    public static SimulatedSwarm of(World world, int managers, int workers) {
        SimulatedNetwork network = new SimulatedNetwork(world);
        return new SimulatedSwarm(world, network, new SharedLog(world, network)).populate(managers, workers);
    }

    /// Creates and forms a swarm with a separate Raft log for each manager and real elections.
    static SimulatedSwarm withRaft(World world, int managers, int workers) {
        SimulatedNetwork network = new SimulatedNetwork(world);
        return new SimulatedSwarm(world, network, new RaftGroup(world, network)).populate(managers, workers);
    }

    /// Creates the given numbers of manager and worker machines, forms the swarm, and returns this swarm.
    private SimulatedSwarm populate(int managers, int workers) {
        for (int i = 1; i <= managers; i++) {
            addMachine("docker-swarm-manager-" + i);
        }
        for (int i = 1; i <= workers; i++) {
            addMachine("docker-swarm-worker-" + i);
        }
        form(managers);
        return this;
    }

    /// Creates a simulated host with the next free IP address.
    private void addMachine(String name) {
        machines.add(new SimulatedMachine(world, name, "192.168.66." + (FIRST_ADDRESS + machines.size())));
    }

    /// Initializes the swarm on the first machine, joins the other machines, and waits until the swarm is idle.
    private void form(int managerCount) {
        for (int i = 0; i < machines.size(); i++) {
            SimulatedMachine machine = machines.get(i);
            boolean isManager = i < managerCount;
            Command admission = i == 0
                    ? new Command.CreateCluster(newCluster(), firstManager(machine))
                    : new Command.AdmitNode(
                            machine.id(),
                            isManager ? Node.Role.MANAGER : Node.Role.WORKER,
                            machine.address(),
                            Optional.empty());
            agents.add(new SimulatedAgent(
                    world, network, machine, images, volumeInvariants, fenceInvariant, this::managers));
            if (i == 0) {
                setUpManagerRole(agents.getLast(), true);
                log.start();
            }
            executeOnFirstManager(admission);
            if (i > 0) {
                setUpManagerRole(agents.getLast(), isManager);
            }
            agents.getLast().onDaemonStart();
        }
        managers.forEach(manager -> new KernelProbes(this, manager).probePeriodically());
        if (!awaitRoleAgreement(TIMEOUT)) {
            throw new IllegalStateException("the swarm cannot be formed: " + findRoleMismatches());
        }
        settle();
    }

    /// Creates the manager side of a machine's daemon. With simulated Raft, workers get a manager side too, for a
    /// later promotion.
    private void setUpManagerRole(SimulatedAgent agent, boolean isManager) {
        SimulatedManagerRole manager = new SimulatedManagerRole(world, log, agent.machine());
        if (log instanceof RaftGroup replicas) {
            if (managers.isEmpty()) {
                Replica _ = replicas.create(manager);
            }
            managers.add(manager);
            members.add(
                    new SimulatedMember(replicas, agent, manager, isManager ? Node.Role.MANAGER : Node.Role.WORKER));
            members.getLast().onDaemonStart();
        } else if (isManager && log instanceof SharedLog shared) {
            managers.add(manager);
            shared.join(manager);
            agent.reportMembership(Optional.empty(), manager.managerAddress());
        }
    }

    /// Returns each machine's promotion and demotion state; empty unless Raft is fully simulated.
    List<SimulatedMember> members() {
        return List.copyOf(members);
    }

    /// Returns a machine's promotion and demotion state; empty unless Raft is fully simulated.
    Optional<SimulatedMember> memberOn(SimulatedMachine machine) {
        return members.stream()
                .filter(member -> member.machine().equals(machine))
                .findFirst();
    }

    /// Returns a message for each node whose role differs between the spec, the Raft membership, the certificate
    /// or the node's files.
    List<String> findRoleMismatches() {
        return members.stream()
                .flatMap(member -> member.findRoleMismatch(view()).stream())
                .toList();
    }

    /// Advances virtual time until all promotions and demotions are complete. Returns false after `limit`.
    boolean awaitRoleAgreement(Duration limit) {
        for (long second = 0;
                second < limit.toSeconds() && !findRoleMismatches().isEmpty();
                second++) {
            world.advance(Duration.ofSeconds(1));
        }
        return findRoleMismatches().isEmpty();
    }

    /// Returns the command that `docker node promote` or `docker node demote` sends for a machine.
    Command roleChange(SimulatedMachine machine, Node.Role role) {
        Node node = view().nodes().require(machine.id());
        return new Command.UpdateNode(
                node.id(), node.meta().version().index(), node.withRole(role).spec());
    }

    /// Builds the node object for the manager that initializes the swarm.
    private static Node firstManager(SimulatedMachine machine) {
        return Node.create(machine.id(), Node.Role.MANAGER, machine.address())
                .withManagerAddress(machine.address() + ":2377");
    }

    /// Builds the initial cluster object, with default settings and a fake CA.
    private Cluster newCluster() {
        return new Cluster(
                new Id<>(world.freshName()),
                Meta.UNSTAMPED,
                Cluster.ClusterSpec.DEFAULT,
                new Cluster.RootCa(
                        "",
                        "key",
                        new Cluster.JoinTokens("SWMTKN-1-simulated-worker", "SWMTKN-1-simulated-manager"),
                        new Node.TlsInfo("", "", ""),
                        Optional.empty(),
                        ""),
                new Cluster.Addressing(List.of(), SUBNET_SIZE, DATA_PATH_PORT),
                Optional.empty());
    }

    /// Waits until the first manager leads, and runs a setup command there, which must succeed.
    private void executeOnFirstManager(Command command) {
        SimulatedManagerRole first = managers.getFirst();
        if (!world.runUntil(first::isLeading, TIMEOUT) || !(await(first, command) instanceof Response.Done)) {
            throw new IllegalStateException("the swarm cannot be formed: " + command);
        }
    }

    /// Returns the simulation's virtual clock and event queue.
    World world() {
        return world;
    }

    /// Returns the mutable settings that script how each image's containers behave in this swarm.
    public ImageBehaviour images() {
        return images;
    }

    /// Returns all machines in the order of creation, with the initial managers first.
    public List<SimulatedMachine> machines() {
        return List.copyOf(machines);
    }

    /// Finds a machine by host name.
    ///
    /// @param name the name of a machine, or `leader` for the current leader
    public Optional<SimulatedMachine> machine(String name) {
        return name.equals("leader")
                ? log.leader().map(SimulatedManagerRole::machine)
                : machines.stream()
                        .filter(machine -> machine.name().equals(name))
                        .findFirst();
    }

    /// Returns the managers that currently have a Raft log, whether or not their daemons run.
    List<SimulatedManagerRole> managers() {
        return managers.stream().filter(this::hasLog).toList();
    }

    /// Returns whether the machine currently has a Raft log, and so is a manager.
    private boolean hasLog(SimulatedManagerRole manager) {
        return !(log instanceof RaftGroup replicas)
                || replicas.of(manager.machine().id()).isPresent();
    }

    /// Returns the manager side of a machine's daemon, or empty for a worker.
    Optional<SimulatedManagerRole> managerOn(SimulatedMachine machine) {
        return managers.stream()
                .filter(manager -> manager.machine().equals(machine) && hasLog(manager))
                .findFirst();
    }

    SimulatedAgent agentOn(SimulatedMachine machine) {
        return agents.get(machines.indexOf(machine));
    }

    /// Returns the managers' simulated Raft log.
    SimulatedLog log() {
        return log;
    }

    /// Returns the newest committed cluster state.
    public View view() {
        return log.view();
    }

    /// Cuts a machine's power, which ends the daemon and all containers.
    public void crash(SimulatedMachine machine) {
        agentOn(machine).containers().losePower();
        machine.losePower();
        stopDaemon(machine);
    }

    /// Kills the daemon; containers keep running.
    void stopDaemon(SimulatedMachine machine) {
        if (machine.isUp()) {
            machine.onDaemonExit();
            agentOn(machine).onDaemonExit();
            managerOn(machine).ifPresent(SimulatedManagerRole::onDaemonExit);
            memberOn(machine).ifPresent(SimulatedMember::onDaemonExit);
            world.markActivity();
        }
    }

    /// Announces a stop to the leader and then stops the daemon, as an upgrade does. Containers keep running.
    ///
    /// @return whether the leader has confirmed the announcement
    boolean stopDaemonGracefully(SimulatedMachine machine) {
        boolean isConfirmed = machine.isUp() && agentOn(machine).announceStop(new Upward.Pausing(false));
        stopDaemon(machine);
        return isConfirmed;
    }

    /// Announces a stop to the leader and then powers a host off, as a graceful reboot does.
    ///
    /// @return whether the leader has confirmed the announcement
    boolean shutDown(SimulatedMachine machine) {
        boolean isConfirmed = machine.isUp() && agentOn(machine).announceStop(new Upward.Parting());
        crash(machine);
        return isConfirmed;
    }

    /// Breaks or repairs a machine's disk, and reports the condition to the leader. Running tasks exit if writes
    /// fail in the new state.
    void changeDisk(SimulatedMachine machine, DiskState state) {
        machine.changeDisk(state);
        SimulatedContainers containers = agentOn(machine).containers();
        if (state != DiskState.HEALTHY && state != DiskState.FROZEN) {
            containers.runningTasks().forEach(containers::kill);
        }
        agentOn(machine).reportConditions(state.conditions());
        world.markActivity();
    }

    /// Starts a machine's daemon, after killing the daemon if running. Restores the power after a crash.
    public void restart(SimulatedMachine machine) {
        stopDaemon(machine);
        machine.onDaemonStart();
        managerOn(machine).ifPresent(SimulatedManagerRole::onDaemonStart);
        memberOn(machine).ifPresent(SimulatedMember::onDaemonStart);
        agentOn(machine).onDaemonStart();
        world.markActivity();
    }

    /// Partitions the network, and breaks the agents' connections that cross a boundary.
    ///
    /// @param groups the groups of machines that can reach only each other; the remaining machines form an
    ///     additional group
    public void partition(List<List<SimulatedMachine>> groups) {
        network.partition(groups);
        cutLinks();
    }

    /// Drops a share of the messages from each sender to each receiver, until [#heal] is called.
    void drop(List<SimulatedMachine> senders, List<SimulatedMachine> receivers, int perMille) {
        senders.forEach(from -> receivers.forEach(to -> network.drop(from, to, perMille)));
        cutLinks();
    }

    /// Breaks the connection of each agent that can no longer reach the agent's manager.
    private void cutLinks() {
        for (SimulatedAgent agent : agents) {
            agent.link()
                    .filter(link ->
                            !network.reaches(agent.machine(), link.manager().machine()))
                    .ifPresent(SimulatedLink::cut);
        }
        world.markActivity();
    }

    /// Ends all partitions, packet loss and extra latency. Stopped machines stay down.
    public void heal() {
        network.heal();
        world.markActivity();
    }

    /// Returns the checker that detects lost data in the simulated volumes.
    VolumeInvariants volumeInvariants() {
        return volumeInvariants;
    }

    /// Returns the checker for split-brain protection, which detects a protected replica that has two running
    /// tasks at once.
    FenceInvariant fenceInvariant() {
        return fenceInvariant;
    }

    SimulatedNetwork network() {
        return network;
    }

    /// Corrupts a manager's Raft log and restarts the daemon, but only if the other managers have a quorum without
    /// that log.
    void damageLog(SimulatedMachine machine) {
        if (log instanceof RaftGroup replicas
                && replicas.committedMembers().size() > 2
                // As in Ratis, a member that has missed an addition gives the newcomer no vote: it still counts as
                // failed.
                && replicas.committedMembers().stream()
                        .allMatch(member -> replicas.of(member.node())
                                .filter(replica -> replica.members().equals(replicas.committedMembers()))
                                .isPresent())
                && members.stream().filter(SimulatedMember::hasVote).count()
                        == replicas.committedMembers().size()
                && replicas.committedMembers().stream()
                        .map(member -> view().nodes()
                                .require(member.node())
                                .membership()
                                .phase())
                        .allMatch(Membership.Phase.VOTER::equals)) {
            memberOn(machine).ifPresent(SimulatedMember::damageLog);
            restart(machine);
        }
    }

    /// Makes the survivor the swarm's only manager, as `swarm init --force-new-cluster` does. Works only with a
    /// [SharedLog].
    Response forceNewCluster(SimulatedManagerRole survivor) {
        List<SimulatedManagerRole> others =
                managers.stream().filter(manager -> !manager.equals(survivor)).toList();
        managers.removeAll(others);
        others.forEach(SimulatedManagerRole::onDaemonExit);
        ((SharedLog) log).forceNewCluster(survivor);
        acknowledged.acceptRewindTo(log.view().version());
        boolean _ = world.runUntil(survivor::isLeading, TIMEOUT);
        return await(survivor, new Command.ForceNewCluster(survivor.machine().id(), survivor.managerAddress()));
    }

    /// Kills a task's process, as `kill -9` does.
    public void kill(Task task) {
        agents.forEach(agent -> agent.containers().kill(task.id()));
        world.markActivity();
    }

    /// Runs the simulation until all work in progress has ended and 2 s have passed quietly, for at most two
    /// minutes of virtual time.
    public void settle() {
        boolean _ = world.settle(Duration.ofSeconds(2), Duration.ofMinutes(2));
    }

    /// Returns a manager's node ID and known leader, as the context for an API request.
    SwarmStanding.Manager standing(SimulatedManagerRole manager) {
        return new SwarmStanding.Manager(
                manager.machine().id(),
                manager.knownLeader().map(leader -> leader.machine().id()));
    }

    /// Runs the simulation until a manager's state contains every write that was acknowledged before.
    ///
    /// @return false if no leader responded in time
    boolean catchUp(SimulatedManagerRole manager) {
        List<Response> responses = new ArrayList<>();
        read(manager, READ_TIMEOUT, responses::add);
        boolean _ = world.runUntil(() -> !responses.isEmpty(), READ_TIMEOUT.plusSeconds(1));
        return responses.stream().anyMatch(Response.Done.class::isInstance);
    }

    /// Starts a linearizable read, which brings a manager's state up to the leader's, and passes the response to
    /// the callback.
    ///
    /// @throws InvariantViolation later, during the simulation, if the state then lacks a previously acknowledged
    ///     write
    void read(SimulatedManagerRole manager, Duration timeout, Consumer<Response> callback) {
        long acknowledgedVersion = acknowledged.newestVersion();
        long resetsBefore = manager.stateResets();
        PendingRequest.begin(this, manager, LeaderRequest.forCatchUp(world.now().plus(timeout)), response -> {
            if (response instanceof Response.Done
                    && manager.stateResets() == resetsBefore
                    && manager.view().version() < acknowledgedVersion) {
                throw new InvariantViolation("a read shows all that was acknowledged before it: %s shows %d, not %d"
                        .formatted(manager.machine(), manager.view().version(), acknowledgedVersion));
            }
            callback.accept(response);
        });
    }

    /// Submits a command to a manager, which may forward to the leader, and runs the simulation until the response
    /// arrives. Returns [Responses#NO_LEADER] after a timeout.
    Response await(SimulatedManagerRole manager, Command command) {
        List<Response> responses = new ArrayList<>();
        submit(manager, command, responses::add);
        boolean _ = world.runUntil(() -> !responses.isEmpty(), TIMEOUT);
        if (responses.isEmpty()) {
            return Responses.NO_LEADER;
        }
        if (responses.getFirst() instanceof Response.Done done) {
            boolean _ = world.runUntil(() -> manager.view().version() >= done.version(), TIMEOUT);
        }
        return responses.getFirst();
    }

    /// Submits a command to a manager without advancing the simulation.
    ///
    /// @param callback the receiver of the response; never called if the manager dies
    void submit(SimulatedManagerRole manager, Command command, Consumer<Response> callback) {
        acknowledged.recordRequest(command, log.view());
        Consumer<Response> recordingCallback = response -> {
            acknowledged.recordResponse(command, response, log.view());
            world.markActivity();
            callback.accept(response);
        };
        PendingRequest.begin(
                this, manager, LeaderRequest.forCommand(command, world.now().plus(TIMEOUT)), recordingCallback);
    }

    /// Returns the IDs of all tasks whose containers are running, on any machine.
    List<Id<Task>> runningTasks() {
        return machines.stream()
                .flatMap(machine -> agentOn(machine).containers().runningTasks().stream())
                .toList();
    }

    /// Checks that the committed state contains every change that was acknowledged to a client.
    ///
    /// @throws InvariantViolation if a change is missing
    void checkAcknowledged() {
        acknowledged.check(log.view());
    }
}
