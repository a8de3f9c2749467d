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

/// Executes the effects of a [LeaderRequest] for a simulated manager, until there is a response.
final class PendingRequest {
    private static final Duration POLL_INTERVAL = Duration.ofMillis(20);

    private final SimulatedSwarm swarm;
    private final World world;
    private final SimulatedManagerRole requester;
    private final int incarnation;
    private final LeaderRequest request;
    private final Consumer<Response> callback;
    /// The sequence number of the current effect, by which late results of earlier effects are ignored.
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
