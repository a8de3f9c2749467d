package io.panal.core.manager;

import io.panal.core.SteadyTime;
import io.panal.core.decision.DecisionEntry;
import io.panal.core.manager.ManagerEvent.Asked;
import io.panal.core.manager.ManagerEvent.Committed;
import io.panal.core.manager.ManagerEvent.Led;
import io.panal.core.manager.control.Command;
import io.panal.core.manager.control.Control;
import io.panal.core.manager.control.Response;
import io.panal.core.manager.control.Responses;
import io.panal.core.manager.dispatcher.Dispatcher;
import io.panal.core.manager.dispatcher.Liveness;
import io.panal.core.manager.keys.KeySequence;
import io.panal.core.manager.orchestrator.ReleaseVerdicts;
import io.panal.core.manager.orchestrator.Rollouts;
import io.panal.core.manager.scaler.Scaler;
import io.panal.core.manager.turn.Agenda;
import io.panal.core.manager.turn.CpuClock;
import io.panal.core.manager.turn.IdGenerator;
import io.panal.core.manager.turn.Limits;
import io.panal.core.manager.turn.Moment;
import io.panal.core.manager.turn.Quarantine;
import io.panal.core.manager.turn.TimeSlice;
import io.panal.core.manager.turn.Turn;
import io.panal.core.manager.volumes.VolumeSteps;
import io.panal.core.model.Id;
import io.panal.core.model.Node;
import io.panal.core.model.Service;
import io.panal.core.model.Stored;
import io.panal.core.store.Batch;
import io.panal.core.store.Kind;
import io.panal.core.store.View;
import io.panal.core.traffic.ErrorGate;
import io.panal.core.traffic.RouteTraffic;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/// Runs the reconciliation loop for one Raft term as leader, and holds the latest cluster state, the queued
/// requests and the proposed batch.
///
/// If the outcome of a batch is unknown, the leader makes no decisions until an empty batch is committed. The
/// state after the empty batch shows whether the first batch was committed.
final class Leadership {
    /// A response that is withheld until the batch with the request's changes is committed.
    private record PendingResponse(Asked event, Response response) {
        /// Returns the ID that correlates this response with the client's command.
        long requestId() {
            return event.request();
        }
    }

    /// A batch that is proposed but not yet committed, with the responses that wait for the commit.
    ///
    /// @param changes the proposed changes, which `view` does not contain yet
    private record InFlightBatch(long number, Batch changes, List<PendingResponse> responses) {}

