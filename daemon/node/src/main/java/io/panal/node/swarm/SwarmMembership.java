package io.panal.node.swarm;

import static java.lang.System.Logger.Level.DEBUG;
import static java.lang.System.Logger.Level.ERROR;
import static java.lang.System.Logger.Level.INFO;
import static java.lang.System.Logger.Level.WARNING;

import io.panal.api.codec.Codec;
import io.panal.consensus.identity.Credentials;
import io.panal.core.engine.InitSettings;
import io.panal.core.member.Intent;
import io.panal.core.member.MembershipAction;
import io.panal.core.member.MembershipAction.Step;
import io.panal.core.member.MembershipAction.Wait;
import io.panal.core.member.NodeFacts;
import io.panal.core.member.NodeReconciler;
import io.panal.core.member.StepBackoff;
import io.panal.http.HttpRefusal;
import io.panal.kernel.system.Interrupts;
import io.panal.kernel.time.Deadline;
import io.panal.kernel.time.StallMonitor;
import io.panal.kernel.time.Stopwatch;
import io.panal.manager.runtime.ChangeSignal;
import io.panal.node.swarm.MembershipFile.Details;
import io.panal.node.swarm.SwarmFiles.StoredIntent;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;

/// The single actor that changes this node's swarm membership.
///
/// The actor gets the next step from [NodeReconciler] at startup, after each step and event, and on a timer. The
/// steps block, so the actor uses an executor instead of a mailbox.
final class SwarmMembership implements AutoCloseable {
    private static final System.Logger LOG = System.getLogger(SwarmMembership.class.getName());
    /// The time between checks of this node's swarm membership while a membership change is pending or the leader
    /// is not connected.
    private static final Duration WAITING_INTERVAL = Duration.ofMillis(500);
    /// The interval at which this node rechecks the local swarm membership while the node is connected and needs
    /// no change.
    private static final Duration SETTLED_INTERVAL = Duration.ofSeconds(10);
    /// The longest wait for the membership thread to end at shutdown.
    private static final Duration STOP_TIMEOUT = Duration.ofSeconds(10);

    /// The state of this node's swarm membership.
    sealed interface State {
        /// The node is not part of any swarm.
        record Outside() implements State {}

        /// The node has requested to join a swarm, and has no certificate yet.
        record Joining(Details details) implements State {}

        /// The node is a manager whose keys stay encrypted until `docker swarm unlock`.
        record Locked(Details details) implements State {}

        /// The stored membership cannot be used, because the files are damaged, cloned or Docker's.
        ///
        /// @param reason the explanation for a user
        record Unusable(String reason) implements State {}

        /// The node is an active member of a swarm.
        record Inside(ActiveMembership active) implements State {}
    }

    /// The result of the last membership reconciliation: the node's observed state, and the next action.
    ///
    /// @param problem a message for a user; empty if nothing blocks the node
    record Status(Optional<NodeFacts> facts, MembershipAction next, String problem) {
        /// Returns whether the node has reached the desired role, and has received the desired state from the
        /// leader.
        boolean isSettled() {
            return next == Wait.NOTHING && facts.flatMap(NodeFacts::orders).isPresent();
        }
    }

    /// A blocking operation that changes this node's swarm membership, such as creating a swarm. Normally runs on
    /// the membership actor's thread.
    interface BlockingAction {
        /// Performs the action; an `IOException` fails the user's request.
        void run() throws IOException, InterruptedException;
    }

    /// An init, join, leave or restore request whose caller is waiting.
    ///
    /// @param entering the action for [Step#ENTER]; holds the request's secrets, which are not stored on disk
    /// @param outcome the queue that receives the first failure, or an empty value on success
    private record PendingRequest(BlockingAction entering, BlockingQueue<Optional<IOException>> outcome) {}

    /// The daemon's settings and services that the manager and worker roles use.
    private final SwarmNode.Host host;
    /// The on-disk membership details, certificates and Raft log.
    private final SwarmFiles files;
    /// The single thread that performs all changes of this node's swarm membership.
    private final ScheduledExecutorService actor = Executors.newSingleThreadScheduledExecutor(
            Thread.ofPlatform().name("membership").daemon().factory());
    /// The monotonic clock for retry backoff.
    private final Stopwatch uptime = Stopwatch.start();
    /// Tracks the retry backoff of the failed actions that maintain this node's swarm membership, such as a
    /// certificate renewal.
    private final StepBackoff pauses = new StepBackoff();
    /// Wakes the callers that wait for this node's swarm status to change. Signalled at each reconciliation.
    private final ChangeSignal statusObserved = new ChangeSignal();
    /// The node's relation to a swarm: outside, joining, locked, unusable or inside.
    private volatile State state = new State.Outside();
    /// The node's current swarm membership state and the next planned action, as of the last reconciliation.
    private volatile Status status = new Status(Optional.empty(), Wait.NOTHING, "");
    /// The membership operation in progress, such as a join or leave.
    private StoredIntent intent = new StoredIntent(Intent.NONE);
    /// The init, join, leave or restore request whose caller awaits the outcome.
    private Optional<PendingRequest> request = Optional.empty();
    /// The timer for the next run of the loop that keeps this node's swarm membership in the desired state.
    private Optional<Future<?>> timer = Optional.empty();

