package io.panal.manager.runtime;

import static java.lang.System.Logger.Level.ERROR;
import static java.lang.System.Logger.Level.INFO;
import static java.lang.System.Logger.Level.WARNING;

import io.panal.api.model.Id;
import io.panal.api.model.Membership;
import io.panal.api.model.Node;
import io.panal.api.model.Service;
import io.panal.api.model.Voters;
import io.panal.consensus.actor.ActorLoop;
import io.panal.consensus.link.NodeLog;
import io.panal.consensus.log.ChangeResult;
import io.panal.consensus.log.Consensus;
import io.panal.consensus.log.Member;
import io.panal.consensus.log.Submission;
import io.panal.core.SteadyTime;
import io.panal.core.agent.Assignments;
import io.panal.core.decision.DecisionTexts;
import io.panal.core.health.Observation;
import io.panal.core.manager.Manager;
import io.panal.core.manager.ManagerEffect;
import io.panal.core.manager.ManagerEvent;
import io.panal.core.manager.control.Command;
import io.panal.core.manager.control.Response;
import io.panal.core.manager.control.Responses;
import io.panal.core.manager.scaler.LoadHistory;
import io.panal.core.manager.turn.Limits;
import io.panal.core.manager.turn.Standstill;
import io.panal.core.store.Batch;
import io.panal.core.store.View;
import io.panal.core.traffic.RouteHistory;
import io.panal.core.traffic.RouteTraffic;
import io.panal.kernel.time.Deadline;
import io.panal.kernel.time.Histogram;
import io.panal.kernel.time.StallMonitor;
import io.panal.kernel.time.Stopwatch;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.Predicate;

/// Runs the leader's event loop: passes commands and node messages to the manager's decision logic (the actor),
/// and performs the resulting actions.
///
/// Every manager has a runtime, which is active only while the node leads.
public final class ManagerRuntime implements AutoCloseable {
    private static final System.Logger LOG = System.getLogger(ManagerRuntime.class.getName());
    /// The name under which [StallMonitor] watches the leader's event loop for hangs.
    public static final String ACTOR_WORKER = "manager";

    /// The name under which the leader's pending Raft commit appears in [StallMonitor].
    public static final String COMMIT_WORKER = "log";

    /// The duration after which a pending commit is reported as a problem.
    private static final Duration COMMIT_LIMIT = Duration.ofSeconds(5);
    /// The longest wait for a command that the leader executes on behalf of a node.
    static final Duration TIMEOUT = Duration.ofSeconds(10);
    /// The longest wait for each step of adding a joining manager as a Raft voter.
    private static final Duration VOTE_TIMEOUT = Duration.ofSeconds(2);

    /// The time after a committed Raft proposal during which the leader assumes that the quorum still exists. A
    /// quorum is hardly ever lost so quickly.
    private static final Duration RECENT_COMMIT_WINDOW = Duration.ofMillis(100);

    /// The reason for closing nodes' sessions and abandoning proposals after the leadership is lost.
    static final String NOT_LEADER = "this manager is no longer the leader";

    /// The error message for a command or node message that does not fit into the leader's queue.
    static final String OVERLOADED = "the leader has more waiting than it can handle: try again later";

    /// The longest time that a node's message waits for space in a mailbox. The session then ends, and the next
    /// session begins with the node's full state.
    public static final Duration MAILBOX_TIMEOUT = Duration.ofMinutes(1);

    /// This manager's node ID.
    private final Id<Node> self;
    private final ClusterState state;
    /// The Raft log to which the leader proposes changes.
    private final Log log;
    /// The event loop that runs the leader's state machine, with the queue of pending events.
    private final ActorLoop<ManagerEvent, ManagerEffect> loop;

    private final NodeSessions sessions;
    /// Adds and removes Raft voters, and reports which voters are reachable.
    private final RaftMembership members;
    /// Detects a stuck turn, and then transfers the leadership.
    private final TurnWatchdog watchdog;
    /// Generates the seeds that the leader's state machine receives after an election.
    private final SecureRandom random = new SecureRandom();
    /// The counter for the IDs that match commands to responses.
    private final AtomicLong lastRequestId = new AtomicLong();
    /// The queues on which callers wait for a command's response, by request ID.
    private final Map<Long, ArrayBlockingQueue<Response>> pendingResponses = new ConcurrentHashMap<>();
    /// Runs nodes' requests and Raft membership changes outside the leader's event loop.
    private final ExecutorService blockingWork = Executors.newThreadPerTaskExecutor(
            Thread.ofVirtual().name("leader-", 0).factory());