    /// The Raft term for which this node is the leader.
    private final long term;
    /// The leader's configured batch sizes, queue limits and timeouts.
    private final Limits limits;
    /// Generates IDs for the objects that the leader creates, such as tasks.
    private final IdGenerator names;
    /// Generates the keys of encrypted networks from the term's random seed.
    private final KeySequence secrets;
    /// The work queue of services to reconcile, now or at a later time.
    private final Agenda agenda = new Agenda();
    /// The in-memory state of the services' rolling updates.
    private final Rollouts rollouts = new Rollouts();
    /// The leader's clock for this term, which never runs backwards.
    private final SteadyTime time;
    /// Tracks the nodes' sessions and reports, and sends each node its desired state.
    private final Dispatcher dispatcher;
    /// Tracks the services that are excluded from reconciliation after causing an exception.
    private final Quarantine quarantine;
    /// The services excluded from reconciliation after an exception, with the reasons, as last published in a
    /// [ManagerEffect.SetAside].
    private Map<Id<Service>, String> quarantined = Map.of();
    /// The commands that wait for the next reconciliation pass.
    private final RequestQueue requests = new RequestQueue();
    /// Measures the leader's CPU time, to bound reconciliation passes and to throttle non-admin users.
    private final CpuClock cpuClock;
    /// The node ID of this leader.
    private final Id<Node> self;
    /// Adds and removes Raft members to match the nodes' roles.
    private final MemberReconciler members;
    /// The latest committed cluster state.
    private View view;
    /// The proposed batch that awaits the commit, if any.
    private Optional<InFlightBatch> inFlight = Optional.empty();
    /// The time at which the leader checks whether a Raft batch with an unknown outcome was committed. The check
    /// proposes an empty batch, whose commit reveals the outcome. Empty while no outcome is unknown.
    private Optional<Instant> barrierAt = Optional.empty();
    /// Periodically queues every service for reconciliation, in case an event was missed.
    private final ServiceSweep sweep;
    /// Reconciles the swarm's volumes, including moves, backups and replication.
    private final VolumeSteps volumes = new VolumeSteps();
    /// The autoscaler, which adjusts replica counts to the reported load.
    private final Scaler scaler = new Scaler();
    /// Determines whether each stack deployment has succeeded or failed.
    private final ReleaseVerdicts verdicts = new ReleaseVerdicts();
    /// Aggregates the request statistics that the nodes report for HTTPS routes.
    private final RouteTraffic traffic = new RouteTraffic();
    /// Tracks the 5xx responses of new tasks, so that a faulty update can be stopped.
    private final ErrorGate errorGate = new ErrorGate();
    /// Writes the leader's decisions, such as failovers, to the history and the log.
    private final DecisionRecorder recorder = new DecisionRecorder();
    /// The time at which the leader must next reconcile to detect a node's timeout, such as missed heartbeats.
    /// `Instant.EPOCH` forces a reconciliation at once.
    private Instant overdueAt = Instant.EPOCH;
    /// Records that the last reconciliation pass left work for the next pass.
    private boolean hasPostponedWork;
    /// Records that a response to an administrator or a node is waiting to be sent, so the next reconciliation
    /// pass should be short.
    private boolean hasUnsentResponse;
    /// Records that sending the nodes' desired state was postponed to the next event, after a slow reconciliation
    /// pass. Never happens twice in a row.
    private boolean hasPostponedOrders;

    /// The current limit of changes per batch. Shrinks after a failed proposal, and doubles after a commit, up to
    /// the configured limit.
    private int batchChanges;
    /// The number of Raft batches that this node has proposed, including earlier terms; also the latest batch's
    /// ID.
    private long batchCount;

    /// The manager's state that survives from one term as leader to the next.
    ///
    /// @param batches the number of batches that this node has proposed so far, so that no batch number is reused
    record InheritedState(long batches, MemberReconciler members, Liveness liveness) {}

    Leadership(Led election, Limits limits, CpuClock cpuClock, Instant now, InheritedState inherited) {
        this.term = election.term();
        this.limits = limits;
        this.cpuClock = cpuClock;
        this.sweep = new ServiceSweep(limits);
        this.batchChanges = limits.batchChanges();
        this.names = new IdGenerator(election.chance().names());
        this.secrets = new KeySequence(election.chance().secrets());
        this.view = election.view();
        this.self = election.self();
        this.batchCount = inherited.batches();
        this.members = inherited.members();
        members.reset();
        this.time = startTermClock(election.view(), now);
        this.dispatcher = new Dispatcher(limits, toTermTime(now), inherited.liveness());
        dispatcher.leases().creditElection(election.idleTime());
        this.quarantine = dispatcher.quarantine();
    }

    /// Creates the term's clock so that timestamps in the cluster state never decrease. If a previous leader's
    /// clock was ahead of the local clock, the term starts at the latest stored timestamp.
    private static SteadyTime startTermClock(View view, Instant now) {
        Instant latest = now;
        for (Kind<?> kind : Kind.ALL) {
            for (Stored<?> object : view.table(kind).all()) {
                Instant stamp = object.meta().updatedAt();
                latest = stamp.isAfter(latest) ? stamp : latest;
            }
        }
        return new SteadyTime(latest, Duration.between(now, latest));
    }

    /// Converts a reading of the host's clock to the leader's adjusted time, which never runs backwards within a
    /// Raft term.
    Instant toTermTime(Instant clock) {
        return time.at(clock);
    }

