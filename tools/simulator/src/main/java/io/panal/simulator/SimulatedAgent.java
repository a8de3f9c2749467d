package io.panal.simulator;

import io.panal.api.model.Condition;
import io.panal.api.model.HostCheckResults;
import io.panal.api.model.HostRequirement;
import io.panal.api.model.Membership;
import io.panal.api.model.Node;
import io.panal.core.agent.Agent;
import io.panal.core.agent.AgentEffect;
import io.panal.core.agent.AgentEvent;
import io.panal.core.agent.Assignments;
import io.panal.core.agent.Downward;
import io.panal.core.agent.HostChecklist;
import io.panal.core.agent.NodeLeases;
import io.panal.core.agent.Upward;
import io.panal.core.fence.Fences;
import io.panal.core.fence.LeaseRequest;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Supplier;

/// Simulates the worker side of a machine's daemon: runs the real [Agent] with simulated containers, volumes and a
/// connection to the leader.
final class SimulatedAgent {
    /// The time between heartbeats until the leader has sent the configured period.
    private static final Duration INITIAL_HEARTBEAT_PERIOD = Duration.ofSeconds(5);
    /// The longest wait for the leader to confirm the daemon's planned stop.
    private static final Duration STOP_TIMEOUT = Duration.ofSeconds(10);
    /// The minimum timer delay, so that virtual time always advances.
    private static final Duration SHORTEST_DELAY = Duration.ofMillis(1);

    /// The simulation's virtual clock and event queue.
    private final World world;
    /// Carries the messages between this agent and the managers.
    private final SimulatedNetwork network;
    /// The simulated host on which this agent runs.
    private final SimulatedMachine machine;
    /// This host's simulated container runtime.
    private final SimulatedContainers containers;
    /// This host's simulated volume storage.
    private final SimulatedVolumes volumes;
    /// Supplies the managers that this agent may ask for the leader.
    private final Supplier<List<SimulatedManagerRole>> managers;
    /// The production agent state machine, which is replaced at each daemon exit.
    private Agent agent = new Agent();
    /// The current connection to the leader, if any.
    private Optional<SimulatedLink> link = Optional.empty();
    /// The time between two heartbeats to the leader.
    private Duration heartbeatPeriod = INITIAL_HEARTBEAT_PERIOD;
    /// Records whether an attempt to find the leader is already scheduled.
    private boolean isSeekingLeader;
    /// The host requirements, such as bind mount sources, that the leader has asked this node to check.
    private HostChecklist checklist = HostChecklist.NONE;
    /// The last reported results of checking host requirements, such as bind mount sources.
    private HostCheckResults hostChecks = HostCheckResults.NONE;
    /// The root CAs and the certificate issuer that this node currently uses.
    private Node.TlsInfo tls = new Node.TlsInfo("", "", "");
    /// This node's latest status for the leader: Raft log ID, manager address and health conditions.
    private Membership.Report report = new Membership.Report("", Optional.empty(), Optional.empty(), "", "");
    /// Receives the leader's instructions about this node's role and Raft membership.
    private Consumer<Membership.Orders> membershipListener = _ -> {};
    /// The deferred actions of a hung agent, which run when the agent resumes; empty while the agent is not hung.
    private Optional<List<Runnable>> backlog = Optional.empty();

    /// Records whether the next renewal of the tasks' leases (time-limited permissions to run) is scheduled.
    private boolean isRenewing;

    /// The message that announced the daemon's planned stop, which each new session repeats.
    private Optional<Upward> stopAnnouncement = Optional.empty();

    /// Records whether the leader has confirmed the daemon's announced stop.
    private boolean isStopConfirmed;
    /// Numbers the wake-up timers, so that only the newest timer fires.
    private long timerGeneration;
    /// The machine's clock offset at the previous event, for detecting clock jumps.
    private Duration skew = Duration.ZERO;

