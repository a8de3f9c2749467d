package io.panal.manager.runtime;

import static java.lang.System.Logger.Level.INFO;

import io.panal.api.codec.Codec;
import io.panal.consensus.link.ManagerLinks;
import io.panal.core.manager.control.Command;
import io.panal.core.manager.control.MixedReleases;
import io.panal.core.manager.control.Response;
import io.panal.core.manager.control.Responses;
import io.panal.core.member.LeaderRequest;
import io.panal.kernel.time.Deadline;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.function.UnaryOperator;

/// Sends this manager's requests to the leader, which may be this manager, and retries when the leader changes.
final class LeaderRequests {
    private static final System.Logger LOG = System.getLogger(LeaderRequests.class.getName());
    /// The local manager, which supplies the cluster state and the leader's address.
    private final ManagerRole manager;
    /// Executes commands locally when this manager is the leader.
    private final ManagerRuntime runtime;
    /// The connections to other managers, over which requests are forwarded to the leader.
    private final ManagerLinks links;
    /// Fires whenever the leader may have changed, to wake requests that wait for a retry.
    private final ChangeSignal leadership;

    /// Creates the request sender of one manager.
    ///
    /// @param leadership the signal that fires whenever the leader may have changed
    LeaderRequests(ManagerRole manager, ManagerRuntime runtime, ManagerLinks links, ChangeSignal leadership) {
        this.manager = manager;
        this.runtime = runtime;
        this.links = links;
        this.leadership = leadership;
    }

    /// Waits until this manager's view contains all changes that the leader acknowledged before the call.
    ///
    /// @return false if no leader responds, so that this manager's state may be stale
    boolean catchUp(Deadline deadline) throws InterruptedException {
        return execute(LeaderRequest.forCatchUp(virtualDeadline(deadline)), deadline) instanceof Response.Done;
    }

    /// Has the leader execute a command, and waits until this node's view contains the result.
    Response submit(Command command, Deadline deadline) throws InterruptedException {
        Optional<Response> refusal = MixedReleases.checkSupported(command, manager.view());
        return refusal.isPresent()
                ? refusal.get()
                : execute(LeaderRequest.forCommand(command, virtualDeadline(deadline)), deadline);
    }

    /// Converts a deadline to the time scale of a request's retry logic, which is independent of the wall clock.
    /// The result is the Unix epoch plus the remaining time.
    private static Instant virtualDeadline(Deadline deadline) {
        return Instant.EPOCH.plus(deadline.remaining());
    }

    /// Runs the state machine of a request, including retries, until there is a final response.
    private Response execute(LeaderRequest request, Deadline deadline) throws InterruptedException {
        Instant end = virtualDeadline(deadline);
        long seen = leadership.count();
        LeaderRequest.Event event = new LeaderRequest.Begun();
        while (true) {
            LeaderRequest.Effect effect =
                    request.on(event, end.minus(deadline.remaining())).getFirst();
            switch (effect) {
                case LeaderRequest.SendToLeader(Optional<Command> command) -> {
                    seen = leadership.count();
                    event = attempt(command, deadline);
                }
                case LeaderRequest.AwaitView(long version, Instant _) -> {
                    boolean _ = manager.state().await(version, deadline.remaining());
                    event = new LeaderRequest.ViewWaitEnded(manager.view());
                }
                case LeaderRequest.AwaitLeader(Instant until) -> {
                    boolean _ =
                            leadership.await(seen, Duration.between(end, until).plus(deadline.remaining()));
                    event = new LeaderRequest.LeaderWaitEnded();
                }
                case LeaderRequest.End(Response response) -> {
                    return response;
                }
            }
        }
    }

