package io.panal.core.manager;

import io.panal.core.SteadyTime;
import io.panal.core.manager.ManagerEvent.Asked;
import io.panal.core.manager.ManagerEvent.Committed;
import io.panal.core.manager.ManagerEvent.Led;
import io.panal.core.manager.control.Control;
import io.panal.core.manager.control.Response;
import io.panal.core.manager.control.Responses;
import io.panal.core.manager.dispatcher.Dispatcher;
import io.panal.core.manager.keys.Secrets;
import io.panal.core.manager.orchestrator.Rollouts;
import io.panal.core.manager.scaler.Scaler;
import io.panal.core.manager.turn.Agenda;
import io.panal.core.manager.turn.Limits;
import io.panal.core.manager.turn.Moment;
import io.panal.core.manager.turn.Names;
import io.panal.core.manager.turn.Turn;
import io.panal.core.manager.volumes.VolumeSteps;
import io.panal.core.model.Id;
import io.panal.core.model.Node;
import io.panal.core.model.Stored;
import io.panal.core.store.Batch;
import io.panal.core.store.Kind;
import io.panal.core.store.View;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/// One term as leader: the latest state, the waiting requests, and the proposed batch.
///
/// If it is unknown whether a batch was committed, the leader makes no decisions until it has committed an empty
/// batch. The state after the empty batch shows what happened to the first one.
final class Leadership {
    private record Waiting(Asked asked, Response response) {
        long request() {
            return asked.request();
        }
    }

    /// @param changes the proposed batch; `view` is still the state before it
    private record Underway(long number, Batch changes, List<Waiting> responses) {}

    private final long term;
    private final Limits limits;
    private final Names names;
    private final Secrets secrets;
    private final Agenda agenda = new Agenda();
    private final Rollouts rollouts = new Rollouts();
    private final SteadyTime time;
    private final Dispatcher dispatcher;
    private final Deque<Asked> requests = new ArrayDeque<>();
    private final Id<Node> self;
    private final MemberReconciler members;
    private View view;
    private Optional<Underway> underway = Optional.empty();
    private Optional<Instant> doubtful = Optional.empty();
    private final Sweep sweep;
    private final VolumeSteps volumes = new VolumeSteps();
    private final Scaler scaler = new Scaler();
    private Instant overdue = Instant.EPOCH;
    private boolean postponed;
    private int batchChanges;
    private long batches;

    /// What lasts from term to term.
    ///
    /// @param batches how many batches this node has proposed so far, so that no number is used twice
    record Inherited(long batches, MemberReconciler members) {}

    Leadership(Led led, Limits limits, Instant now, Inherited inherited) {
        this.term = led.term();
        this.limits = limits;
        this.sweep = new Sweep(limits);
        this.batchChanges = limits.batchChanges();
        this.names = new Names(led.chance().names());
        this.secrets = new Secrets(led.chance().secrets());
        this.view = led.view();
        this.self = led.self();
        this.batches = inherited.batches();
        this.members = inherited.members();
        members.beginAnew();
        this.time = onwards(led.view(), now);
        this.dispatcher = new Dispatcher(limits, time(now));
    }

    /// Time stamps in the state never go back. If a former leader's clock was ahead of this one, the new term's
    /// time starts at the latest time stamp.
    private static SteadyTime onwards(View view, Instant now) {
        Instant latest = now;
        for (Kind<?> kind : Kind.ALL) {
            for (Stored<?> object : view.table(kind).all()) {
                Instant stamp = object.meta().updatedAt();
                latest = stamp.isAfter(latest) ? stamp : latest;
            }
        }
        return new SteadyTime(latest, Duration.between(now, latest));
    }

    /// The term's time when the clock shows `clock`.
    Instant time(Instant clock) {
        return time.at(clock);
    }

