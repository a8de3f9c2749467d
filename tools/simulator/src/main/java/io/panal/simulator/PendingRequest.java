package io.panal.simulator;

import io.panal.core.manager.control.Command;
import io.panal.core.manager.control.Response;
import io.panal.core.member.LeaderRequest;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Supplier;

/// Forwards a simulated manager's command or read to the leader, and waits and retries as [LeaderRequest] decides,
/// until there is a response.
final class PendingRequest {
    /// The time between two checks while waiting for a new leader or a newer cluster state.
    private static final Duration POLL_INTERVAL = Duration.ofMillis(20);

    /// The simulated cluster in which the request is sent.
    private final SimulatedSwarm swarm;
    /// The simulation's virtual clock and event queue.
    private final World world;
    /// The manager that forwards the request to the leader.
    private final SimulatedManagerRole requester;
    /// The start count of the requester's daemon when the request began. A restart cancels the request.
    private final int incarnation;
    /// The state machine that decides when to send the request to the leader, wait or give up.
    private final LeaderRequest request;
    /// Receives the request's final response.
    private final Consumer<Response> callback;
    /// The sequence number of the current send or wait, used to ignore late results of earlier steps.
    private int step;

    private PendingRequest(
            SimulatedSwarm swarm, SimulatedManagerRole requester, LeaderRequest request, Consumer<Response> callback) {
        this.swarm = swarm;
        this.world = swarm.world();
        this.requester = requester;
        this.incarnation = requester.machine().incarnation();
        this.request = request;
        this.callback = callback;
    }

    /// Starts a request from a manager to the leader.
    ///
    /// @param callback the receiver of the response; never called if the requesting manager dies
    static void begin(
            SimulatedSwarm swarm, SimulatedManagerRole requester, LeaderRequest request, Consumer<Response> callback) {
        new PendingRequest(swarm, requester, request, callback).onEvent(0, new LeaderRequest.Begun());
    }

    /// Passes the result of step `ofStep` to the request's state machine, and starts the next send or wait.
    /// Ignores a stale result.
    private void onEvent(int ofStep, LeaderRequest.Event event) {
        if (ofStep != step || !requester.machine().isRunningIncarnation(incarnation)) {
            return;
        }
        step++;
        int currentStep = step;
        switch (request.on(event, world.now()).getFirst()) {
            case LeaderRequest.SendToLeader(Optional<Command> command) -> sendToLeader(currentStep, command);
            case LeaderRequest.AwaitView(long version, Instant until) ->
                await(
                        currentStep,
                        () -> requester.view().version() >= version,
                        until,
                        () -> new LeaderRequest.ViewWaitEnded(requester.view()));
            case LeaderRequest.AwaitLeader(Instant until) -> {
                Optional<SimulatedManagerRole> known = swarm.log().leaderSeenBy(requester);
                await(
                        currentStep,
                        () -> !swarm.log().leaderSeenBy(requester).equals(known),
                        until,
                        LeaderRequest.LeaderWaitEnded::new);
            }
            case LeaderRequest.End(Response response) -> callback.accept(response);
        }
    }

    /// Polls in virtual time until the condition holds or the deadline passes, and then passes `event` to the
    /// request's state machine.
    private void await(int ofStep, BooleanSupplier condition, Instant until, Supplier<LeaderRequest.Event> event) {
        if (condition.getAsBoolean() || !until.isAfter(world.now())) {
            onEvent(ofStep, event.get());
        } else if (ofStep == step && requester.machine().isRunningIncarnation(incarnation)) {
            Duration left = Duration.between(world.now(), until);
            world.schedule(
                    left.compareTo(POLL_INTERVAL) < 0 ? left : POLL_INTERVAL,
                    () -> await(ofStep, condition, until, event));
        }
    }

    /// Sends a command to the presumed leader. An empty command requests a leadership confirmation for a read.
    private void sendToLeader(int ofStep, Optional<Command> command) {
        Optional<SimulatedManagerRole> leader = swarm.log().leaderSeenBy(requester);
        if (requester.isLeading()) {
            respond(requester, command, event -> onEvent(ofStep, event));
        } else if (leader.isEmpty() || leader.get().equals(requester)) {
            onEvent(ofStep, new LeaderRequest.LeaderNotReached(leader.isPresent()));
        } else {
            swarm.network()
                    .<LeaderRequest.Event>call(
                            requester.machine(),
                            leader.get().machine(),
                            reply -> respond(leader.get(), command, reply),
                            event -> onEvent(ofStep, event),
                            refused -> onEvent(
                                    ofStep,
                                    refused
                                            ? new LeaderRequest.LeaderNotReached(true)
                                            : new LeaderRequest.ResponseLost()));
        }
    }

    /// Handles a forwarded request on the leader: submits the command or, without a command, confirms the
    /// leadership for a read.
    private void respond(SimulatedManagerRole leader, Optional<Command> command, Consumer<LeaderRequest.Event> reply) {
        if (!leader.isLeading()) {
            reply.accept(new LeaderRequest.LeaderNotReached(
                    swarm.log().leaderSeenBy(leader).isPresent()));
        } else if (command.isPresent()) {
            leader.submit(command.get(), response -> reply.accept(new LeaderRequest.Responded(response)));
        } else {
            swarm.log()
                    .confirmLeadership(
                            leader,
                            isLeader -> reply.accept(
                                    isLeader
                                            ? new LeaderRequest.Confirmed(
                                                    leader.view().version())
                                            : new LeaderRequest.LeaderNotReached(false)));
        }
    }
}
