package io.panal.simulator;

import io.panal.api.codec.Codec;
import io.panal.api.model.Id;
import io.panal.api.model.Node;
import io.panal.api.model.Service;
import io.panal.api.model.Voters;
import io.panal.core.agent.Downward;
import io.panal.core.agent.Upward;
import io.panal.core.health.Observation;
import io.panal.core.manager.Manager;
import io.panal.core.manager.ManagerEffect;
import io.panal.core.manager.ManagerEvent;
import io.panal.core.manager.control.Command;
import io.panal.core.manager.control.Response;
import io.panal.core.manager.dispatcher.LivenessLedger;
import io.panal.core.manager.turn.Limits;
import io.panal.core.manager.turn.Standstill;
import io.panal.core.member.StallPolicy;
import io.panal.core.store.Batch;
import io.panal.core.store.Change;
import io.panal.core.store.LogEntries;
import io.panal.core.store.Snapshot;
import io.panal.core.store.View;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.Collections;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.Stream;

/// Simulates the manager side of a machine's daemon: keeps a copy of the cluster state, and runs the real
/// [Manager] and executes the resulting effects.
final class SimulatedManagerRole {
    /// The minimum timer delay, so that virtual time always advances.
    private static final Duration SHORTEST_DELAY = Duration.ofMillis(1);
    /// The TCP port for Raft traffic between managers.
    private static final int CONSENSUS_PORT = 2377;

    /// The simulation's virtual clock and event queue.
    private final World world;
    /// The simulated Raft log, to which this manager proposes changes.
    private final SimulatedLog log;
    /// The simulated host on which this manager runs.
    private final SimulatedMachine machine;
    /// The callbacks that await the response to a submitted command, by request ID.
    private final Map<Long, Consumer<Response>> callbacksByRequest = new TreeMap<>();
    /// The connections of the nodes' agents, by session ID.
    private final TreeMap<String, SimulatedLink> sessions = new TreeMap<>();
    /// The events that queue up while a test slows this manager down. The first event is being handled.
    private final Deque<ManagerEvent> mailbox = new ArrayDeque<>();
    /// The injected processing time of each upcoming event; empty at normal speed.
    private final Deque<Duration> slowTurns = new ArrayDeque<>();
    /// Records the nodes' heartbeats and lease requests, even while the manager's event loop is busy.
    private LivenessLedger liveness;
    /// The production manager state machine, which is replaced at each daemon exit.
    private Manager manager;
    /// This manager's copy of the cluster state, which may lag behind the leader's.
    private View view = View.EMPTY;
    /// The Raft members and reachability last passed to the [Manager], for detecting changes.
    private Voters lastReportedVoters = Voters.UNKNOWN;
    /// The number of committed batches that this manager has applied.
    private int index;
    /// The running checksum of this manager's cluster state, for detecting divergence between managers.
    private long digest;
    /// Counts how often this manager's copy of the cluster state was deleted.
    private long stateResets;
    /// The Raft term in which this manager leads, or 0 for a follower.
    private long leadingTerm;
    /// The ID assigned to the most recently submitted command.
    private long lastRequestId;
    /// Numbers the wake-up timers, so that only the newest timer fires.
    private long timerGeneration;
    /// The machine's clock offset at the previous event, for detecting clock jumps.
    private Duration skew = Duration.ZERO;
    /// The services that this leader has set aside, each with the reason.
    private Map<Id<Service>, String> quarantined = Map.of();
    /// The period in which all turns of this leader have failed; empty while they succeed.
    private Optional<Standstill> standstill = Optional.empty();
    /// Checks that this manager does not keep proposing what the log refuses.
    private final ProgressInvariant progress = new ProgressInvariant();
    /// The changes that the next proposed batch gets in addition.
    private List<Change> unchecked = List.of();

    SimulatedManagerRole(World world, SimulatedLog log, SimulatedMachine machine) {
        this.world = world;
        this.log = log;
        this.machine = machine;
        this.liveness = new LivenessLedger(machine::uptime);
        this.manager = new Manager(Limits.DEFAULT, liveness);
    }

    SimulatedMachine machine() {
        return machine;
    }

    /// Returns the `IP:PORT` at which other nodes reach this manager.
    String managerAddress() {
        return machine.address() + ":" + CONSENSUS_PORT;
    }

