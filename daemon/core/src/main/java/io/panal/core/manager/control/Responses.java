package io.panal.core.manager.control;

import io.panal.api.model.Id;
import io.panal.api.model.Stored;
import io.panal.api.reason.LeaderText;
import io.panal.api.reason.RefusalText;
import java.util.List;

/// Creates responses in the wording of Docker's daemon, which includes the status codes of Docker's internal gRPC
/// calls.
public final class Responses {
    /// The response, in Docker's wording, when the swarm has no leader.
    public static final Response.Unavailable NO_LEADER =
            new Response.Unavailable("rpc error: code = Unknown desc = " + RefusalText.SWARM_HAS_NO_LEADER.format());

    /// The response to a request that may have caused the leader to hang. The wording triggers no client's
    /// automatic retry.
    public static final Response.Unavailable STUCK =
            new Response.Unavailable(RefusalText.LEADER_STUCK_ON_REQUEST.format());

    /// The error response of a stuck leader that is stepping down. The request has changed nothing, and is safe to
    /// retry.
    public static final Response.Unavailable RESIGNING = new Response.Unavailable(RefusalText.LEADER_RESIGNS.format());

    /// The response, in Docker's wording, to an update that is based on a stale version of the object.
    static final Response OUT_OF_SEQUENCE =
            new Response.OutOfSequence("rpc error: code = Unknown desc = " + RefusalText.OUT_OF_SEQUENCE.format());

    /// The response, in Docker's wording, when removing a manager would break the Raft quorum.
    public static final Response LOSS_OF_QUORUM =
            failedPrecondition("can't remove member from the raft: this would result in a loss of quorum");

    /// The response to a deployer's command that timed out in the queue, because the user's share of the leader's
    /// CPU time was used up.
    public static final Response THROTTLED = new Response.Unavailable(LeaderText.LEADER_SHARE_USED_UP.format());

    private Responses() {}

    /// Returns a successful response with version 0. The leader sets the real version after the commit.
    static Response success(Id<?> id) {
        return success(id, 0);
    }

    /// Returns a successful response without warnings, with the changed object's ID and the state version that
    /// contains the change.
    static Response success(Id<?> id, long version) {
        return new Response.Done(id.value(), version, List.of());
    }

    /// Returns the response to a request whose changes do not fit into one Raft log entry. It begins with
    /// Docker's words.
    public static Response tooLarge(String reason) {
        return invalid(LeaderText.ENTRY_TOO_LARGE.format(reason));
    }

    static Response notFound(String kind, Id<?> id) {
        return new Response.Missing("%s %s not found".formatted(kind, id));
    }

    /// Returns an HTTP 400 response with Docker's gRPC `InvalidArgument` prefix.
    static Response invalid(String reason) {
        return new Response.Refused("rpc error: code = InvalidArgument desc = " + reason);
    }

    /// Returns an HTTP 400 response with Docker's gRPC `FailedPrecondition` prefix.
    static Response failedPrecondition(String reason) {
        return new Response.Refused("rpc error: code = FailedPrecondition desc = " + reason);
    }

    /// Returns an HTTP 409 response with Docker's gRPC `AlreadyExists` prefix.
    static Response alreadyExists(String reason) {
        return new Response.Conflict("rpc error: code = AlreadyExists desc = " + reason);
    }

    /// Returns an HTTP 501 response with Docker's gRPC `Unimplemented` prefix.
    static Response unimplementedError(String reason) {
        return new Response.Unsupported("rpc error: code = Unimplemented desc = " + reason);
    }

    /// Returns true if the version that a client sent differs from the object's stored version (optimistic
    /// locking).
    static boolean isOutOfSequence(Stored<?> object, long version) {
        return object.meta().version().index() != version;
    }

    /// Returns the error message of a response; empty for a success.
    static String describe(Response response) {
        return switch (response) {
            case Response.Done _ -> "";
            case Response.Missing(String reason) -> reason;
            case Response.Conflict(String reason) -> reason;
            case Response.NameTaken(String reason) -> reason;
            case Response.Denied(String reason) -> reason;
            case Response.Refused(String reason) -> reason;
            case Response.OutOfSequence(String reason) -> reason;
            case Response.Unsupported(String reason) -> reason;
            case Response.Unavailable(String reason) -> reason;
        };
    }
}