    /// Shifts the leader's in-memory deadlines after the host's clock was set. Also reconciles all services again,
    /// because the services' deadlines are in the cluster state.
    void onClockJumped(Duration offset) {
        Duration leap = time.onClockJump(offset);
        dispatcher.onClockJumped(leap, time.jumps());
        scaler.reset();
        barrierAt = barrierAt.map(until -> until.plus(leap));
        restartReconciliation();
        overdueAt = Instant.EPOCH;
    }

    /// Schedules a full reconciliation of Raft members, services and volumes, because the results of earlier
    /// passes may be stale.
    private void restartReconciliation() {
        members.reset();
        sweep.restart();
        volumes.scheduleFullSweep();
        rollouts.clear();
    }

    /// Returns the component that handles the nodes' sessions and reports in this term.
    Dispatcher dispatcher() {
        return dispatcher;
    }

    /// Returns the number of batches that this node has proposed, including earlier terms.
    long batchCount() {
        return batchCount;
    }

    /// Queues a command for the next reconciliation pass, or responds with "unavailable" if the sender has too
    /// many queued commands.
    void onRequest(Asked event, Instant now, List<ManagerEffect> effects) {
        int ahead = requests.countAhead(event);
        if (ahead >= limits.waitingRequests()) {
            effects.add(new ManagerEffect.Reply(
                    event.request(),
                    new Response.Unavailable("%d requests are already waiting: try again".formatted(ahead))));
            return;
        }
        requests.add(event, toTermTime(now));
    }

    /// Removes and returns the in-flight batch with this number. Returns empty for a batch of an earlier term.
    private Optional<InFlightBatch> takeInFlight(long batch) {
        Optional<InFlightBatch> done = inFlight.filter(proposed -> proposed.number() == batch);
        if (done.isPresent()) {
            inFlight = Optional.empty();
        }
        return done;
    }

    /// Adopts the cluster state after a Raft commit, invalidates the affected nodes' desired state, and responds
    /// to the batch's requests.
    void onCommitted(Committed event, List<ManagerEffect> effects) {
        Optional<InFlightBatch> done = takeInFlight(event.batch());
        if (done.isEmpty()) {
            return;
        }
        if (barrierAt.isPresent()) {
            barrierAt = Optional.empty();
            restartReconciliation();
            recorder.retainRecorded(event.view().decisions());
            dispatcher.invalidateAllOrders();
        } else {
            dispatcher.onReportsCommitted();
            batchChanges = Math.min(limits.batchChanges(), batchChanges * 2);
            effects.addAll(dispatcher.leases().grantsToSend());
            invalidateOrders(done.get().changes(), event.view());
        }
        for (Id<Service> service : quarantined.keySet()) {
            // A quarantined service is retried at once only if the spec has changed.
            if (view.services().find(service).isPresent()
                    && !view.services()
                            .find(service)
                            .map(Service::spec)
                            .equals(event.view().services().find(service).map(Service::spec))) {
                quarantine.release(service);
                agenda.wake(service);
                dispatcher.invalidateAllOrders();
            }
        }
        view = event.view();
        recorder.onCommitted(effects);
        reply(done.get().responses(), effects);
        hasUnsentResponse = done.get().responses().stream()
                .anyMatch(waiting -> !(waiting.event().command() instanceof Command.OfUser));
    }

    /// Invalidates the parts of the nodes' cached desired state that a committed Raft entry affects. If finding
    /// these parts throws, records the fault and invalidates everything.
    private void invalidateOrders(Batch changes, View next) {
        try {
            dispatcher.invalidateOrders(AffectedOrders.collect(changes, view, next), next);
        } catch (RuntimeException | StackOverflowError failure) {
            quarantine.recordFault("version=" + next.version(), failure);
            dispatcher.invalidateAllOrders();
        }
    }

    /// Handles a node's acknowledgement that a network update has been applied to the kernel. `generation` is the
    /// update's sequence number.
    void onNetworkApplied(Id<Node> node, String session, long generation, Instant now) {
        dispatcher.onNetworkApplied(node, session, generation, view, toTermTime(now));
    }

    /// Records that a node's daemon is stopping while the node's containers keep running.
    void onNodePaused(Id<Node> node, String session, Instant now) {
        dispatcher.onNodePaused(node, session, view, toTermTime(now));
    }