    SwarmMembership(SwarmNode.Host host) {
        this.host = host;
        files = new SwarmFiles(host.data().resolve("swarm"));
    }

    /// Returns the daemon's settings and services that the manager and worker roles use.
    SwarmNode.Host host() {
        return host;
    }

    /// Returns the on-disk membership details, certificates and Raft log.
    SwarmFiles files() {
        return files;
    }

    /// Returns the node's relation to a swarm: outside, joining, locked, unusable or inside.
    State state() {
        return state;
    }

    /// Returns the latest observed state of this node's swarm membership, with the next action needed to reach the
    /// desired state.
    Status status() {
        return status;
    }

    /// Returns the node's running swarm components; empty unless the node is active in a swarm.
    Optional<ActiveMembership> activeMembership() {
        return state instanceof State.Inside(ActiveMembership active) ? Optional.of(active) : Optional.empty();
    }

    /// Runs an action on the single thread that changes this node's swarm membership, so that no other such change
    /// overlaps. Waits for the action to end. The action continues if the caller is interrupted.
    void runOnActor(BlockingAction work) throws IOException, InterruptedException {
        try {
            actor.submit(() -> {
                        try {
                            work.run();
                            return true;
                        } finally {
                            pauses.clear();
                            status = observe();
                            scheduleReconcile(Duration.ZERO);
                        }
                    })
                    .get();
        } catch (ExecutionException failed) {
            if (failed.getCause() instanceof IOException refused) {
                throw refused;
            }
            throw new IllegalStateException(failed.getCause());
        }
    }

    /// Validates and records a request to change this node's swarm membership, such as a join. Runs on the single
    /// thread that makes such changes.
    interface RequestStarter {
        /// Validates an init, join, leave or restore request, and records the pending operation on disk.
        /// Returns the remaining work, which runs as [Step#ENTER].
        BlockingAction begin() throws IOException, InterruptedException;
    }

    /// Performs a swarm init, join, leave or restore, and waits for completion. The operation starts on the thread
    /// that changes this node's membership, and cancels any pending earlier request.
    ///
    /// @return false on timeout, after which the request continues in the background
    boolean request(RequestStarter starter, Duration timeout) throws IOException, InterruptedException {
        var outcome = new LinkedBlockingQueue<Optional<IOException>>();
        runOnActor(() -> {
            BlockingAction entering = starter.begin();
            completeRequest(
                    Optional.of(new HttpRefusal(500, "another command has cancelled this one: see docker info")));
            request = Optional.of(new PendingRequest(entering, outcome));
        });
        var result = Optional.ofNullable(outcome.poll(timeout.toNanos(), TimeUnit.NANOSECONDS));
        if (result.isPresent() && result.get().isPresent()) {
            throw result.get().get();
        }
        return result.isPresent();
    }

    /// Delivers the outcome to the waiting caller of an init, join, leave or restore; empty means success.
    private void completeRequest(Optional<IOException> failure) {
        request.ifPresent(waiting -> waiting.outcome().add(failure));
        request = Optional.empty();
    }

    /// Waits until the actor has observed a status that satisfies a condition.
    ///
    /// @return false on timeout
    boolean await(Predicate<Status> condition, Duration timeout) throws InterruptedException {
        Deadline end = Deadline.after(timeout);
        long seen = statusObserved.count();
        while (!condition.test(status) && !end.isOver() && statusObserved.await(seen, end.remaining())) {
            seen = statusObserved.count();
        }
        return condition.test(status);
    }

    /// Triggers an immediate reconciliation of this node's swarm membership. May be called from any thread.
    private void wake() {
        try {
            actor.execute(() -> scheduleReconcile(Duration.ZERO));
        } catch (RejectedExecutionException _) {
            LOG.log(DEBUG, "an event came after the daemon began to stop");
        }
    }

    private void scheduleReconcile(Duration delay) {
        timer.ifPresent(due -> due.cancel(false));
        timer = Optional.of(actor.schedule(this::reconcile, delay.toNanos(), TimeUnit.NANOSECONDS));
    }