    /// Logs the events that nodes can trigger, such as refused messages.
    private final NodeLog nodeLog = new NodeLog(LOG);
    /// The times from proposing a Raft entry to the outcome.
    private final Histogram commitLatencies = new Histogram();
    /// The CPU time that the leader's event loop spent on each event.
    private final Histogram turnCpuTimes = new Histogram();
    /// The timestamp of the last Raft proposal, which keeps the leader's time from running backwards.
    private volatile BatchTime lastBatchTime = new BatchTime(Instant.EPOCH, Duration.ZERO);
    /// Times the latest Raft proposal, so that a slow commit is reported.
    private volatile Optional<StallMonitor.TrackedOperation> pendingCommit = Optional.empty();
    /// The Raft term in which this manager leads; 0 if this manager is not the leader.
    private volatile long leadingTerm;
    /// The services that the leader has set aside after an exception, with the reason.
    private volatile Map<Id<Service>, String> quarantined = Map.of();
    /// The period in which all turns of the leader have failed; empty while they succeed.
    private volatile Optional<Standstill> standstill = Optional.empty();
    /// The leader's recent load measurements of each service, for the autoscaling status.
    private volatile Map<Id<Service>, LoadHistory> loads = Map.of();
    /// The leader's recent request statistics of each HTTP route, for health reports.
    private volatile Map<RouteTraffic.Key, RouteHistory> traffic = Map.of();
    /// The time until which the last Raft commit counts as evidence that this manager still leads.
    private volatile Deadline recentCommitExpiry = Deadline.after(Duration.ZERO);

    /// The timestamp of the last proposed batch, and how far that timestamp was ahead of the wall clock.
    private record BatchTime(Instant time, Duration ahead) {
        /// Converts a wall clock reading to the leader's monotonic time, which is never earlier than the
        /// timestamp of the last Raft proposal.
        Instant timeAt(Instant clock) {
            return new SteadyTime(time, ahead).at(clock);
        }
    }

    /// The leader's access to the Raft log and to the log's membership.
    interface Log {
        /// Proposes a serialized entry in a term, asynchronously.
        ///
        /// @param outcome the callback for the result; must not block
        void submit(long term, byte[] entry, Consumer<Submission> outcome);

        /// Returns this manager's Raft member; empty until the log is open.
        Optional<Consensus> member();

        /// Returns a message for the user that explains why the log cannot store entries now; empty if storing
        /// works.
        Optional<String> storageProblem();
    }

    ManagerRuntime(Id<Node> self, ClusterState state, Log log, Consumer<String> onFatalError) {
        this.self = self;
        this.state = state;
        this.log = log;
        this.sessions = new NodeSessions(this, state, nodeLog, onFatalError);
        SharedLiveness liveness = sessions.liveness();
        ActorLoop.ClockEvents<ManagerEvent> timekeeping =
                new ActorLoop.ClockEvents<>(ManagerEvent.Woken::new, ManagerEvent.ClockJumped::new);
        this.loop = new ActorLoop<>(
                        ACTOR_WORKER,
                        new Manager(Limits.DEFAULT, liveness)
                                .useCpuClock(() -> Duration.ofNanos(ActorLoop.readCpuNanos())),
                        timekeeping,
                        this::perform,
                        onFatalError)
                .recordCpuTimesIn(turnCpuTimes)
                .start();
        this.members = new RaftMembership(log::member, loop::post);
        this.watchdog = new TurnWatchdog(this, loop, log, liveness);
        watchdog.start();
    }

    NodeSessions sessions() {
        return sessions;
    }

    Id<Node> self() {
        return self;
    }

    Log log() {
        return log;
    }

    ActorLoop<ManagerEvent, ManagerEffect> loop() {
        return loop;
    }

    ExecutorService blockingWork() {
        return blockingWork;
    }

    /// Returns whether the event loop is congested or stuck.
    boolean isBehind() {
        return loop.isCongested() || watchdog.isStuck();
    }

    boolean isLeading() {
        return leadingTerm > 0;
    }

    /// Returns whether this manager leads and has committed a change that was proposed within the last 100 ms.
    boolean hasJustCommitted() {
        return isLeading() && !recentCommitExpiry.isOver();
    }

    /// Returns the Raft term in which this manager leads; 0 if this manager is not the leader.
    long term() {
        return leadingTerm;
    }

    /// Starts the leader's work from the current cluster state, after this manager has won an election. Discards
    /// the load and traffic statistics of the previous term.
    void onLeadershipGained(long term, Duration idleTime) {
        loads = Map.of();
        traffic = Map.of();
        quarantined = Map.of();
        standstill = Optional.empty();
        LOG.log(
                INFO,
                () -> "leading term=%d version=%d idle=%dms"
                        .formatted(term, state.view().version(), idleTime.toMillis()));
        Voters _ = members.observe();
        loop.post(new ManagerEvent.Led(term, state.view(), self, random.nextLong(), idleTime));
        // This comes last, because the actor refuses a command that overtakes this event.
        leadingTerm = term;
    }