    /// Moves the leader's own deadlines with the clock, and examines all services again, because their deadlines
    /// are in the state.
    void clockJumped(Duration by) {
        Duration leap = time.clockJumped(by);
        dispatcher.leapt(leap, time.jumps());
        scaler.beginAnew();
        doubtful = doubtful.map(until -> until.plus(leap));
        beginAnew();
        overdue = Instant.EPOCH;
    }

    /// Examines everything again, because what earlier turns have seen may not hold.
    private void beginAnew() {
        members.beginAnew();
        sweep.beginAnew();
        volumes.beginAnew();
        rollouts.forget();
    }

    Dispatcher dispatcher() {
        return dispatcher;
    }

    long batches() {
        return batches;
    }

    void asked(Asked asked, List<ManagerEffect> effects) {
        if (requests.size() >= limits.waitingRequests()) {
            effects.add(new ManagerEffect.Reply(
                    asked.request(),
                    new Response.Unavailable("%d requests are already waiting: try again".formatted(requests.size()))));
            return;
        }
        requests.add(asked);
    }

    /// Returns nothing for a batch of an earlier term.
    private Optional<Underway> finished(long batch) {
        Optional<Underway> done = underway.filter(known -> known.number() == batch);
        if (done.isPresent()) {
            underway = Optional.empty();
        }
        return done;
    }

    void committed(Committed event, List<ManagerEffect> effects) {
        Optional<Underway> done = finished(event.batch());
        if (done.isEmpty()) {
            return;
        }
        if (doubtful.isPresent()) {
            doubtful = Optional.empty();
            beginAnew();
            dispatcher.forgetOrders();
        } else {
            dispatcher.forgetTaken();
            batchChanges = Math.min(limits.batchChanges(), batchChanges * 2);
            dispatcher.changed(Changed.by(done.get().changes(), view, event.view()), event.view());
        }
        view = event.view();
        reply(done.get().responses(), effects);
    }

    void connected(Id<Node> node, String session, long generation, Instant now) {
        dispatcher.connected(node, session, generation, view, time(now));
    }

    void paused(Id<Node> node, String session, Instant now) {
        dispatcher.paused(node, session, view, time(now));
    }

    void reported(ManagerEvent.LoadReported event, Instant now) {
        if (dispatcher.isCurrent(event.node(), event.session())) {
            scaler.reported(event.node(), event.report(), view, time(now));
        }
    }

    void answered(Map<Id<Node>, Duration> ago) {
        dispatcher.answered(ago, view);
    }

    /// @param parting the answer to requests that may or may not have been carried out
    void abandoned(long batch, Response parting, Instant now, List<ManagerEffect> effects) {
        finished(batch).ifPresent(lost -> {
            lost.responses().forEach(waiting -> effects.add(new ManagerEffect.Reply(waiting.request(), parting)));
            dispatcher.takeAgain();
            overdue = Instant.EPOCH;
            batchChanges = Math.max(1, batchChanges / 2);
            doubtful = Optional.of(time(now).plus(limits.doubtWait()));
        });
    }

    /// The log has refused the batch because it is too large. Tries its requests again in smaller batches, until a
    /// batch contains only the request that is too large.
    void tooLarge(long batch, Instant now, List<ManagerEffect> effects) {
        if (batchChanges == 1) {
            if (underway.filter(known ->
                            known.number() == batch && known.responses().isEmpty())
                    .isPresent()) {
                dispatcher.refuseTaken();
            }
            abandoned(batch, Responses.TOO_LARGE, now, effects);
            return;
        }
        finished(batch).ifPresent(refused -> {
            refused.responses().reversed().forEach(waiting -> requests.addFirst(waiting.asked()));
            dispatcher.takeAgain();
            overdue = Instant.EPOCH;
            batchChanges = refused.responses().isEmpty() ? batchChanges / 2 : 1;
            beginAnew();
        });
    }

