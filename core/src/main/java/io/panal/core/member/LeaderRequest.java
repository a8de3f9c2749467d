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

/// A manager's request to the leader, which may be the manager itself, even while the leader changes.
///
/// Each effect is answered by one event. If the leader is lost during a command, the command is sent again if that
/// is safe. The state then shows whether the first attempt succeeded.
public final class LeaderRequest implements Actor<LeaderRequest.Event, LeaderRequest.Effect> {
    /// How long a newly elected leader may need until it answers. No event reports that it is ready.
    private static final Duration READY_DELAY = Duration.ofMillis(50);

    /// If empty, the request only asks for the version of the leader's state.
    private final Optional<Command> command;

    private final Instant deadline;
    private boolean isRetry;
    /// An answer that waits until this manager's view contains the change.
    private Optional<Response> pendingResponse = Optional.empty();
    private long awaitedVersion;

    public sealed interface Event {}

    public record Begun() implements Event {}

    /// The leader's answer to the command; [Responses#NO_LEADER] if it stopped leading in the meantime.
    public record Responded(Response response) implements Event {}

    /// The leader was still leading when it answered, and its state contains every change that was acknowledged
    /// before the question.
    ///
    /// @param version the version of its state
    public record Confirmed(long version) implements Event {}

    /// No leader received the request.
    ///
    /// @param leaderKnown whether there seems to be a leader nevertheless
    public record LeaderNotReached(boolean leaderKnown) implements Event {}

    /// There was no answer. The leader may have carried out the request.
    public record ResponseLost() implements Event {}

    /// This manager has halted, as when its disk is full.
    ///
    /// @param reason the reason for the user
    /// @param alone whether it is the only manager; its state is then the newest
    public record Halted(String reason, boolean alone) implements Event {}

    /// The view that [AwaitView] asked for has arrived, or the deadline has passed.
    ///
    /// @param view this manager's present view
    public record ViewWaitEnded(View view) implements Event {}

    /// There may be another leader, or the deadline has passed.
    public record LeaderWaitEnded() implements Event {}

    public sealed interface Effect {}

    /// Send a command to the leader; if empty, ask for the version of its state.
    public record SendToLeader(Optional<Command> command) implements Effect {}

    /// Wait until this manager's view has at least this version.
    public record AwaitView(long version, Instant until) implements Effect {}

    /// Wait until there may be another leader.
    public record AwaitLeader(Instant until) implements Effect {}

    /// The request has ended. If it only asked for the state, `Done` means that this manager's view is new enough.
    public record End(Response response) implements Effect {}

    private LeaderRequest(Optional<Command> command, Instant deadline) {
        this.command = command;
        this.deadline = deadline;
    }

    /// Sends a command to the leader.
    public static LeaderRequest forCommand(Command command, Instant deadline) {
        return new LeaderRequest(Optional.of(command), deadline);
    }

    /// Waits until this manager's view contains every change that was acknowledged before.
    public static LeaderRequest forCatchUp(Instant deadline) {
        return new LeaderRequest(Optional.empty(), deadline);
    }

    /// No timer is needed, because the effects have deadlines.
    @Override
    public Optional<Instant> wakeAt() {
        return Optional.empty();
    }

    @Override
    public List<Effect> on(Event event, Instant now) {
        return List.of(nextEffect(event, now));
    }

    private Effect nextEffect(Event event, Instant now) {
        return switch (event) {
            case Begun _ -> new SendToLeader(command);
            case Responded(Response response) -> response.equals(Responses.NO_LEADER) ? onLeaderLost(now) : onResponse(response);
            case Confirmed(long version) -> awaitView(version);
            case LeaderNotReached(boolean isLeaderKnown) -> awaitLeader(isLeaderKnown, now);
            case ResponseLost _ -> onLeaderLost(now);
            case Halted(String reason, boolean isAlone) ->
                new End(isAlone && command.isEmpty() ? successResponse(0) : new Response.Unavailable(reason));
            case ViewWaitEnded(View view) -> onViewWaitEnded(view);
            case LeaderWaitEnded _ -> deadline.isAfter(now) ? new SendToLeader(pendingResponse.isPresent() ? Optional.empty() : command) : onDeadlineExceeded();
        };
    }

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

    private Effect awaitView(long version) {
        awaitedVersion = version;
        return new AwaitView(version, deadline);
    }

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

    /// Without the newest state, the refusal of a repeated command says nothing about its first attempt.
    private static Response doneOrUnknown(Response response) {
        return response instanceof Response.Done ? response : CommandRetries.OUTCOME_UNKNOWN;
    }

    private Effect onLeaderLost(Instant now) {
        if (command.isPresent() && pendingResponse.isEmpty()) {
            if (!CommandRetries.isIdempotent(command.get())) {
                return new End(Responses.NO_LEADER);
            }
            isRetry = true;
        }
        return awaitLeader(true, now);
    }

    private Effect awaitLeader(boolean isLeaderKnown, Instant now) {
        if (!deadline.isAfter(now)) {
            return onDeadlineExceeded();
        }
        Instant soon = now.plus(READY_DELAY);
        return new AwaitLeader(isLeaderKnown && soon.isBefore(deadline) ? soon : deadline);
    }

    private Effect onDeadlineExceeded() {
        return new End(pendingResponse.map(LeaderRequest::doneOrUnknown).orElse(Responses.NO_LEADER));
    }

    private static Response successResponse(long version) {
        return new Response.Done("", version, List.of());
    }
}