    /// Passes a node's load report to the autoscaler, the route statistics, and the 5xx check of rolling updates.
    /// Ignores a stale session.
    void onLoadReported(ManagerEvent.LoadReported event, Instant now) {
        if (dispatcher.isCurrent(event.node(), event.session())) {
            scaler.onLoadReported(event.node(), event.report(), view, toTermTime(now));
            event.report().traffic().ifPresent(report -> {
                traffic.recordTraffic(report, view, toTermTime(now));
                verdicts.monitors().recordTraffic(event.node(), report, view, toTermTime(now));
                errorGate
                        .recordTraffic(event.node(), report, view, toTermTime(now))
                        .forEach(agenda::wake);
            });
        }
    }

    /// Queues a node's request to renew its tasks' leases (time-limited permissions to run). Ignores a stale
    /// session.
    void onLeasesRequested(ManagerEvent.LeasesRequested event) {
        if (dispatcher.isCurrent(event.node(), event.session())) {
            dispatcher.leases().onRequest(event, view);
        }
    }

    /// Tells the failure detector which hosts are still alive, as the time since each node's kernel last
    /// responded.
    void onKernelsResponded(Map<Id<Node>, Duration> sinceLastResponse) {
        dispatcher.onKernelsResponded(sinceLastResponse, view);
    }

    /// Recovers from a proposed Raft batch that may or may not have been committed. Fails the batch's requests,
    /// halves the size of later batches, and schedules an empty batch, whose commit reveals the outcome.
    ///
    /// @param errorResponse the response to the requests, which may or may not have been applied
    void onAbandoned(long batch, Response errorResponse, Instant now, List<ManagerEffect> effects) {
        takeInFlight(batch).ifPresent(lost -> {
            lost.responses()
                    .forEach(waiting -> effects.add(new ManagerEffect.Reply(waiting.requestId(), errorResponse)));
            dispatcher.requeueReports();
            overdueAt = Instant.EPOCH;
            batchChanges = Math.max(1, batchChanges / 2);
            barrierAt = Optional.of(toTermTime(now).plus(limits.proposalRetryDelay()));
        });
    }

    /// Handles a batch that the Raft log has rejected as too large. Retries the requests in smaller batches until
    /// the oversized request is alone in a batch, and then fails that request.
    void onTooLarge(long batch, Instant now, List<ManagerEffect> effects) {
        if (batchChanges == 1) {
            if (inFlight.filter(proposed ->
                            proposed.number() == batch && proposed.responses().isEmpty())
                    .isPresent()) {
                dispatcher.rejectOversizedReports();
            }
            onAbandoned(batch, Responses.TOO_LARGE, now, effects);
            return;
        }
        takeInFlight(batch).ifPresent(refused -> {
            refused.responses().reversed().forEach(waiting -> requests.putBack(waiting.event(), toTermTime(now)));
            dispatcher.requeueReports();
            overdueAt = Instant.EPOCH;
            batchChanges = refused.responses().isEmpty() ? batchChanges / 2 : 1;
            restartReconciliation();
        });
    }

    /// Sends the pending responses, and sets the current state version in each successful response.
    private void reply(List<PendingResponse> responses, List<ManagerEffect> effects) {
        for (PendingResponse waiting : responses) {
            Response response = switch (waiting.response()) {
                case Response.Done(String id, long _, List<String> warnings) ->
                    new Response.Done(id, view.version(), warnings);
                case Response other -> other;
            };
            effects.add(new ManagerEffect.Reply(waiting.requestId(), response));
        }
    }

    /// Fails all queued and in-flight requests, because this node is no longer the leader.
    void end(Response errorResponse, List<ManagerEffect> effects) {
        inFlight.ifPresent(batch -> batch.responses()
                .forEach(waiting -> effects.add(new ManagerEffect.Reply(waiting.requestId(), errorResponse))));
        requests.stream().forEach(event -> effects.add(new ManagerEffect.Reply(event.request(), errorResponse)));
    }

