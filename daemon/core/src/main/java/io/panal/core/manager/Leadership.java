package io.panal.core.manager;

import io.panal.api.model.Id;
import io.panal.api.model.Node;
import io.panal.api.model.Service;
import io.panal.api.reason.LeaderText;
import io.panal.api.reason.SwarmText;
import io.panal.api.text.Printable;
import io.panal.core.SteadyTime;
import io.panal.core.decision.DecisionEntry;
import io.panal.core.manager.InFlightBatch.TurnSummary;
import io.panal.core.manager.ManagerEvent.Asked;
import io.panal.core.manager.ManagerEvent.Committed;
import io.panal.core.manager.ManagerEvent.Led;
import io.panal.core.manager.OversizedBatch.Culprit;
import io.panal.core.manager.control.Command;
import io.panal.core.manager.control.Control;
import io.panal.core.manager.control.Response;
import io.panal.core.manager.control.Responses;
import io.panal.core.manager.dispatcher.Dispatcher;
import io.panal.core.manager.dispatcher.Liveness;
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
import io.panal.core.store.Batch;
import io.panal.core.store.Change;
import io.panal.core.store.View;
import io.panal.core.traffic.ErrorGate;
import io.panal.core.traffic.RouteTraffic;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/// Runs the reconciliation loop for one Raft term as leader, and holds the latest cluster state, the queued
/// requests and the proposed batch.
final class Leadership {

    /// The leader's configured batch sizes, queue limits and timeouts.
    private final Limits limits;
    /// Generates IDs for the objects that the leader creates, such as tasks.
    private final IdGenerator names;
    /// The work queue of services to reconcile, now or at a later time.
    private final Agenda agenda = new Agenda();
    /// The in-memory state of the services' rolling updates.
    private final Rollouts rollouts = new Rollouts();
    /// The leader's clock for this term, which never runs backwards.
    private final SteadyTime time;
    /// Tracks the nodes' sessions and reports, and sends each node its desired state.
    private final Dispatcher dispatcher;
    /// Tracks the services that are set aside.
    private final Quarantine quarantine;
    /// The services that are set aside, with the reasons, as last published in a [ManagerEffect.SetAside].
    private Map<Id<Service>, String> quarantined = Map.of();
    /// Notices that no turn succeeds any more.
    private final ProgressWatch progress = new ProgressWatch();
    /// The commands that wait for the next turn.
    private final RequestQueue requests = new RequestQueue();
    /// Measures the leader's CPU time, to bound turns and to throttle deployers.
    private final CpuClock cpuClock;
    /// The node ID of this leader.
    private final Id<Node> self;
    /// Adds and removes Raft members to match the nodes' roles.
    private final MemberReconciler members;
    /// The latest committed cluster state.
    private View view;

    private final Proposals proposals;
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
    /// Records that the last turn left work for the next turn.
    private boolean hasPostponedWork;
    /// Records that a response to an administrator or a node is waiting to be sent, so the next turn should be
    /// short.
    private boolean hasUnsentResponse;
    /// Records that sending the nodes' desired state was postponed to the next event, after a slow turn. Never
    /// happens twice in a row.
    private boolean hasPostponedOrders;

    /// The manager's state that survives from one term as leader to the next.
    ///
    /// @param batches the number of batches that this node has proposed so far, so that no batch number is reused
    record InheritedState(long batches, MemberReconciler members, Liveness liveness) {}

    Leadership(Led election, Limits limits, CpuClock cpuClock, Instant now, InheritedState inherited) {
        this.proposals = new Proposals(election.term(), inherited.batches(), limits);
        this.limits = limits;
        this.cpuClock = cpuClock;
        this.sweep = new ServiceSweep(limits);
        this.names = new IdGenerator(election.seed());

        this.view = election.view();
        this.self = election.self();
        this.members = inherited.members();
        members.reset();
        this.time = TermClock.start(election.view(), now);
        this.dispatcher = new Dispatcher(limits, toTermTime(now), inherited.liveness());
        dispatcher.leases().creditElection(election.idleTime());
        this.quarantine = dispatcher.quarantine();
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
        progress.onClockJumped(leap);
        proposals.onClockJumped(leap);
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
        return proposals.batchCount();
    }

    /// Queues a command for the next turn, or responds with "unavailable" if the sender has too many queued
    /// commands.
    void onRequest(Asked event, Instant now, List<ManagerEffect> effects) {
        int ahead = requests.countAhead(event);
        if (ahead >= limits.waitingRequests()) {
            effects.add(new ManagerEffect.Reply(
                    event.request(), new Response.Unavailable(LeaderText.REQUESTS_WAITING.format(ahead))));
            return;
        }
        requests.add(event, toTermTime(now));
    }