    /// Performs the next step toward the node's desired swarm role, if any, and schedules the next pass.
    private void reconcile() {
        try {
            status = observe();
            if (intent.kind() == Intent.NONE) {
                completeRequest(Optional.empty());
            }
            statusObserved.signal();
            if (status.next() instanceof Step step) {
                attempt(step);
                scheduleReconcile(Duration.ZERO);
            } else {
                boolean isConnected =
                        status.facts().stream().allMatch(facts -> facts.session() == NodeFacts.Session.OPEN);
                scheduleReconcile(status.next() == Wait.NOTHING && isConnected ? SETTLED_INTERVAL : WAITING_INTERVAL);
            }
        } catch (IOException failed) {
            LOG.log(WARNING, "could not examine this host, trying again reason=" + failed);
            scheduleReconcile(SETTLED_INTERVAL);
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        } catch (RuntimeException | Error invariant) {
            if (!actor.isShutdown()) {
                LOG.log(ERROR, "actor stopped name=membership", invariant);
                host.onFatalError().accept("membership: " + invariant);
            }
        }
    }

    /// Determines what this node must do next to reach the desired swarm membership and role. Also reports any
    /// obstacle to the leader.
    private Status observe() throws IOException {
        Optional<ActiveMembership> active = activeMembership();
        Optional<NodeFacts> facts =
                active.isPresent() ? Optional.of(active.get().facts()) : Optional.empty();
        MembershipAction next = NodeReconciler.next(
                intent.kind(),
                facts,
                pauses.pausedSteps(facts.flatMap(NodeFacts::orders), monotonicNow()),
                Instant.now());
        if (active.isEmpty()) {
            return new Status(facts, next, "");
        }
        String problem = switch (next) {
            case Step _ -> status.problem();
            case MembershipAction.Retry(Step step) ->
                pauses.lastingFailure(step, monotonicNow()).orElse("");
            case Wait wait -> MembershipInfo.describeProblem(wait, active.get(), files);
        };
        // The leader detects these two problems without a report.
        active.get().report(next == Wait.LEADER || next == Wait.IDENTITY ? "" : problem);
        return new Status(facts, next, problem);
    }

    private Instant monotonicNow() {
        return Instant.EPOCH.plus(uptime.elapsed());
    }

    /// Performs one action that this node's swarm membership requires, such as renewing the certificate. A failure
    /// delays the action's retry, and is reported to the waiting API request.
    private void attempt(Step step) throws IOException, InterruptedException {
        try (var _ = StallMonitor.begin("membership", "the attempt to " + step.description(), Duration.ofMinutes(1))) {
            perform(step);
            pauses.recordSuccess(step, monotonicNow());
            LOG.log(step == Step.ENTER ? DEBUG : INFO, () -> "membership step=" + step);
        } catch (IOException | UncheckedIOException failed) {
            if (pauses.recordFailure(step, String.valueOf(failed.getMessage()), monotonicNow())) {
                LOG.log(
                        WARNING,
                        () -> "this node could not %s reason=%s".formatted(step.description(), failed.getMessage()));
            }
            try {
                if (step == Step.ENTER || intent.kind() == Intent.FORCE_NEW) {
                    abandonRequest();
                }
            } finally {
                completeRequest(Optional.of(
                        failed instanceof HttpRefusal refusal
                                ? refusal
                                : new HttpRefusal(500, String.valueOf(failed.getMessage()))));
            }
        }
    }

    /// Executes a membership reconciliation step, such as entering or leaving the swarm.
    private void perform(Step step) throws IOException, InterruptedException {
        switch (step) {
            case ENTER ->
                request.map(PendingRequest::entering)
                        .orElse(this::abandonRequest)
                        .run();
            case LEAVE -> leave();
            case STAY_OUT -> {
                saveIntentBestEffort(new StoredIntent(
                        Intent.STAY_OUT,
                        InitSettings.NONE,
                        activeMembership()
                                .flatMap(active -> active.contactState().otherHost())
                                .orElse(intent.otherHost())));
                disableClone();
            }
            case REMOVE_OTHERS -> {
                ActiveMembership active = activeMembership().orElseThrow();
                active.manager().orElseThrow().consensus().removeOthers();
                files.membershipFile()
                        .save(active.details()
                                .withManagerRole(true)
                                .withManagers(List.of(active.details().advertiseAddress())));
                saveIntent(new StoredIntent(Intent.LEAD_ALONE, intent.settings(), ""));
                load();
            }
            case TAKE_OVER -> new SwarmInitialization(this).completeForceNewCluster(intent.settings());
            case Step other -> activeMembership().orElseThrow().perform(other);
        }
    }

