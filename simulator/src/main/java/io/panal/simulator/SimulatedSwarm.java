package io.panal.simulator;

import io.panal.core.agent.Upward;
import io.panal.core.api.SwarmStanding;
import io.panal.core.manager.control.Command;
import io.panal.core.manager.control.Response;
import io.panal.core.manager.control.Responses;
import io.panal.core.member.LeaderRequest;
import io.panal.core.model.Cluster;
import io.panal.core.model.Id;
import io.panal.core.model.Membership;
import io.panal.core.model.Meta;
import io.panal.core.model.Node;
import io.panal.core.model.Task;
import io.panal.core.store.View;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/// A swarm of simulated machines, with requests to it and faults in it.
public final class SimulatedSwarm {
    private static final int FIRST_ADDRESS = 100;
    private static final int SUBNET_SIZE = 24;
    private static final int DATA_PATH_PORT = 4789;
    private static final Duration TIMEOUT = Duration.ofSeconds(20);
    private static final Duration READ_TIMEOUT = Duration.ofSeconds(10);

    private final World world;
    private final SimulatedNetwork network;
    private final SimulatedLog log;
    private final ImageBehaviour images = new ImageBehaviour();
    private final List<SimulatedMachine> machines = new ArrayList<>();
    private final List<SimulatedManagerRole> managers = new ArrayList<>();
    private final List<SimulatedAgent> agents = new ArrayList<>();

    /// One for each machine if managers have their own logs, else none.
    private final List<SimulatedMember> members = new ArrayList<>();

    private final AcknowledgedWrites acknowledged = new AcknowledgedWrites();
    private final VolumeInvariants volumeInvariants = new VolumeInvariants();
    private final FenceInvariant fenceInvariant = new FenceInvariant(this::view);

    private SimulatedSwarm(World world, SimulatedNetwork network, SimulatedLog log) {
        this.world = world;
        this.network = network;
        this.log = log;
    }

    /// A swarm with the lab's machine names, complete and idle.
    public static SimulatedSwarm of(World world, int managers, int workers) {
        SimulatedNetwork network = new SimulatedNetwork(world);
        return new SimulatedSwarm(world, network, new SharedLog(world, network)).populate(managers, workers);
    }

    /// A swarm with a separate log for each manager and real elections.
    static SimulatedSwarm withRaft(World world, int managers, int workers) {
        SimulatedNetwork network = new SimulatedNetwork(world);
        return new SimulatedSwarm(world, network, new RaftGroup(world, network)).populate(managers, workers);
    }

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

    private void addMachine(String name) {
        machines.add(new SimulatedMachine(world, name, "192.168.66." + (FIRST_ADDRESS + machines.size())));
    }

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

    List<SimulatedMember> members() {
        return List.copyOf(members);
    }

    Optional<SimulatedMember> memberOn(SimulatedMachine machine) {
        return members.stream()
                .filter(member -> member.machine().equals(machine))
                .findFirst();
    }

    /// The nodes whose role differs between any two places.
    List<String> findRoleMismatches() {
        return members.stream()
                .flatMap(member -> member.findRoleMismatch(view()).stream())
                .toList();
    }

    boolean awaitRoleAgreement(Duration limit) {
        for (long second = 0; second < limit.toSeconds() && !findRoleMismatches().isEmpty(); second++) {
            world.advance(Duration.ofSeconds(1));
        }
        return findRoleMismatches().isEmpty();
    }

    /// The command of `node promote` or `node demote`.
    Command roleChange(SimulatedMachine machine, Node.Role role) {
        Node node = view().nodes().require(machine.id());
        return new Command.UpdateNode(
                node.id(), node.meta().version().index(), node.withRole(role).spec());
    }

    private static Node firstManager(SimulatedMachine machine) {
        return Node.create(machine.id(), Node.Role.MANAGER, machine.address())
                .withManagerAddress(machine.address() + ":2377");
    }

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

    private void executeOnFirstManager(Command command) {
        SimulatedManagerRole first = managers.getFirst();
        if (!world.runUntil(first::isLeading, TIMEOUT) || !(await(first, command) instanceof Response.Done)) {
            throw new IllegalStateException("the swarm cannot be formed: " + command);
        }
    }

    World world() {
        return world;
    }

    public ImageBehaviour images() {
        return images;
    }

    public List<SimulatedMachine> machines() {
        return List.copyOf(machines);
    }

    /// @param name the name of a machine, or `leader` for the current leader
    public Optional<SimulatedMachine> machine(String name) {
        return name.equals("leader")
                ? log.leader().map(SimulatedManagerRole::machine)
                : machines.stream()
                        .filter(machine -> machine.name().equals(name))
                        .findFirst();
    }

    /// The managers with a log.
    List<SimulatedManagerRole> managers() {
        return managers.stream().filter(this::hasLog).toList();
    }

    private boolean hasLog(SimulatedManagerRole manager) {
        return !(log instanceof RaftGroup replicas)
                || replicas.of(manager.machine().id()).isPresent();
    }

    Optional<SimulatedManagerRole> managerOn(SimulatedMachine machine) {
        return managers.stream()
                .filter(manager -> manager.machine().equals(machine) && hasLog(manager))
                .findFirst();
    }

    SimulatedAgent agentOn(SimulatedMachine machine) {
        return agents.get(machines.indexOf(machine));
    }

    SimulatedLog log() {
        return log;
    }

    /// The newest committed state.
    public View view() {
        return log.view();
    }

    /// Cuts a machine's power.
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