    /// Creates a machine's agent, which stays idle until started.
    ///
    /// @param managers the source of the managers that the agent may contact
    SimulatedAgent(
            World world,
            SimulatedNetwork network,
            SimulatedMachine machine,
            ImageBehaviour images,
            VolumeInvariants invariants,
            FenceInvariant fenceInvariant,
            Supplier<List<SimulatedManagerRole>> managers) {
        this.world = world;
        this.network = network;
        this.machine = machine;
        this.managers = managers;
        this.volumes = new SimulatedVolumes(
                world,
                network,
                machine,
                invariants,
                reports -> link.ifPresent(open -> open.sendToManager(new Upward.OfVolumes(reports))));
        this.containers = new SimulatedContainers(
                world, machine, images, volumes, fenceInvariant, event -> runOrDefer(() -> onEvent(event)));
    }

    SimulatedMachine machine() {
        return machine;
    }

    /// Returns this host's simulated container runtime.
    SimulatedContainers containers() {
        return containers;
    }

    /// Returns the current connection to the leader, if any.
    Optional<SimulatedLink> link() {
        return link;
    }

    /// Sets the callback for the leader's instructions about this node's role and Raft membership.
    void passOrdersTo(Consumer<Membership.Orders> receiver) {
        membershipListener = receiver;
    }

    /// Sends the node's Raft log ID and manager address to the leader, if changed and no stop has been announced.
    void reportMembership(Optional<Membership.LogId> log, String managerAddress) {
        var next = new Membership.Report(machine.name(), Optional.empty(), log, managerAddress, "")
                .withConditions(report.conditions());
        if (!next.equals(report) && stopAnnouncement.isEmpty()) {
            report = next;
            link.ifPresent(open -> open.sendToManager(new Upward.OfMembership(next.withHostChecks(hostChecks))));
        }
    }

    /// Sends the results of the host's health checks to the leader.
    void reportConditions(List<Condition> conditions) {
        report = report.withConditions(conditions);
        link.ifPresent(open -> open.sendToManager(new Upward.OfMembership(report.withHostChecks(hostChecks))));
    }

    /// Announces a planned stop, and runs the simulation until the leader confirms, or until the real daemon would
    /// give up.
    ///
    /// @return whether the leader has confirmed the stop
    boolean announceStop(Upward announcement) {
        stopAnnouncement = Optional.of(announcement);
        link.ifPresent(open -> open.sendToManager(announcement));
        if (!world.runUntil(() -> isStopConfirmed, STOP_TIMEOUT)) {
            return false;
        }
        if (announcement instanceof Upward.Pausing) {
            NodeLeases leases = containers.fence().leases();
            leases.beginStop(machine.uptime());
            requestLeases();
            boolean _ = world.runUntil(leases::isReadyToStop, STOP_TIMEOUT);
        }
        return true;
    }

    /// Starts the agent: passes the host's existing containers to the [Agent], and then looks for the leader.
    void onDaemonStart() {
        onEvent(new AgentEvent.Found(containers.adoptContainers()));
        seekLeader();
    }

    /// Discards the agent's in-memory state, and breaks the connection to the leader. Containers keep running.
    void onDaemonExit() {
        volumes.onDaemonExit();
        containers.fence().onDaemonExit();
        backlog = Optional.empty();
        isRenewing = false;
        checklist = HostChecklist.NONE;
        hostChecks = HostCheckResults.NONE;
        stopAnnouncement = Optional.empty();
        isStopConfirmed = false;
        agent = new Agent();
        link.ifPresent(SimulatedLink::cut);
        link = Optional.empty();
        isSeekingLeader = false;
    }

    /// Suspends the agent for a time. Afterwards, the agent handles the stale messages and timers that have queued
    /// up.
    void hang(Duration time) {
        if (backlog.isPresent() || !machine.isUp()) {
            return;
        }
        List<Runnable> waiting = new ArrayList<>();
        backlog = Optional.of(waiting);
        int life = machine.incarnation();
        world.schedule(time, () -> {
            if (machine.isRunningIncarnation(life)) {
                backlog = Optional.empty();
                waiting.forEach(Runnable::run);
            }
        });
    }

    /// Returns whether the agent is suspended by [#hang].
    boolean isHung() {
        return backlog.isPresent();
    }

    /// Runs an action now, or queues the action while the agent is hung.
    private void runOrDefer(Runnable action) {
        backlog.ifPresentOrElse(waiting -> waiting.add(action), action);
    }

