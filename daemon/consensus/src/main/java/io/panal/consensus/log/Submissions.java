package io.panal.consensus.log;

import java.io.IOException;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.apache.ratis.protocol.ClientId;
import org.apache.ratis.protocol.RaftClientReply;
import org.apache.ratis.protocol.RaftClientRequest;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.protocol.exceptions.ResourceUnavailableException;
import org.apache.ratis.rpc.CallId;
import org.apache.ratis.server.RaftServer;
import org.jspecify.annotations.Nullable;

/// Submits this member's proposals to the local Ratis server, and converts each reply to a [Submission].
final class Submissions {
    /// The local Ratis server, which appends the entries.
    private final RaftServer server;
    /// This member's ID in Ratis.
    private final RaftPeerId self;
    /// The ID of the swarm's Raft group.
    private final RaftGroupId group;
    /// The ID under which entries are submitted to the local Ratis server.
    private final ClientId client;
    /// Supplies the current leader's node ID, for not-leader results.
    private final Supplier<Optional<String>> leader;

    Submissions(
            RaftServer server, RaftPeerId self, RaftGroupId group, ClientId client, Supplier<Optional<String>> leader) {
        this.server = server;
        this.self = self;
        this.group = group;
        this.client = client;
        this.leader = leader;
    }

    /// Submits a proposal to the Raft log asynchronously.
    ///
    /// @param outcome the callback for the result, called once on a Ratis thread or the caller's thread; must not
    ///     block
    void send(Proposal proposal, Consumer<Submission> outcome) {
        var request = RaftClientRequest.newBuilder()
                .setClientId(client)
                .setServerId(self)
                .setGroupId(group)
                .setCallId(CallId.getAndIncrement())
                .setMessage(proposal)
                .setType(RaftClientRequest.writeRequestType())
                .build();
        try {
            var _ = server.submitClientRequestAsync(request)
                    .whenComplete((reply, problem) -> outcome.accept(toSubmission(proposal, reply, problem)));
        } catch (IOException e) {
            outcome.accept(toSubmission(proposal, null, e));
        }
    }

    /// Classifies Ratis's reply or exception as committed, not leader, busy, or unknown outcome.
    private Submission toSubmission(Proposal proposal, @Nullable RaftClientReply reply, @Nullable Throwable problem) {
        if (reply != null && reply.isSuccess()) {
            return reply.getMessage().getContent().equals(Proposal.STALE.getContent())
                    ? new Submission.NotLeader(leader.get())
                    : new Submission.Committed(reply.getLogIndex());
        }
        Throwable failure = problem != null || reply == null ? problem : reply.getException();
        String reason = failure == null ? "closed" : failure.toString();
        if (proposal.mayBeInTheLog()) {
            return new Submission.Unknown(reason);
        }
        return isBusy(failure) ? new Submission.Busy(reason) : new Submission.NotLeader(leader.get());
    }

    /// Returns whether the failure or any cause means that Ratis has too many pending requests.
    private static boolean isBusy(@Nullable Throwable failure) {
        return failure instanceof ResourceUnavailableException || (failure != null && isBusy(failure.getCause()));
    }

    /// Blocks for a submitted Raft entry's result. After `limit`, the result is [Submission.Unknown].
    static Submission await(CompletableFuture<Submission> response, Duration limit) throws InterruptedException {
        try {
            return response.get(limit.toMillis(), TimeUnit.MILLISECONDS);
        } catch (TimeoutException _) {
            return new Submission.Unknown("no response within " + limit.toSeconds() + " s");
        } catch (ExecutionException e) {
            throw new IllegalStateException("an outcome is never an exception", e);
        }
    }
}