    /// Stops the daemon in order, as an upgrade does; containers keep running.
    ///
    /// @return whether the leader has confirmed the announcement
    boolean stopDaemonGracefully(SimulatedMachine machine) {
        boolean isConfirmed = machine.isUp() && agentOn(machine).announceStop(new Upward.Pausing(false));
        stopDaemon(machine);
        return isConfirmed;
    }

    /// Shuts a host down in order, as a reboot does.
    ///
    /// @return whether the leader has confirmed the announcement
    boolean shutDown(SimulatedMachine machine) {
        boolean isConfirmed = machine.isUp() && agentOn(machine).announceStop(new Upward.Parting());
        crash(machine);
        return isConfirmed;
    }

    /// Breaks or repairs a machine's disk. Tasks end when their writes fail.
    void changeDisk(SimulatedMachine machine, DiskState state) {
        machine.changeDisk(state);
        SimulatedContainers containers = agentOn(machine).containers();
        if (state != DiskState.HEALTHY && state != DiskState.FROZEN) {
            containers.runningTasks().forEach(containers::kill);
        }
        agentOn(machine).reportConditions(state.conditions());
        world.markActivity();
    }

    /// Starts a machine's daemon, after killing a running one.
    public void restart(SimulatedMachine machine) {
        stopDaemon(machine);
        machine.onDaemonStart();
        managerOn(machine).ifPresent(SimulatedManagerRole::onDaemonStart);
        memberOn(machine).ifPresent(SimulatedMember::onDaemonStart);
        agentOn(machine).onDaemonStart();
        world.markActivity();
    }

    /// @param groups groups of machines that can reach only each other; the remaining machines are one more group
    public void partition(List<List<SimulatedMachine>> groups) {
        network.partition(groups);
        cutLinks();
    }

    /// Loses a share of the messages from one machine to others, or from those to it, until [#heal].
    void drop(List<SimulatedMachine> senders, List<SimulatedMachine> receivers, int perMille) {
        senders.forEach(from -> receivers.forEach(to -> network.drop(from, to, perMille)));
        cutLinks();
    }

    private void cutLinks() {
        for (SimulatedAgent agent : agents) {
            agent.link()
                    .filter(link ->
                            !network.reaches(agent.machine(), link.manager().machine()))
                    .ifPresent(SimulatedLink::cut);
        }
        world.markActivity();
    }

    public void heal() {
        network.heal();
        world.markActivity();
    }

    VolumeInvariants volumeInvariants() {
        return volumeInvariants;
    }

    FenceInvariant fenceInvariant() {
        return fenceInvariant;
    }

    SimulatedNetwork network() {
        return network;
    }

    /// Damages a manager's log and restarts its daemon, if the others have a majority without that log.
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

    /// Makes a manager the swarm's only one, as `init --force-new-cluster` does.
    Response forceNewCluster(SimulatedManagerRole survivor) {
        List<SimulatedManagerRole> others =
                managers.stream().filter(manager -> !manager.equals(survivor)).toList();
        managers.removeAll(others);
        others.forEach(SimulatedManagerRole::onDaemonExit);
        ((SharedLog) log).forceNewCluster(survivor);
        boolean _ = world.runUntil(survivor::isLeading, TIMEOUT);
        return await(survivor, new Command.ForceNewCluster(survivor.machine().id(), survivor.managerAddress()));
    }

    /// Kills a task's process, as `kill -9` does.
    public void kill(Task task) {
        agents.forEach(agent -> agent.containers().kill(task.id()));
        world.markActivity();
    }

    /// Runs until all work that is in progress has ended.
    public void settle() {
        boolean _ = world.settle(Duration.ofSeconds(2), Duration.ofMinutes(2));
    }

    SwarmStanding.Manager standing(SimulatedManagerRole manager) {
        return new SwarmStanding.Manager(
                manager.machine().id(),
                manager.knownLeader().map(leader -> leader.machine().id()));
    }

    /// Runs until a manager's state contains everything that was acknowledged before.
    ///
    /// @return false if there is no leader to ask
    boolean catchUp(SimulatedManagerRole manager) {
        List<Response> responses = new ArrayList<>();
        read(manager, READ_TIMEOUT, responses::add);
        boolean _ = world.runUntil(() -> !responses.isEmpty(), READ_TIMEOUT.plusSeconds(1));
        return responses.stream().anyMatch(Response.Done.class::isInstance);
    }

    /// Updates a manager's state to the leader's.
    ///
    /// @throws InvariantViolation if something that was acknowledged before is missing then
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

    /// Sends a request to a manager, which may pass it to the leader, and runs until it is answered.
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

    /// Sends a request without waiting.
    ///
    /// @param callback gets the answer, or is never called
    void submit(SimulatedManagerRole manager, Command command, Consumer<Response> callback) {
        acknowledged.recordRequest(command, log.view());
        Consumer<Response> recordingCallback = response -> {
            acknowledged.recordResponse(command, response, log.view());
            world.markActivity();
            callback.accept(response);
        };
        PendingRequest.begin(this, manager, LeaderRequest.forCommand(command, world.now().plus(TIMEOUT)), recordingCallback);
    }

    /// All tasks with running containers, on any machine.
    List<Id<Task>> runningTasks() {
        return machines.stream()
                .flatMap(machine -> agentOn(machine).containers().runningTasks().stream())
                .toList();
    }

    /// @throws InvariantViolation if an acknowledged change is missing from the state
    void checkAcknowledged() {
        acknowledged.check(log.view());
    }
}