    /// Records on disk which swarm operation, such as a join or leave, this node is performing. This method and
    /// the following methods must run on the actor's thread.
    void saveIntent(StoredIntent next) throws IOException {
        files.save(next);
        intent = next;
    }

    /// Records the membership operation in progress, only in memory if the disk write fails. A full disk must not
    /// keep a node from leaving the swarm.
    void saveIntentBestEffort(StoredIntent next) {
        try {
            saveIntent(next);
        } catch (IOException full) {
            intent = next;
            LOG.log(WARNING, "could not save the intent, which a crash would lose reason=" + full.getMessage());
        }
    }

    /// Cancels a membership operation, such as a join, that has failed or was interrupted by a crash. Reloads the
    /// stored membership.
    private void abandonRequest() throws IOException {
        transitionTo(new State.Outside());
        if (intent.kind() != Intent.RESTORE
                && !Files.exists(files.membershipFile().path())) {
            files.delete();
        }
        saveIntent(new StoredIntent(Intent.NONE));
        load();
    }

    /// Stops this node's roles, deletes the membership files, and removes the swarm's resources from the host.
    private void leave() throws IOException {
        transitionTo(new State.Outside());
        files.delete();
        try {
            host.cleanup().removeAll();
            saveIntent(new StoredIntent(Intent.NONE));
        } catch (IOException failed) {
            intent = new StoredIntent(Intent.NONE);
            LOG.log(
                    WARNING,
                    "could not remove everything of the previous swarm; trying again at the next start",
                    failed);
        }
    }

    /// Takes a cloned host out of service, and removes the host's tasks.
    private void disableClone() throws IOException {
        transitionTo(new State.Unusable(MembershipInfo.clonedDiskMessage(intent.otherHost(), files)));
        host.cleanup().removeAll();
    }

    /// Stops the running roles, and loads the membership from disk. Unusable files are left unchanged.
    void load() {
        transitionTo(new State.Outside());
        try {
            intent = files.intent();
            Optional<Details> details = files.membershipFile().load();
            if (files.belongToDocker()) {
                transitionTo(new State.Unusable(MembershipInfo.dockerDirectoryMessage(files)));
            } else if (intent.kind() == Intent.STAY_OUT) {
                disableClone();
            } else if (details.isPresent() && files.certificates().isLocked()) {
                transitionTo(new State.Locked(details.get()));
                LOG.log(INFO, "the swarm is locked; unlock it with docker swarm unlock");
            } else if (details.isPresent() && intent.kind() != Intent.LEAVE) {
                Credentials credentials = files.certificates()
                        .load()
                        .orElseThrow(() -> new IOException("a file in %s is missing"
                                .formatted(files.directory().resolve("certificates"))));
                ActiveMembership _ = open(details.get(), credentials);
            }
        } catch (IOException | Codec.Malformed unreadable) {
            transitionTo(new State.Unusable(MembershipInfo.damageMessage(String.valueOf(unreadable.getMessage()))));
        }
    }

    /// Marks this node as part of a swarm, and creates the components that a swarm node runs. Neither starts the
    /// components nor saves anything to disk.
    ActiveMembership open(Details details, Credentials credentials) throws IOException {
        var active = new ActiveMembership(host, files, new ActiveMembership.Saved(details, credentials), this::wake);
        transitionTo(new State.Inside(active));
        return active;
    }

    /// Switches the membership state, and stops the previous state's manager and worker roles.
    void transitionTo(State next) {
        Optional<ActiveMembership> previous = activeMembership();
        state = next;
        status = new Status(Optional.empty(), Step.ENTER, "");
        pauses.clear();
        previous.ifPresent(ActiveMembership::close);
        if (next instanceof State.Unusable(String reason)) {
            LOG.log(ERROR, () -> "not in the swarm reason=" + reason);
        }
    }

    /// Fails with 503 unless the node is outside any swarm and has no pending membership request.
    void refuseIfJoined() throws HttpRefusal {
        if (state instanceof State.Unusable(String reason)) {
            throw new HttpRefusal(503, reason);
        }
        if (!(state instanceof State.Outside) || request.isPresent()) {
            throw new HttpRefusal(
                    503,
                    "This node is already part of a swarm. Use \"docker swarm leave\" to leave this swarm and join another one.");
        }
    }

    /// Stops the actor and the node's roles. The membership files stay for the next start.
    @Override
    public void close() {
        actor.shutdownNow();
        Interrupts.runOrReturn(() -> actor.awaitTermination(STOP_TIMEOUT.toNanos(), TimeUnit.NANOSECONDS));
        transitionTo(new State.Outside());
    }
}