    private void reply(List<Waiting> responses, List<ManagerEffect> effects) {
        for (Waiting waiting : responses) {
            Response response = switch (waiting.response()) {
                case Response.Done(String id, long _, List<String> warnings) ->
                    new Response.Done(id, view.version(), warnings);
                case Response other -> other;
            };
            effects.add(new ManagerEffect.Reply(waiting.request(), response));
        }
    }

    /// Answers all waiting requests, because this node no longer leads.
    void end(Response parting, List<ManagerEffect> effects) {
        underway.ifPresent(batch ->
                batch.responses().forEach(waiting -> effects.add(new ManagerEffect.Reply(waiting.request(), parting))));
        requests.forEach(asked -> effects.add(new ManagerEffect.Reply(asked.request(), parting)));
    }

    /// Runs a turn if there is something to do and no batch is waiting for its commit. Then sends the nodes their
    /// orders.
    void advance(Instant clock, List<ManagerEffect> effects) {
        Instant now = time(clock);
        dispatcher.watch(view, now);
        members.next(view, underway.isEmpty() && doubtful.isEmpty(), self, now).ifPresent(effects::add);
        if (underway.isEmpty() && doubtful.isPresent()) {
            if (!doubtful.get().isAfter(now)) {
                propose(new Batch(now, List.of()), List.of(), effects);
            }
        } else if (underway.isEmpty()) {
            sweep.advance(view, now, agenda);
            agenda.advanceTo(now);
            if (!requests.isEmpty()
                    || !dispatcher.isIdle()
                    || !agenda.isIdle()
                    || members.hasNews()
                    || postponed
                    || scaler.wakeAt(view).filter(at -> !at.isAfter(now)).isPresent()
                    || !overdue.isAfter(now)
                    || !volumes.wakeAt().isAfter(now)) {
                turn(now, effects);
            }
        }
        effects.addAll(dispatcher.orders(view, now));
    }

    private void turn(Instant now, List<ManagerEffect> effects) {
        Turn turn = new Turn(view, new Moment(now, time.jumps(), time.ahead()), names, limits.batching(batchChanges));
        List<Waiting> responses = new ArrayList<>();
        while (!requests.isEmpty() && !turn.isFull()) {
            Asked asked = requests.remove();
            Response response = Control.apply(asked.command(), turn, members.voters(), dispatcher.unclaimed());
            if (response instanceof Response.Done) {
                responses.add(new Waiting(asked, response));
            } else {
                effects.add(new ManagerEffect.Reply(asked.request(), response));
            }
        }
        scaler.reconcile(turn).map(ManagerEffect.Measured::new).ifPresent(effects::add);
        overdue = TurnSteps.run(turn, new TurnSteps.Memory(agenda, rollouts, dispatcher, volumes, members), secrets);
        postponed = turn.isPostponed();
        if (turn.draft().isEmpty()) {
            reply(responses, effects);
        } else {
            propose(turn.draft().batch(), responses, effects);
        }
    }

    private void propose(Batch batch, List<Waiting> responses, List<ManagerEffect> effects) {
        batches++;
        underway = Optional.of(new Underway(batches, batch, responses));
        effects.add(new ManagerEffect.Propose(term, batches, batch));
    }

    Optional<Instant> wakeAt() {
        List<Instant> times = new ArrayList<>();
        dispatcher.ordersAt().ifPresent(times::add);
        members.wakeAt().ifPresent(times::add);
        if (underway.isEmpty() && doubtful.isPresent()) {
            times.add(doubtful.get());
        } else if (underway.isEmpty()) {
            (agenda.isIdle() && !postponed ? agenda.wakeAt() : Optional.of(Instant.EPOCH)).ifPresent(times::add);
            times.add(sweep.wakeAt());
            times.add(volumes.wakeAt());
            scaler.wakeAt(view).ifPresent(times::add);
            times.add(dispatcher.overdueAt(view));
        }
        return times.stream().min(Instant::compareTo).map(time::clockAt);
    }
}