    /// Runs one reconciliation pass if work is due and no Raft batch is in flight. Then sends the nodes their
    /// desired state.
    void advance(Instant clock, List<ManagerEffect> effects) {
        Instant now = toTermTime(clock);
        Duration begin = cpuClock.read();
        dispatcher.detectStall(view, now);
        traffic.tick(view, now).ifPresent(routes -> {
            effects.add(new ManagerEffect.Counted(routes));
            errorGate.evictStale(view);
            verdicts.monitors().recordRoutes(routes, view);
        });
        members.startNextChange(view, inFlight.isEmpty() && barrierAt.isEmpty(), self, now)
                .ifPresent(effects::add);
        if (inFlight.isEmpty() && barrierAt.isPresent()) {
            if (!barrierAt.get().isAfter(now)) {
                propose(new Batch(now, List.of()), List.of(), effects);
            }
        } else if (inFlight.isEmpty()) {
            List<Id<Service>> released = quarantine.releaseDue(now);
            if (!released.isEmpty()) {
                released.forEach(agenda::wake);
                dispatcher.invalidateAllOrders();
            }
            sweep.advance(view, now, agenda);
            agenda.advanceTo(now);
            requests.takeExpired(now)
                    .forEach(expired -> effects.add(new ManagerEffect.Reply(expired.request(), Responses.THROTTLED)));
            if (!requests.wakeAt().isAfter(now)
                    || !agenda.deployerWorkAt().isAfter(now)
                    || !dispatcher.isIdle()
                    || !agenda.isIdle()
                    || members.needsTurn()
                    || hasPostponedWork
                    || scaler.wakeAt(view).filter(at -> !at.isAfter(now)).isPresent()
                    || verdicts.wakeAt(view).filter(at -> !at.isAfter(now)).isPresent()
                    || dispatcher
                            .leases()
                            .wakeAt(view)
                            .filter(at -> !at.isAfter(now))
                            .isPresent()
                    || !overdueAt.isAfter(now)
                    || !volumes.wakeAt().isAfter(now)) {
                runTurn(now, effects);
            }
        }
        hasUnsentResponse = false;
        hasPostponedOrders = !hasPostponedOrders && cpuClock.read().minus(begin).compareTo(TimeSlice.TURN_MAX) >= 0;
        if (!hasPostponedOrders) {
            effects.addAll(dispatcher.dispatchOrders(view, now, cpuClock));
        }

        quarantine.takeFaults().forEach(fault -> effects.add(new ManagerEffect.Survived(fault)));
        if (!quarantined.equals(quarantine.reasons())) {
            quarantined = quarantine.reasons();
            effects.add(new ManagerEffect.SetAside(quarantined));
        }
    }

    /// Applies the queued commands and all reconciliation steps to a draft of the state, and proposes the changes
    /// as one batch.
    private void runTurn(Instant now, List<ManagerEffect> effects) {
        Turn turn = new Turn(
                view,
                new Moment(now, time.jumps(), time.ahead()),
                names,
                limits.withBatchChanges(batchChanges),
                quarantine,
                errorGate);
        turn.useCpuClock(cpuClock);
        if (hasUnsentResponse) {
            turn.markAwaited();
        }
        List<PendingResponse> responses = new ArrayList<>();
        List<DecisionEntry> decisions;
        try {
            admit(turn, responses, effects);
            scaler.reconcile(turn).map(ManagerEffect.Measured::new).ifPresent(effects::add);
            overdueAt = TurnSteps.run(
                    turn, new TurnSteps.LeaderState(agenda, rollouts, dispatcher, volumes, members, verdicts), secrets);
            decisions = recorder.record(turn);
        } catch (RuntimeException | StackOverflowError failure) {
            if (!recover(turn, responses, failure, effects)) {
                throw failure;
            }
            return;
        }
        hasPostponedWork = turn.hasPostponedWork();

        if (turn.draft().isEmpty()
                && decisions.isEmpty()
                && !dispatcher.leases().needsCommit()) {
            dispatcher.onReportsCommitted();
            reply(responses, effects);
        } else {
            propose(turn.draft().batch().withDecisions(decisions), responses, effects);
        }
    }