    /// Returns this manager's copy of the cluster state, which may lag behind the leader's.
    View view() {
        return view;
    }

    /// Returns the number of log entries that this manager has applied to its state.
    int index() {
        return index;
    }

    /// Returns how often this manager has restarted with an empty state. A response to a request from before such
    /// a reset says nothing about the new state.
    long stateResets() {
        return stateResets;
    }

    /// Returns whether this manager is running and acts as the leader, even if already deposed.
    boolean isLeading() {
        return machine.isUp() && leadingTerm > 0;
    }

    /// Returns the leader from this manager's viewpoint, which may be stale.
    Optional<SimulatedManagerRole> knownLeader() {
        return log.leaderSeenBy(this);
    }

    /// Returns the Raft term in which this manager leads, or 0 for a follower.
    long term() {
        return leadingTerm;
    }

    /// Returns whether this manager acts as the leader in the given Raft term.
    boolean leads(long term) {
        return isLeading() && leadingTerm == term;
    }

    /// Applies the committed Raft entries to this manager's cluster state, until `length` entries are applied.
    /// After each entry, checks that the state matches the other managers' state.
    void applyUpTo(int length) {
        while (index < length && machine.isUp()) {
            Batch batch = log.entry(index);
            view = view.after(batch);
            digest = SimulatedLog.digest(digest, batch, view);
            log.checkDigest(this, index, digest);
            index++;
        }
    }

    /// Makes the [Manager] start leading from the current cluster state, after an election.
    void onLeadershipGained(long term) {
        leadingTerm = term;
        quarantined = Map.of();
        standstill = Optional.empty();
        reportVotersIfChanged();
        long seed = world.random().nextLong();

        onEvent(new ManagerEvent.Led(term, view, machine.id(), seed, log.idleTime(world.now(), machine)));
    }

    /// Deposes the [Manager] and closes all agent sessions. Does nothing on a follower.
    void onLeadershipLost() {
        if (isLeading()) {
            leadingTerm = 0;
            onEvent(new ManagerEvent.Deposed());
            List.copyOf(sessions.values()).forEach(SimulatedLink::close);
        }
    }

    /// Discards the manager's in-memory state and breaks all sessions, because the daemon has exited. Pending
    /// requests get no response.
    void onDaemonExit() {
        liveness = new LivenessLedger(machine::uptime);
        manager = new Manager(Limits.DEFAULT, liveness);
        mailbox.clear();
        slowTurns.clear();
        lastReportedVoters = Voters.UNKNOWN;
        leadingTerm = 0;
        timerGeneration++;
        callbacksByRequest.clear();
        List.copyOf(sessions.values()).forEach(SimulatedLink::cut);
        sessions.clear();
    }

    /// Deletes this manager's copy of the cluster state, which the leader then replicates again.
    void resetState() {
        onLeadershipLost();
        stateResets++;
        view = View.EMPTY;
        index = 0;
        digest = 0;
    }

    /// Reloads the state through a serialized snapshot, as a restarted daemon does.
    void onDaemonStart() {
        view = Snapshot.read(Snapshot.write(view));
    }

    /// Notifies the [Manager] if the Raft members or their reachability have changed.
    void reportVotersIfChanged() {
        Voters seen = log.voters(this);
        if (!seen.equals(lastReportedVoters)) {
            lastReportedVoters = seen;
            onEvent(new ManagerEvent.MembersSeen(seen));
        }
    }

    /// Passes a command to this manager, without forwarding to the leader. The callback receives the response
    /// later.
    void submit(Command command, Consumer<Response> callback) {
        lastRequestId++;
        callbacksByRequest.put(lastRequestId, callback);
        onEvent(new ManagerEvent.Asked(lastRequestId, Codec.BINARY.read(Codec.BINARY.write(command), Command.class)));
    }

    /// Adds changes to this manager's next batch, as if an earlier release had accepted them.
    void storeUnchecked(List<Change> changes) {
        unchecked = changes;
    }

    /// Returns the input for the list of problems, as this manager has it while it leads.
    Observation observe() {
        return new Observation(view, machine.id(), machine.clock(), Duration.ZERO, quarantined, Map.of(), standstill);
    }

    /// Makes the handling of each of the next `events` events take `duration`. The manager keeps the leadership,
    /// as if no other manager could take over.
    void slowDown(int events, Duration duration) {
        boolean isWatched = !slowTurns.isEmpty();
        slowTurns.addAll(Collections.nCopies(events, duration));
        if (!isWatched) {
            renewWhileSlow();
        }
    }