    /// Asks the leader to renew the tasks' leases (time-limited permissions to run), and schedules the next
    /// renewal.
    private void requestLeases() {
        Optional<LeaseRequest> request = containers.fence().leases().request(machine.uptime(), _ -> true);
        request.ifPresent(
                leaseRequest -> link.ifPresent(open -> open.sendToManager(new Upward.OfLeases(leaseRequest))));
        if (request.isPresent() && !isRenewing) {
            isRenewing = true;
            schedule(Fences.RENEWAL_INTERVAL, () -> {
                isRenewing = false;
                requestLeases();
            });
        }
    }

    /// Asks random managers for the leader until a connection is open.
    private void seekLeader() {
        if (link.isPresent() || isSeekingLeader) {
            return;
        }
        isSeekingLeader = true;
        schedule(world.randomDuration(20, 400), () -> {
            isSeekingLeader = false;
            List<SimulatedManagerRole> known = managers.get();
            Optional<SimulatedManagerRole> leader = known.isEmpty()
                    ? Optional.empty()
                    : queryLeader(known.get(world.random().nextInt(known.size())));
            leader.ifPresentOrElse(this::dial, this::seekLeader);
        });
    }

    /// Returns the leader according to a manager, or empty if that manager is unreachable or has no leader.
    private Optional<SimulatedManagerRole> queryLeader(SimulatedManagerRole manager) {
        return network.reaches(machine, manager.machine()) ? manager.knownLeader() : Optional.empty();
    }

    /// Opens a session with a manager and starts heartbeats. Searches for the leader again if the manager is
    /// unreachable.
    private void dial(SimulatedManagerRole manager) {
        if (!network.reaches(machine, manager.machine())) {
            seekLeader();
            return;
        }
        if (manager.view().nodes().find(machine.id()).isEmpty()) {
            onEvent(new AgentEvent.Dismissed());
        }
        SimulatedLink opened = new SimulatedLink(world, network, this, manager);
        link = Optional.of(opened);
        opened.sendToManager(new Upward.Hello(description(), machine.address(), report.withHostChecks(hostChecks)));
        stopAnnouncement.ifPresent(opened::sendToManager);
        scheduleHeartbeat(opened);
    }

    /// Sends periodic heartbeats to the leader for as long as the connection is current.
    private void scheduleHeartbeat(SimulatedLink connection) {
        schedule(heartbeatPeriod, () -> {
            if (link.filter(connection::equals).isPresent()) {
                connection.sendToManager(new Upward.Heartbeat());
                checkHost();
                containers.anonymousVolumes().poll();
                scheduleHeartbeat(connection);
            }
        });
    }

    /// Checks the host requirements that the leader has listed, such as bind mount sources, and reports changed
    /// results.
    private void checkHost() {
        Map<HostRequirement, Boolean> isMet = new LinkedHashMap<>();
        for (HostRequirement requirement : checklist.all()) {
            isMet.put(
                    requirement,
                    !(requirement instanceof HostRequirement.BindSource(String path)) || machine.hasPath(path));
        }
        HostCheckResults next = checklist.report(isMet);
        if (!next.equals(hostChecks) && stopAnnouncement.isEmpty()) {
            hostChecks = next;
            link.ifPresent(open -> open.sendToManager(new Upward.OfMembership(report.withHostChecks(next))));
        }
    }

    /// Runs an action after a delay, unless the daemon has exited by then. A hung agent defers the action.
    private void schedule(Duration delay, Runnable action) {
        int incarnation = machine.incarnation();
        world.schedule(delay, () -> {
            if (machine.isRunningIncarnation(incarnation)) {
                runOrDefer(action);
            }
        });
    }

    /// Handles a message from the leader, or queues the message while the agent is hung.
    void onMessage(SimulatedLink connection, Downward message) {
        runOrDefer(() -> handleMessage(connection, message));
    }

