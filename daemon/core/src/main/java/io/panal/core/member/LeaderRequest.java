package io.panal.core.member;

import io.panal.core.Actor;
import io.panal.core.manager.control.Command;
import io.panal.core.manager.control.CommandRetries;
import io.panal.core.manager.control.Response;
import io.panal.core.manager.control.Responses;
import io.panal.core.store.View;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/// Drives a manager's request to the leader, with retries across leader changes. The leader may be the same
/// manager.
///
/// Each effect results in exactly one event. If the leader is lost during a command, the command is retried if a
/// retry is safe. The cluster state then shows whether the first attempt succeeded.
public final class LeaderRequest implements Actor<LeaderRequest.Event, LeaderRequest.Effect> {
    /// The retry delay while a newly elected leader is not yet ready to respond. No event reports that readiness.
    private static final Duration READY_DELAY = Duration.ofMillis(50);

    /// The command to send; empty if the request only queries the version of the leader's state.
    private final Optional<Command> command;

    /// The time after which the request is no longer retried.
    private final Instant deadline;
    /// Indicates that the leader was lost during an earlier attempt, so the command may already have taken effect.
    private boolean isRetry;
    /// The leader's response, held back until this manager's copy of the cluster state contains the change.
    private Optional<Response> pendingResponse = Optional.empty();
    /// The version that this manager's copy of the cluster state must reach before the request finishes.
    private long awaitedVersion;

    /// An input to the state machine that sends a request to the leader: the start signal, or the result of the
    /// previous action.
    public sealed interface Event {}

    /// Starts the request to the leader.
    public record Begun() implements Event {}

    /// Delivers the leader's response to the command, which is [Responses#NO_LEADER] if the leader has stepped
    /// down in the meantime.
    public record Responded(Response response) implements Event {}

    /// Reports that the leader has confirmed being the leader, with a state that contains every change
    /// acknowledged before the query.
    ///
    /// @param version the version of the leader's state
    public record Confirmed(long version) implements Event {}

    /// Reports that no leader received the request.
    ///
    /// @param leaderKnown whether there seems to be a leader nevertheless
    public record LeaderNotReached(boolean leaderKnown) implements Event {}

    /// Reports that no response arrived. The leader may have executed the request.
    public record ResponseLost() implements Event {}

    /// Reports that this manager has stopped taking part in Raft, for example because of a full disk.
    ///
    /// @param reason the explanation for the user
    /// @param alone whether this is the only manager, so that the local state is the newest
    public record Halted(String reason, boolean alone) implements Event {}

    /// Reports the end of the wait for the local cluster state to catch up. Either the version requested by
    /// [AwaitView] has arrived, or the deadline has passed.
    ///
    /// @param view this manager's current cluster state
    public record ViewWaitEnded(View view) implements Event {}

    /// Reports the end of an [AwaitLeader] wait: the leader may have changed, or the deadline has passed.
    public record LeaderWaitEnded() implements Event {}

    /// The next action of a request to the leader: send, wait or finish.
    public sealed interface Effect {}

    /// Sends a command to the leader, or queries the version of the leader's state if `command` is empty.
    public record SendToLeader(Optional<Command> command) implements Effect {}

    /// Waits until this manager's cluster state has at least `version`, or until the deadline.
    public record AwaitView(long version, Instant until) implements Effect {}

    /// Waits until the leader may have changed, or until the deadline.
    public record AwaitLeader(Instant until) implements Effect {}

    /// Finishes the request with the response for the caller. For a request without a command, `Done` means that
    /// this manager's view is up to date.
    public record End(Response response) implements Effect {}

    private LeaderRequest(Optional<Command> command, Instant deadline) {
        this.command = command;
        this.deadline = deadline;
    }

    /// Creates a request that has the leader execute a command, with retries until the deadline.
    public static LeaderRequest forCommand(Command command, Instant deadline) {
        return new LeaderRequest(Optional.of(command), deadline);
    }

    /// Creates a read barrier: a request that waits until this manager's view contains every previously
    /// acknowledged change.
    public static LeaderRequest forCatchUp(Instant deadline) {
        return new LeaderRequest(Optional.empty(), deadline);
    }

    /// Returns empty: the request needs no timer, because the effects have deadlines.
    @Override
    public Optional<Instant> wakeAt() {
        return Optional.empty();
    }