    /// Adopts the cluster state after a Raft commit, invalidates the affected nodes' desired state, and responds
    /// to the batch's requests.
    void onCommitted(Committed event, List<ManagerEffect> effects) {
        Optional<InFlightBatch> done = proposals.takeInFlight(event.batch());
        if (done.isEmpty()) {
            return;
        }
        if (proposals.endBarrier()) {
            restartReconciliation();
            recorder.retainRecorded(event.view().decisions());
            dispatcher.invalidateAllOrders();
        } else {
            onTurnSucceeded(done.get().turn());
            proposals.limitChanges(proposals.batchChanges() * 2);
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
        PendingResponse.replyAll(done.get().responses(), view.version(), effects);
        hasUnsentResponse = done.get().responses().stream()
                .anyMatch(waiting -> !(waiting.event().command() instanceof Command.OfUser));
    }

    /// Ends a turn whose batch is committed, or that has changed nothing.
    private void onTurnSucceeded(TurnSummary turn) {
        dispatcher.onReportsCommitted();
        progress.onSuccess(turn.wasFull(), proposals.batchChanges());
        if (quarantine.endProbations()) {
            volumes.scheduleFullSweep();
        }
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

    /// Recovers from a proposed Raft batch that may or may not have been committed.
    void onAbandoned(long batch, String reason, Instant now, List<ManagerEffect> effects) {
        proposals.takeInFlight(batch).ifPresent(lost -> {
            progress.onFailure(SwarmText.LOG_DOES_NOT_COMMIT.format(reason), toTermTime(now));
            abandon(lost, Responses.NO_LEADER, toTermTime(now), effects);
        });
    }

    /// Fails a batch's requests, halves the size of later batches, and schedules an empty batch, whose commit
    /// reveals the outcome.
    private void abandon(InFlightBatch lost, Response errorResponse, Instant now, List<ManagerEffect> effects) {
        PendingResponse.failAll(lost.responses(), errorResponse, effects);
        dispatcher.requeueReports();
        overdueAt = Instant.EPOCH;
        proposals.onOutcomeUnknown(now);
    }

    /// Handles a batch that the Raft log has rejected as too large. Repeats the turn with smaller batches while
    /// that can help, and then removes the cause.
    void onTooLarge(long batch, Instant clock, List<ManagerEffect> effects) {
        Optional<InFlightBatch> taken = proposals.takeInFlight(batch);
        if (taken.isEmpty()) {
            return;
        }
        InFlightBatch refused = taken.get();
        Instant now = toTermTime(clock);
        var oversized = new OversizedBatch(refused.changes(), view);
        progress.onFailure(oversized.describe(), now);
        Culprit culprit = oversized.findCulprit(refused.turn().requested(), dispatcher.uncommittedReporters());
        boolean isAmbiguous =
                culprit instanceof Culprit.Requests && refused.responses().size() > 1;
        if (proposals.batchChanges() > 1 && (isAmbiguous || !oversized.hasUnfitObject())) {
            proposals.limitChanges(refused.responses().isEmpty() ? proposals.batchChanges() / 2 : 1);
            repeatTurn(refused.responses(), now);
        } else {
            removeCause(refused, culprit, oversized.describe(), now, effects);
        }
    }

    /// Makes sure that the next turn lacks the changes that no batch can hold, and does the rest again.
    private void removeCause(
            InFlightBatch refused, Culprit culprit, String reason, Instant now, List<ManagerEffect> effects) {
        switch (culprit) {
            case Culprit.Requests _ -> {
                PendingResponse.failAll(refused.responses(), Responses.tooLarge(reason), effects);
                repeatTurn(List.of(), now);
            }
            case Culprit.OfService(Id<Service> service)
            when quarantine.addUnfit(service, reason) -> {
                proposals.limitChanges(limits.batchChanges());
                repeatTurn(refused.responses(), now);
            }
            case Culprit.OfNode(Id<Node> node) -> {
                repeatTurn(refused.responses(), now);
                dispatcher.rejectOversizedReports(node);
            }
            case Culprit.Decisions _ ->
                proposals.propose(refused.changes().withDecisions(List.of()), refused.turn(), effects);
            // Only reports change the objects of a service that is set aside.
            case Culprit.OfService _
            when !dispatcher.uncommittedReporters().isEmpty() -> {
                Set<Id<Node>> reporters = dispatcher.uncommittedReporters();
                repeatTurn(refused.responses(), now);
                reporters.forEach(dispatcher::rejectOversizedReports);
            }
            case Culprit.OfService _, Culprit.Nobody _ ->
                abandon(
                        refused,
                        new Response.Unavailable(LeaderText.LEADER_CANNOT_COMMIT.format(reason)),
                        now,
                        effects);
        }
    }

    /// Fails all queued and in-flight requests, because this node is no longer the leader.
    void end(Response errorResponse, List<ManagerEffect> effects) {
        proposals.inFlight().ifPresent(batch -> PendingResponse.failAll(batch.responses(), errorResponse, effects));
        requests.stream().forEach(event -> effects.add(new ManagerEffect.Reply(event.request(), errorResponse)));
    }

    /// Runs one turn if work is due and no Raft batch is in flight. Then sends the nodes their desired state.
    void advance(Instant clock, List<ManagerEffect> effects) {
        Instant now = toTermTime(clock);
        Duration begin = cpuClock.read();
        dispatcher.detectStall(view, now);
        traffic.tick(view, now).ifPresent(routes -> {
            effects.add(new ManagerEffect.Counted(routes));
            errorGate.evictStale(view);
            verdicts.monitors().recordRoutes(routes, view);
        });
        members.startNextChange(view, proposals.isSettled(), self, now).ifPresent(effects::add);
        if (!proposals.isSettled()) {
            proposals.advance(now, effects);
        } else {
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
        progress.takeNews(now, time::clockAt).ifPresent(effects::add);
    }

    /// Applies the queued commands and all reconciliation steps to a draft of the state, and proposes the changes
    /// as one batch.
    private void runTurn(Instant now, List<ManagerEffect> effects) {
        Turn turn = new Turn(
                view,
                new Moment(now, time.jumps(), time.ahead()),
                names,
                limits.withBatchChanges(proposals.batchChanges()),
                quarantine,
                errorGate);
        turn.useCpuClock(cpuClock);
        if (hasUnsentResponse) {
            turn.markAwaited();
        }
        List<PendingResponse> responses = new ArrayList<>();
        List<Change> requested;
        List<DecisionEntry> decisions;
        try {
            admit(turn, responses, effects);
            requested = turn.draft().changes();
            scaler.reconcile(turn).map(ManagerEffect.Measured::new).ifPresent(effects::add);
            overdueAt = TurnSteps.run(
                    turn, new TurnSteps.LeaderState(agenda, rollouts, dispatcher, volumes, members, verdicts));
            decisions = recorder.record(turn);
        } catch (RuntimeException | StackOverflowError failure) {
            if (!recover(turn, responses, failure, effects)) {
                throw failure;
            }
            return;
        }
        hasPostponedWork = turn.hasPostponedWork();
        var summary = new TurnSummary(responses, requested, turn.isFull());
        if (turn.draft().isEmpty()
                && decisions.isEmpty()
                && !dispatcher.leases().needsCommit()) {
            onTurnSucceeded(summary);
            PendingResponse.replyAll(responses, view.version(), effects);
        } else {
            proposals.propose(turn.draft().batch().withDecisions(decisions), summary, effects);
        }
    }

    /// Executes the queued user commands that are due, as part of a turn. The commands change the uncommitted
    /// cluster state. A rejected command gets a response at once.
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

    /// Recovers from an exception in a turn: discards the draft state, isolates the responsible service, node or
    /// request, and requeues the remaining work.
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
        progress.onFailure(SwarmText.TURNS_FAIL.format(Printable.line(failure.toString(), 300)), turn.now());
        repeatTurn(responses, turn.now());
        turn.suspect().ifPresent(suspect -> {
            switch (suspect) {
                case Turn.Suspect.OfService(Id<Service> service) -> quarantine.add(service, failure);
                case Turn.Suspect.OfNode(Id<Node> node) -> dispatcher.endSessionAfterFailure(node, failure);
                case Turn.Suspect.OfRequest(long request) -> refuse(request, failure, effects);
            }
        });
        return true;
    }

    /// Queues the work of a turn again, whose changes are certainly not committed.
    ///
    /// @param repeated the responses whose requests are applied again
    private void repeatTurn(List<PendingResponse> repeated, Instant now) {
        repeated.reversed().forEach(waiting -> requests.putBack(waiting.event(), now));
        dispatcher.requeueReports();
        restartReconciliation();
        hasPostponedWork = true;
    }

    /// Records an exception that a request has caused, and responds to the request with an error.
    private void refuse(long request, Throwable failure, List<ManagerEffect> effects) {
        quarantine.recordFault("request=" + request, failure);
        String reason = LeaderText.LEADER_FAILED_ON_REQUEST.format();
        effects.add(new ManagerEffect.Reply(request, new Response.Refused(reason)));
    }

    /// Returns the host clock time at which the leader next has work without a new event.
    Optional<Instant> wakeAt() {
        List<Instant> times = new ArrayList<>();
        dispatcher.ordersAt().ifPresent(times::add);
        members.wakeAt().ifPresent(times::add);
        traffic.wakeAt().ifPresent(times::add);
        proposals.wakeAt().ifPresent(times::add);
        if (proposals.isSettled()) {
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