    /// Sends a command to the leader once, and returns the outcome as an event. Without a command, requests the
    /// version of the leader's state.
    private LeaderRequest.Event attempt(Optional<Command> command, Deadline deadline) throws InterruptedException {
        Optional<Halt> halt = manager.halt();
        if (halt.isPresent()) {
            return new LeaderRequest.Halted(halt.get().reason(), halt.get().alone());
        }
        try {
            Optional<LeaderRequest.Event> response = runtime.isLeading()
                    ? Optional.of(attemptLocally(command, deadline))
                    : forward(encodeRequest(command), deadline).map(bytes -> decodeResponse(command, bytes));
            return response.orElseGet(
                    () -> new LeaderRequest.LeaderNotReached(manager.leader().isPresent()));
        } catch (IOException failed) {
            LOG.log(INFO, () -> "the leader did not respond to a request reason=" + failed.getMessage());
            return new LeaderRequest.ResponseLost();
        }
    }

    /// Executes a command on this manager as the leader. Without a command, confirms the leadership and reports
    /// the state's version.
    private LeaderRequest.Event attemptLocally(Optional<Command> command, Deadline deadline)
            throws InterruptedException {
        if (command.isPresent()) {
            return new LeaderRequest.Responded(runtime.execute(command.get(), deadline.remaining()));
        }
        return manager.confirmLeadership(deadline.remaining())
                ? new LeaderRequest.Confirmed(manager.view().version())
                : new LeaderRequest.LeaderNotReached(manager.leader().isPresent());
    }

    /// Serializes a command for the leader; without a command, a query for the version of the leader's state.
    private static byte[] encodeRequest(Optional<Command> command) {
        return command.map(content -> encodeRequest(ManagerCalls.COMMAND_REQUEST, Codec.BINARY.write(content)))
                .orElse(new byte[] {ManagerCalls.VERSION_REQUEST});
    }

    /// Builds a request to the leader: one byte for the kind, followed by the content.
    private static byte[] encodeRequest(byte kind, byte[] content) {
        return ByteBuffer.allocate(1 + content.length).put(kind).put(content).array();
    }

    /// Parses the leader's response: the command's result, or the state's version if no command was sent.
    private static LeaderRequest.Event decodeResponse(Optional<Command> command, byte[] response) {
        return command.isPresent()
                ? new LeaderRequest.Responded(Codec.BINARY.read(response, Response.class))
                : new LeaderRequest.Confirmed(ByteBuffer.wrap(response).getLong());
    }

    /// Requests that the leader relay a node's stream to this manager.
    ///
    /// @return the reason for a rejection; empty if the stream is being relayed
    Optional<String> relay(StreamRelays.RelayRequest order, Deadline deadline)
            throws IOException, InterruptedException {
        byte[] request = encodeRequest(ManagerCalls.RELAY_REQUEST, Codec.BINARY.write(order));
        Optional<byte[]> response = forward(request, deadline);
        String reason = response.map(bytes -> new String(bytes, 1, bytes.length - 1, StandardCharsets.UTF_8))
                .orElse(Responses.NO_LEADER.why());
        return reason.isEmpty() ? Optional.empty() : Optional.of(reason);
    }

    /// Sends a health request to the leader, waiting for an election if necessary. Never retries a request that a
    /// leader may have received.
    ///
    /// @param locally the handler to use if this manager leads
    /// @return the response; empty on timeout, or if this manager has stopped making changes because of a full
    ///     disk
    Optional<byte[]> queryHealth(byte[] payload, UnaryOperator<byte[]> locally, Deadline deadline)
            throws IOException, InterruptedException {
        byte[] request = encodeRequest(ManagerCalls.HEALTH_REQUEST, payload);
        while (!deadline.isOver() && manager.halt().isEmpty()) {
            long seen = leadership.count();
            Optional<byte[]> response =
                    runtime.isLeading() ? Optional.of(locally.apply(payload)) : forward(request, deadline);
            if (response.isPresent()) {
                return response;
            }
            boolean _ = leadership.await(seen, Duration.ofMillis(100));
        }
        return Optional.empty();
    }

    /// Forwards a serialized request to the remote leader.
    ///
    /// @return the response; empty if no other leader is known or the target does not lead, so that the request
    ///     was not processed
    private Optional<byte[]> forward(byte[] request, Deadline deadline) throws IOException, InterruptedException {
        Optional<String> leader = manager.leaderAddress();
        return leader.isEmpty() ? Optional.empty() : links.forward(leader.get(), request, deadline.remaining());
    }
}