    /// Dispatches a message from the leader by type. Ignores messages from a previous connection.
    private void handleMessage(SimulatedLink connection, Downward message) {
        if (link.filter(connection::equals).isEmpty()) {
            return;
        }
        switch (message) {
            case Downward.Welcome(String session) -> {
                volumes.onSessionOpened();
                onEvent(new AgentEvent.SessionOpened(session));
            }
            case Downward.Orders fullOrders ->
                onOrders(fullOrders.session(), connection.receivedOrders().decode(fullOrders));
            case Downward.Changes changes ->
                onOrders(changes.session(), connection.receivedOrders().decode(changes));
            case Downward.OfLeases(var grant) -> containers.fence().leases().onGrant(grant);
            case Downward.Released _ -> isStopConfirmed = true;
            case Downward.Hosted _, Downward.OfImages _, Downward.Taken _, Downward.Surroundings _ -> {}
        }
    }

    /// Applies the desired state that the leader has sent to this node: tasks, volumes, role and CAs.
    private void onOrders(String session, Assignments assignments) {
        heartbeatPeriod = assignments.heartbeat();
        if (containers.fence().leases().onOrders(assignments.tasks(), machine.uptime()) || !isRenewing) {
            containers.fence().watch();
            requestLeases();
        }
        checklist = assignments.checklist().orElse(HostChecklist.NONE);
        checkHost();
        containers.anonymousVolumes().onOrders(assignments);
        volumes.onOrders(assignments.volumes());
        onEvent(new AgentEvent.Ordered(session, assignments));
        assignments.membership().ifPresent(membershipListener);
        applyTrust(assignments.trust());
    }

    /// Switches to the certificate issuer or the root CAs that the leader has ordered, and reconnects to report
    /// the change in a new session.
    private void applyTrust(Assignments.Trust desired) {
        boolean isIssuerChanged = !desired.issuer().equals(tls.certIssuerPublicKey());
        Node.TlsInfo next = new Node.TlsInfo(
                isIssuerChanged ? tls.trustRoot() : desired.roots(), SimulatedKeys.SUBJECT, desired.issuer());
        if (!desired.issuer().isEmpty() && !next.equals(tls)) {
            tls = next;
            link.ifPresent(SimulatedLink::cut);
            link = Optional.empty();
            seekLeader();
        }
    }

    /// Returns the node description for the leader, with the current TLS information.
    private Node.Description description() {
        Node.Description host = machine.description();
        return host.withTlsInfo(tls);
    }

    /// Starts searching for the leader again if the current connection has closed.
    void onLinkClosed(SimulatedLink closedLink) {
        runOrDefer(() -> {
            if (link.filter(closedLink::equals).isPresent()) {
                link = Optional.empty();
                seekLeader();
            }
        });
    }

    /// Passes an event to the [Agent], executes the effects, and schedules the next wake-up.
    private void onEvent(AgentEvent event) {
        Duration jump = machine.skew().minus(skew);
        skew = machine.skew();
        if (!jump.isZero()) {
            agent.on(new AgentEvent.ClockJumped(jump), machine.clock()).forEach(this::perform);
        }
        agent.on(event, machine.clock()).forEach(this::perform);
        timerGeneration++;
        long generation = timerGeneration;
        agent.wakeAt()
                .ifPresent(at -> schedule(delayTo(at), () -> {
                    if (generation == timerGeneration) {
                        onEvent(new AgentEvent.Woken());
                    }
                }));
    }

    /// Executes an action that the agent has requested: a message to the leader, or a container or network
    /// operation.
    private void perform(AgentEffect effect) {
        switch (effect) {
            case AgentEffect.SendReports(String _, var reports) ->
                link.ifPresent(open -> {
                    world.markActivity();
                    open.sendToManager(new Upward.Reports(reports));
                });
            case AgentEffect.Acknowledge(String _, long generation) ->
                link.ifPresent(open -> open.sendToManager(new Upward.Connected(generation)));
            case AgentEffect.Connect _,
                    AgentEffect.Prepare _,
                    AgentEffect.Pull _,
                    AgentEffect.Probe _,
                    AgentEffect.Start _,
                    AgentEffect.Abandon _,
                    AgentEffect.Stop _,
                    AgentEffect.Remove _ -> containers.perform(effect);
        }
    }

    /// Returns the time until `at` by this machine's clock, and at least 1 ms.
    private Duration delayTo(Instant at) {
        Duration left = Duration.between(machine.clock(), at);
        return left.compareTo(SHORTEST_DELAY) < 0 ? SHORTEST_DELAY : left;
    }
}