    /// Periodically renews the tasks' overdue leases (time-limited permissions to run), bypassing the leader's
    /// event loop for as long as the loop is slowed down.
    private void renewWhileSlow() {
        long term = leadingTerm;
        liveness.prune(view, sessions::containsKey);
        List<ManagerEffect.Grant> grants = isLeading() ? liveness.renewOverdue(view) : List.of();
        if (!grants.isEmpty()) {
            log.onProposal(world.now());
            log.confirmLeadership(this, isConfirmed -> {
                if (isConfirmed && leads(term)) {
                    grants.forEach(this::perform);
                }
            });
        }
        if (!slowTurns.isEmpty()) {
            world.schedule(StallPolicy.CHECK_INTERVAL, this::renewWhileSlow);
        }
    }

    /// Passes an event to the [Manager] and executes the resulting actions, or queues the event during an injected
    /// slowdown.
    void onEvent(ManagerEvent event) {
        if (mailbox.isEmpty() && slowTurns.isEmpty()) {
            decide(event).forEach(this::perform);
            scheduleWakeUp();
            return;
        }
        mailbox.add(event);
        if (mailbox.size() == 1) {
            handleQueuedEvent();
        }
    }

    /// Handles the oldest queued event with the injected delay, and then continues with the next event.
    private void handleQueuedEvent() {
        Manager busy = manager;
        List<ManagerEffect> effects = decide(mailbox.element());
        boolean isSlow = !slowTurns.isEmpty();
        world.schedule(isSlow ? slowTurns.element() : Duration.ZERO, () -> {
            if (!busy.equals(manager)) {
                return;
            }
            if (isSlow) {
                slowTurns.remove();
            }
            effects.forEach(this::perform);
            mailbox.remove();
            if (mailbox.isEmpty()) {
                scheduleWakeUp();
            } else {
                handleQueuedEvent();
            }
        });
    }

    /// Passes any clock jump and then the event to the [Manager], and returns the actions to execute.
    private List<ManagerEffect> decide(ManagerEvent event) {
        Duration jump = machine.skew().minus(skew);
        skew = machine.skew();
        if (!jump.isZero()) {
            manager.on(new ManagerEvent.ClockJumped(jump), machine.clock()).forEach(this::perform);
        }
        return manager.on(event, machine.clock());
    }

    /// Sets a timer for the [Manager]'s next deadline, replacing the previous timer.
    private void scheduleWakeUp() {
        timerGeneration++;
        long generation = timerGeneration;
        manager.wakeAt()
                .ifPresent(at -> world.schedule(delayTo(at), () -> {
                    if (generation == timerGeneration && machine.isUp()) {
                        onEvent(new ManagerEvent.Woken());
                    }
                }));
    }

    /// Returns the time until `at` by this machine's clock, and at least 1 ms.
    private Duration delayTo(Instant at) {
        Instant earliest = machine.clock().plus(SHORTEST_DELAY);
        return Duration.between(machine.clock(), at.isAfter(earliest) ? at : earliest);
    }

    /// Executes an action that the [Manager] has requested, such as a Raft proposal, a response or a message to an
    /// agent.
    private void perform(ManagerEffect effect) {
        switch (effect) {
            case ManagerEffect.Propose(long term, long batch, Batch changes) -> propose(term, batch, changes);
            case ManagerEffect.Reply(long request, Response response) ->
                Optional.ofNullable(callbacksByRequest.remove(request)).ifPresent(asker -> asker.accept(response));
            case ManagerEffect.Assign(Id<Node> _, String session, var assignments) ->
                Optional.ofNullable(sessions.get(session)).ifPresent(link -> link.sendOrders(assignments));
            case ManagerEffect.Grant grant ->
                Optional.ofNullable(sessions.get(grant.session()))
                        .ifPresent(link -> link.sendToAgent(new Downward.OfLeases(liveness.prepareToSend(grant))));
            case ManagerEffect.SetAside(var services) -> quarantined = services;
            case ManagerEffect.Stalled(var next) -> standstill = next;
            case ManagerEffect.Measured _, ManagerEffect.Counted _, ManagerEffect.Decided _ -> {}
            case ManagerEffect.Survived(var fault) -> throw new IllegalStateException(fault.subject(), fault.cause());
            case ManagerEffect.EndSession(Id<Node> _, String session, String _) ->
                Optional.ofNullable(sessions.get(session)).ifPresent(SimulatedLink::close);
            case ManagerEffect.OfMembers order -> log.executeMembershipEffect(this, order);
        }
    }