    /// Deactivates the leader's state machine, and closes all nodes' sessions.
    void onLeadershipLost() {
        if (isLeading()) {
            leadingTerm = 0;
            pendingCommit.ifPresent(StallMonitor.TrackedOperation::close);
            LOG.log(INFO, "no longer leading");
            loop.post(new ManagerEvent.Deposed());
            sessions.endAll(NOT_LEADER);
        }
    }

    /// Returns the current Raft voters, and notifies the leader's state machine of any change.
    Voters observeMembers() {
        return members.observe();
    }

    /// Handles a node's request to become a Raft voter. Waits a few seconds for the leader to add the node, and
    /// returns the result.
    ChangeResult onVoteRequested(Member joiner, int newestKey) throws InterruptedException {
        Id<Node> node = new Id<>(joiner.nodeId());
        if (!isLeading()) {
            return new ChangeResult.NotLeader(Optional.empty());
        }
        if (!state.view().nodes().find(node).flatMap(Node::managerAddress).equals(Optional.of(joiner.address()))
                && !(execute(new Command.EnlistMember(node, joiner.address()), TIMEOUT) instanceof Response.Done)) {
            return new ChangeResult.Failed("the leader could not store its address");
        }
        Predicate<View> votes = view -> view.nodes()
                .find(node)
                .flatMap(stored -> stored.membership().member())
                .filter(logId -> logId.member().equals(joiner.id()))
                .isPresent();
        return loop.offer(new ManagerEvent.MemberOffered(node, joiner.id(), newestKey), 0, VOTE_TIMEOUT)
                        && state.await(votes, VOTE_TIMEOUT)
                ? new ChangeResult.Done()
                : new ChangeResult.Failed(members.reasonNotAdded(joiner));
    }

    /// Tells the leader's event loop which nodes' hosts are still responding, as measured by [HostLiveness].
    ///
    /// @param ago the time since the kernel of each other node's host last responded
    void onHostLiveness(Map<Id<Node>, Duration> ago) {
        loop.post(new ManagerEvent.KernelsAnswered(ago));
    }

    /// Submits a command to the leader's actor, and waits for the response.
    ///
    /// @return `Unavailable` on timeout, in which case the command may or may not have been executed
    Response execute(Command command, Duration timeout) throws InterruptedException {
        Optional<String> full = log.storageProblem();
        if (full.isPresent()) {
            return new Response.Unavailable(full.get());
        }
        long request = lastRequestId.incrementAndGet();
        ArrayBlockingQueue<Response> response = new ArrayBlockingQueue<>(1);
        pendingResponses.put(request, response);
        try {
            if (watchdog.isResigning()) {
                return Responses.RESIGNING;
            }
            Deadline end = Deadline.after(timeout);
            Optional<Id<Node>> demoted = demotedBy(command, state.view());
            if (demoted.isPresent() && members.isNeededForQuorum(demoted.get())) {
                return isLeading() ? Responses.LOSS_OF_QUORUM : Responses.NO_LEADER;
            }
            if (!loop.offer(new ManagerEvent.Asked(request, command), 0, timeout)) {
                return new Response.Unavailable(OVERLOADED);
            }
            Optional<Response> result =
                    Optional.ofNullable(response.poll(end.remaining().toNanos(), TimeUnit.NANOSECONDS));
            return result.orElseGet(
                    () -> watchdog.isStuck() ? Responses.STUCK : new Response.Unavailable("context deadline exceeded"));
        } finally {
            pendingResponses.remove(request);
        }
    }

    /// Fails all commands that wait for a response, when the leader's event loop is stuck.
    void failWaitingRequests() {
        for (ArrayBlockingQueue<Response> response : pendingResponses.values()) {
            boolean _ = response.offer(Responses.STUCK);
        }
    }

    /// Returns the manager that a command demotes to a worker; empty for any other command.
    static Optional<Id<Node>> demotedBy(Command command, View view) {
        return command instanceof Command.UpdateNode update && update.spec().role() == Node.Role.WORKER
                ? view.nodes().find(update.id()).filter(Node::isManager).map(Node::id)
                : Optional.empty();
    }

    /// Returns the input for [io.panal.core.health.Problems]: the state and the leader's observations. Does not
    /// involve the actor, which may be stuck.
    Observation observe() {
        Instant now = Instant.now();

        return new Observation(
                state.view(),
                self,
                now,
                Duration.between(now, lastBatchTime.timeAt(now)),
                quarantined,
                isLeading() ? traffic : Map.of(),
                isLeading() ? standstill : Optional.empty());
    }

    /// Returns the timestamp that the leader would give a Raft entry now, which may be ahead of the wall clock.
    Instant leaderTime() {
        return lastBatchTime.timeAt(Instant.now());
    }