    /// Executes the queued user commands that are due, as part of a reconciliation pass. The commands change the
    /// uncommitted cluster state. A rejected command gets a response at once.
    ///
    /// @param responses the list that receives the responses that must wait for the commit
    private void admit(Turn turn, List<PendingResponse> responses, List<ManagerEffect> effects) {
        requests.admit(turn, event -> {
            turn.setSuspect(new Turn.Suspect.OfRequest(event.request()));
            Response response = Control.apply(event.command(), turn, members.voters(), dispatcher.unclaimed());
            // The indexes must take the change here, or every manager would fail on it after the commit.
            View _ = turn.view();
            if (response instanceof Response.Done) {
                responses.add(new PendingResponse(event, response));
            } else {
                effects.add(new ManagerEffect.Reply(event.request(), response));
            }
        });
        turn.clearSuspect();
    }

    /// Recovers from an exception in a reconciliation pass: discards the draft state, isolates the responsible
    /// service, node or request, and requeues the remaining work.
    ///
    /// @return false if no cause can be isolated, so that every pass would fail
    private boolean recover(
            Turn turn, List<PendingResponse> responses, Throwable failure, List<ManagerEffect> effects) {
        if (turn.suspect().isEmpty() && !responses.isEmpty()) {
            responses.forEach(waiting -> refuse(waiting.requestId(), failure, effects));
            responses.clear();
        } else if (turn.suspect().isEmpty() && !dispatcher.endSessionsOfFailedTurn(failure)) {
            return false;
        }
        responses.reversed().forEach(waiting -> requests.putBack(waiting.event(), turn.now()));
        dispatcher.requeueReports();
        turn.suspect().ifPresent(suspect -> {
            switch (suspect) {
                case Turn.Suspect.OfService(Id<Service> service) -> quarantine.add(service, failure);
                case Turn.Suspect.OfNode(Id<Node> node) -> dispatcher.endSessionAfterFailure(node, failure);
                case Turn.Suspect.OfRequest(long request) -> refuse(request, failure, effects);
            }
        });
        restartReconciliation();
        hasPostponedWork = true;
        return true;
    }

    /// Records an exception that a request has caused, and responds to the request with an error.
    private void refuse(long request, Throwable failure, List<ManagerEffect> effects) {
        quarantine.recordFault("request=" + request, failure);
        String reason = "the leader has failed on this request, and has changed nothing: its log says why";
        effects.add(new ManagerEffect.Reply(request, new Response.Refused(reason)));
    }

    /// Emits a batch of changes as a Raft proposal, and withholds the responses until the commit.
    private void propose(Batch batch, List<PendingResponse> responses, List<ManagerEffect> effects) {
        batchCount++;
        inFlight = Optional.of(new InFlightBatch(batchCount, batch, responses));
        effects.add(new ManagerEffect.Propose(term, batchCount, batch));
    }

    /// Returns the host clock time at which the leader next has work without a new event.
    Optional<Instant> wakeAt() {
        List<Instant> times = new ArrayList<>();
        dispatcher.ordersAt().ifPresent(times::add);
        members.wakeAt().ifPresent(times::add);
        traffic.wakeAt().ifPresent(times::add);
        if (inFlight.isEmpty() && barrierAt.isPresent()) {
            times.add(barrierAt.get());
        } else if (inFlight.isEmpty()) {
            (agenda.isIdle() && !hasPostponedWork ? agenda.wakeAt() : Optional.of(Instant.EPOCH)).ifPresent(times::add);
            times.add(sweep.wakeAt());
            times.add(requests.wakeAt());
            times.add(agenda.deployerWorkAt());
            times.add(volumes.wakeAt());
            verdicts.wakeAt(view).ifPresent(times::add);
            scaler.wakeAt(view).ifPresent(times::add);
            dispatcher.leases().wakeAt(view).ifPresent(times::add);
            times.add(dispatcher.overdueAt(view));
        }
        return times.stream().min(Instant::compareTo).map(time::clockAt);
    }
}