    @Override
    public List<Effect> on(Event event, Instant now) {
        return List.of(nextEffect(event, now));
    }

    /// Advances the request's state machine by one event, and returns the next action: send, wait or finish.
    private Effect nextEffect(Event event, Instant now) {
        return switch (event) {
            case Begun _ -> new SendToLeader(command);
            case Responded(Response response) ->
                response.equals(Responses.NO_LEADER) ? onLeaderLost(now) : onResponse(response);
            case Confirmed(long version) -> awaitView(version);
            case LeaderNotReached(boolean isLeaderKnown) -> awaitLeader(isLeaderKnown, now);
            case ResponseLost _ -> onLeaderLost(now);
            case Halted(String reason, boolean isAlone) ->
                new End(isAlone && command.isEmpty() ? successResponse(0) : new Response.Unavailable(reason));
            case ViewWaitEnded(View view) -> onViewWaitEnded(view);
            case LeaderWaitEnded _ ->
                deadline.isAfter(now)
                        ? new SendToLeader(pendingResponse.isPresent() ? Optional.empty() : command)
                        : onDeadlineExceeded();
        };
    }

    /// Handles the leader's response to a command, and returns the next action. A rejection ends the request.
    /// After a success, the request waits until this manager's state contains the change. If the command was
    /// retried, the request first queries the leader's state version.
    private Effect onResponse(Response response) {
        if (isRetry) {
            pendingResponse = Optional.of(response);
            return new SendToLeader(Optional.empty());
        }
        if (response instanceof Response.Done done) {
            pendingResponse = Optional.of(response);
            return awaitView(done.version());
        }
        return new End(response);
    }

    /// Returns the action that waits until this manager's copy of the cluster state reaches `version`.
    private Effect awaitView(long version) {
        awaitedVersion = version;
        return new AwaitView(version, deadline);
    }

    /// Completes the request after waiting for the local cluster state to catch up with the leader. For a retried
    /// command, that state shows whether the first attempt succeeded.
    private Effect onViewWaitEnded(View view) {
        if (pendingResponse.isEmpty() && view.version() < awaitedVersion) {
            return onDeadlineExceeded();
        }
        Response response = pendingResponse.orElseGet(() -> successResponse(view.version()));
        if (!isRetry || command.isEmpty()) {
            return new End(response);
        }
        Response settled = CommandRetries.resolveOutcome(command.get(), response, view);
        return new End(view.version() < awaitedVersion ? doneOrUnknown(settled) : settled);
    }

    /// Returns the result of a retried command when this manager's cluster state is stale. A success stays
    /// unchanged. Any other response becomes "outcome unknown", because the first attempt may have succeeded.
    private static Response doneOrUnknown(Response response) {
        return response instanceof Response.Done ? response : CommandRetries.OUTCOME_UNKNOWN;
    }

    /// Waits for the next leader in order to retry, or fails if the command is unsafe to retry.
    private Effect onLeaderLost(Instant now) {
        if (command.isPresent() && pendingResponse.isEmpty()) {
            if (!CommandRetries.isIdempotent(command.get())) {
                return new End(Responses.NO_LEADER);
            }
            isRetry = true;
        }
        return awaitLeader(true, now);
    }

    /// Returns the action that waits before a retry: briefly if a leader is known, and otherwise until the leader
    /// changes. Ends the request after the deadline.
    private Effect awaitLeader(boolean isLeaderKnown, Instant now) {
        if (!deadline.isAfter(now)) {
            return onDeadlineExceeded();
        }
        Instant soon = now.plus(READY_DELAY);
        return new AwaitLeader(isLeaderKnown && soon.isBefore(deadline) ? soon : deadline);
    }

    /// Ends a request to the leader after a timeout. The result is success if the leader has already confirmed the
    /// request, and otherwise "outcome unknown" or "no leader".
    private Effect onDeadlineExceeded() {
        return new End(pendingResponse.map(LeaderRequest::doneOrUnknown).orElse(Responses.NO_LEADER));
    }

    /// Builds the successful response to a Raft read barrier. The response contains the version of the cluster
    /// state, but no object ID.
    private static Response successResponse(long version) {
        return new Response.Done("", version, List.of());
    }
}