    /// Passes a batch to the log, or refuses it by the same rule as the real log.
    private void propose(long term, long number, Batch batch) {
        if (LogEntries.write(batch, view).length > LogEntries.BYTES_MAX) {
            progress.onTooLarge(world.now());
            Manager proposer = manager;
            world.scheduleWork(SHORTEST_DELAY, () -> {
                if (proposer.equals(manager)) {
                    onEvent(new ManagerEvent.TooLarge(number));
                }
            });
            return;
        }
        Batch proposed = unchecked.isEmpty()
                ? batch
                : new Batch(
                                batch.at(),
                                Stream.concat(batch.changes().stream(), unchecked.stream())
                                        .toList())
                        .withDecisions(batch.decisions());
        unchecked = List.of();
        log.onProposal(world.now());
        log.propose(this, term, number, proposed);
    }

    /// Translates a message from a node's agent into an event or a command for the [Manager].
    void onMessage(SimulatedLink link, Upward message) {
        Id<Node> node = link.agent().machine().id();
        String session = link.session();
        switch (message) {
            case Upward.Hello hello -> openSession(link, hello);
            case Upward.OfMembership(var report) -> onEvent(new ManagerEvent.MembershipReported(node, session, report));
            case Upward.Heartbeat _ -> {
                liveness.onHeartbeat(node);
                onEvent(new ManagerEvent.HeartbeatReceived(node, session));
            }
            case Upward.Reports(var reports) -> onEvent(new ManagerEvent.Reported(node, session, reports));
            case Upward.OfVolumes(var reports) -> onEvent(new ManagerEvent.VolumesReported(node, session, reports));
            case Upward.OfLoad(var report) -> onEvent(new ManagerEvent.LoadReported(node, session, report));
            case Upward.OfLeases(var request) -> {
                var event = new ManagerEvent.LeasesRequested(node, session, request);
                liveness.onRequest(event, view);
                onEvent(event);
            }
            case Upward.Connected(long generation) -> onEvent(new ManagerEvent.Connected(node, session, generation));
            case Upward.Hosts request ->
                submit(
                        new Command.HostGuest(
                                request.guest(),
                                node,
                                request.container(),
                                request.network(),
                                request.names(),
                                request.address(),
                                request.disablesIpv6()),
                        _ -> {});
            case Upward.Drops(var guests) -> submit(new Command.DropGuests(node, guests), _ -> {});
            case Upward.OfImages _ -> throw new IllegalStateException("simulated nodes have no images");
            case Upward.Pausing _ -> {
                onEvent(new ManagerEvent.Paused(node, session));
                submitAndConfirmStop(link, new Command.AnnounceStop(node));
            }
            case Upward.Parting _ -> submitAndConfirmStop(link, new Command.PartNode(node));
            case Upward.Farewell _ -> submitAndConfirmStop(link, new Command.FarewellNode(node));
        }
    }

    /// Submits the command that records a node's planned stop, and confirms a success to the node's agent.
    private void submitAndConfirmStop(SimulatedLink link, Command command) {
        submit(command, response -> {
            if (response instanceof Response.Done) {
                link.sendToAgent(new Downward.Released());
            }
        });
    }

    /// Starts a session for a newly connected agent, or closes the connection if this manager does not lead.
    private void openSession(SimulatedLink link, Upward.Hello hello) {
        if (!isLeading()) {
            link.close();
            return;
        }
        Id<Node> node = link.agent().machine().id();
        String session = world.freshName();
        liveness.onHeartbeat(node);
        link.assignSession(session);
        sessions.put(session, link);
        link.sendToAgent(new Downward.Welcome(session));
        onEvent(new ManagerEvent.SessionOpened(node, session, hello.description(), hello.address(), hello.report()));
    }

    /// Ends the agent session of a closed connection.
    void onLinkClosed(SimulatedLink link) {
        if (sessions.remove(link.session(), link)) {
            onEvent(new ManagerEvent.SessionClosed(link.agent().machine().id(), link.session()));
        }
    }
}