    /// Returns whether a manager is being removed from the Raft group.
    static boolean isLeaving(Id<Node> node, View view) {
        return view.nodes()
                .find(node)
                .filter(stored -> stored.membership().phase() == Membership.Phase.LEAVING)
                .isPresent();
    }

    /// Returns the leader's recent load measurements of a service, for autoscaling.
    LoadHistory loadOf(Id<Service> service) {
        return loads.getOrDefault(service, LoadHistory.NONE);
    }

    /// Returns the histogram of the CPU time that the leader's event loop spent on each event.
    Histogram turnCpuTimes() {
        return turnCpuTimes;
    }

    /// Returns the histogram of the times from proposing a Raft entry to the outcome.
    Histogram commitLatencies() {
        return commitLatencies;
    }

    /// Executes one output of the leader's state machine, such as a Raft proposal, a reply, or a message to a
    /// node.
    private void perform(ManagerEffect effect) {
        switch (effect) {
            case ManagerEffect.Propose(long term, long batch, Batch changes) -> {
                Stopwatch begin = Stopwatch.start();
                Duration ahead = Duration.between(Instant.now(), changes.at());
                lastBatchTime = new BatchTime(changes.at(), ahead.isPositive() ? ahead : Duration.ZERO);
                StallMonitor.TrackedOperation committing = StallMonitor.begin(COMMIT_WORKER, "a commit", COMMIT_LIMIT);
                pendingCommit = Optional.of(committing);
                log.submit(term, state.encodeProposal(changes), outcome -> {
                    committing.close();
                    commitLatencies.observe(begin.elapsed());
                    recentCommitExpiry = Deadline.after(
                            outcome instanceof Submission.Committed
                                    ? RECENT_COMMIT_WINDOW.minus(begin.elapsed())
                                    : Duration.ZERO);
                    loop.post(toProposalEvent(batch, outcome));
                });
            }
            case ManagerEffect.Reply(long request, Response response) -> {
                ArrayBlockingQueue<Response> asker = pendingResponses.get(request);
                if (asker != null) {
                    boolean _ = asker.offer(response);
                } else if (!(response instanceof Response.Done)) {
                    nodeLog.log(WARNING, "internal request refused", () -> "response=" + response);
                }
            }
            case ManagerEffect.Assign(Id<Node> _, String session, Assignments assignments) ->
                sessions.sendOrders(session, assignments);
            case ManagerEffect.Grant grant -> sessions.liveness().send(grant);
            case ManagerEffect.EndSession(Id<Node> _, String session, String reason) -> sessions.end(session, reason);
            case ManagerEffect.Survived(var fault) ->
                nodeLog.log(
                        ERROR,
                        "the leader's work has failed",
                        () -> "%s reason=%s at=%s"
                                .formatted(
                                        fault.subject(),
                                        fault.cause(),
                                        List.of(fault.cause().getStackTrace())));
            case ManagerEffect.Decided(var decision) ->
                LOG.log(
                        DecisionTexts.summarize(decision).isWarning() ? WARNING : INFO,
                        () -> DecisionTexts.formatLogLine(decision));
            case ManagerEffect.SetAside(var services) -> {
                services.entrySet().stream()
                        .filter(service -> !quarantined.containsKey(service.getKey()))
                        .forEach(service -> LOG.log(
                                ERROR,
                                () -> "service set aside service=%s reason=%s"
                                        .formatted(service.getKey(), service.getValue())));
                quarantined = services;
            }
            case ManagerEffect.Stalled(var next) -> {
                LOG.log(
                        next.isPresent() ? ERROR : INFO,
                        () -> next.map(found -> "the leader makes no progress reason=" + found.cause())
                                .orElse("the leader makes progress again"));
                standstill = next;
            }
            case ManagerEffect.Measured(var services) -> loads = services;
            case ManagerEffect.Counted(var routes) -> traffic = routes;
            case ManagerEffect.OfMembers order -> blockingWork.execute(() -> members.perform(order));
        }
    }

    /// Converts the outcome of a Raft proposal into an event for the leader's state machine; `batch` identifies
    /// the proposal.
    private ManagerEvent toProposalEvent(long batch, Submission outcome) {
        return switch (outcome) {
            case Submission.Committed _ -> new ManagerEvent.Committed(batch, state.view());
            case Submission.NotLeader _ -> new ManagerEvent.Abandoned(batch, NOT_LEADER);
            case Submission.TooLarge _ -> new ManagerEvent.TooLarge(batch);
            case Submission.Busy(String reason) -> new ManagerEvent.Abandoned(batch, reason);
            case Submission.Unknown(String reason) -> new ManagerEvent.Abandoned(batch, reason);
        };
    }

    @Override
    public void close() {
        watchdog.close();
        loop.close();
        pendingCommit.ifPresent(StallMonitor.TrackedOperation::close);
        sessions.close();
        blockingWork.shutdownNow();
    }
}
