package io.panal.node.swarm;

import static java.lang.System.Logger.Level.DEBUG;
import static java.lang.System.Logger.Level.ERROR;
import static java.lang.System.Logger.Level.INFO;
import static java.lang.System.Logger.Level.WARNING;

import io.panal.consensus.identity.Credentials;
import io.panal.core.api.InitSettings;
import io.panal.core.codec.Codec;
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
    private static final Duration WAITING_INTERVAL = Duration.ofMillis(500);
    private static final Duration SETTLED_INTERVAL = Duration.ofSeconds(10);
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

    /// The facts that the membership's actor observed last, and the next step or wait derived from these facts.
    ///
    /// @param problem a message for a user; empty if nothing blocks the node
    record Status(Optional<NodeFacts> facts, MembershipAction next, String problem) {
        /// Returns whether the node has reached the desired role, and has received orders from the leader.
        boolean isSettled() {
            return next == Wait.NOTHING && facts.flatMap(NodeFacts::orders).isPresent();
        }
    }

    /// A blocking action on the node's membership, which normally runs on the actor's thread.
    interface BlockingAction {
        /// Performs the action; an `IOException` fails the user's request.
        void run() throws IOException, InterruptedException;
    }

    /// An init, join, leave or restore request whose caller is waiting.
    ///
    /// @param entering the action for [Step#ENTER], which holds the request's secrets, because secrets are not
    ///     stored
    /// @param outcome the queue that receives the first failure, or an empty value when the intent is fulfilled
    private record PendingRequest(BlockingAction entering, BlockingQueue<Optional<IOException>> outcome) {}

    private final SwarmNode.Host host;
    private final SwarmFiles files;
    private final ScheduledExecutorService actor = Executors.newSingleThreadScheduledExecutor(
            Thread.ofPlatform().name("membership").daemon().factory());
    private final Stopwatch uptime = Stopwatch.start();
    /// The backoff of the steps that were attempted.
    private final StepBackoff pauses = new StepBackoff();
    private final ChangeSignal statusObserved = new ChangeSignal();
    private volatile State state = new State.Outside();
    private volatile Status status = new Status(Optional.empty(), Wait.NOTHING, "");
    private StoredIntent intent = new StoredIntent(Intent.NONE);
    private Optional<PendingRequest> request = Optional.empty();
    private Optional<Future<?>> timer = Optional.empty();

    SwarmMembership(SwarmNode.Host host) {
        this.host = host;
        files = new SwarmFiles(host.data().resolve("swarm"));
    }

    SwarmNode.Host host() {
        return host;
    }

    SwarmFiles files() {
        return files;
    }

    State state() {
        return state;
    }

    Status status() {
        return status;
    }

    Optional<ActiveMembership> activeMembership() {
        return state instanceof State.Inside(ActiveMembership active) ? Optional.of(active) : Optional.empty();
    }

    /// Runs an action on the actor's thread between two steps, and waits for the end. The action continues if the
    /// caller is interrupted.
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

    /// The first phase of a membership request such as a join, which runs on the actor's thread.
    interface RequestStarter {
        /// Validates the request and stores the intent. Returns the action for [Step#ENTER].
        BlockingAction begin() throws IOException, InterruptedException;
    }

    /// Starts a membership request between two steps, and waits until the intent is fulfilled. Cancels a pending
    /// earlier request.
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

    /// Performs one step. A failure starts the step's backoff, and fails the pending request.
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

    /// Stores the membership operation in progress on disk. This method and the following methods run on the
    /// actor's thread.
    void saveIntent(StoredIntent next) throws IOException {
        files.save(next);
        intent = next;
    }

    /// Adopts an intent even if saving fails, because a full disk must not keep a node from leaving the swarm.
    void saveIntentBestEffort(StoredIntent next) {
        try {
            saveIntent(next);
        } catch (IOException full) {
            intent = next;
            LOG.log(WARNING, "could not save the intent, which a crash would lose reason=" + full.getMessage());
        }
    }

    /// Clears the intent and reloads the stored membership, after a request has failed or was lost in a crash.
    private void abandonRequest() throws IOException {
        transitionTo(new State.Outside());
        if (intent.kind() != Intent.RESTORE
                && !Files.exists(files.membershipFile().path())) {
            files.delete();
        }
        saveIntent(new StoredIntent(Intent.NONE));
        load();
    }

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

    /// Creates the components of an active membership and enters that state, without starting or saving anything.
    ActiveMembership open(Details details, Credentials credentials) throws IOException {
        var active = new ActiveMembership(host, files, new ActiveMembership.Saved(details, credentials), this::wake);
        transitionTo(new State.Inside(active));
        return active;
    }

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
