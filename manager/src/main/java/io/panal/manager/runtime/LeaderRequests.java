package io.panal.manager.runtime;

import static java.lang.System.Logger.Level.INFO;

import io.panal.consensus.link.ManagerLinks;
import io.panal.core.codec.Codec;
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

/// Sends this manager's requests to the leader, which may be itself, and repeats them when the leader changes.
final class LeaderRequests {
    private static final System.Logger LOG = System.getLogger(LeaderRequests.class.getName());
    private final ManagerRole manager;
    private final ManagerRuntime runtime;
    private final ManagerLinks links;
    private final ChangeSignal leadership;

    /// @param leadership signals each time the leader may have changed
    LeaderRequests(ManagerRole manager, ManagerRuntime runtime, ManagerLinks links, ChangeSignal leadership) {
        this.manager = manager;
        this.runtime = runtime;
        this.links = links;
        this.leadership = leadership;
    }

    /// Waits until this manager's view contains all changes that the leader acknowledged before the call.
    ///
    /// @return false if no leader answers: this manager's state may then be old
    boolean catchUp(Deadline deadline) throws InterruptedException {
        return carriedOut(LeaderRequest.toCatchUp(end(deadline)), deadline) instanceof Response.Done;
    }

    /// Has the leader carry out a command, and waits until this node's view contains the result.
    Response submit(Command command, Deadline deadline) throws InterruptedException {
        Optional<Response> refusal = MixedReleases.refusal(command, manager.view());
        Command sent = MixedReleases.compatible(command, manager.view());
        return refusal.isPresent() ? refusal.get() : carriedOut(LeaderRequest.toDo(sent, end(deadline)), deadline);
    }

    /// Computes the deadline once, from the time left; the clock may be changed later.
    private static Instant end(Deadline deadline) {
        return Instant.EPOCH.plus(deadline.left());
    }

    private Response carriedOut(LeaderRequest request, Deadline deadline) throws InterruptedException {
        Instant end = end(deadline);
        long seen = leadership.count();
        LeaderRequest.Event event = new LeaderRequest.Begun();
        while (true) {
            LeaderRequest.Effect desired =
                    request.on(event, end.minus(deadline.left())).getFirst();
            switch (desired) {
                case LeaderRequest.SendToLeader(Optional<Command> command) -> {
                    seen = leadership.count();
                    event = asked(command, deadline);
                }
                case LeaderRequest.AwaitView(long version, Instant _) -> {
                    boolean _ = manager.state().await(version, deadline.left());
                    event = new LeaderRequest.ViewWaitEnded(manager.view());
                }
                case LeaderRequest.AwaitLeader(Instant until) -> {
                    boolean _ =
                            leadership.await(seen, Duration.between(end, until).plus(deadline.left()));
                    event = new LeaderRequest.LeaderWaitEnded();
                }
                case LeaderRequest.End(Response response) -> {
                    return response;
                }
            }
        }
    }

    private LeaderRequest.Event asked(Optional<Command> command, Deadline deadline) throws InterruptedException {
        Optional<Halt> halt = manager.halt();
        if (halt.isPresent()) {
            return new LeaderRequest.Halted(halt.get().reason(), halt.get().alone());
        }
        try {
            Optional<LeaderRequest.Event> response = runtime.isLeading()
                    ? Optional.of(askedSelf(command, deadline))
                    : forwarded(request(command), deadline).map(bytes -> response(command, bytes));
            return response.orElseGet(
                    () -> new LeaderRequest.LeaderNotReached(manager.leader().isPresent()));
        } catch (IOException failed) {
            LOG.log(INFO, () -> "the leader did not respond to a request reason=" + failed.getMessage());
            return new LeaderRequest.ResponseLost();
        }
    }

    private LeaderRequest.Event askedSelf(Optional<Command> command, Deadline deadline) throws InterruptedException {
        if (command.isPresent()) {
            return new LeaderRequest.Responded(runtime.ask(command.get(), deadline.left()));
        }
        return manager.confirmLeadership(deadline.left())
                ? new LeaderRequest.Confirmed(manager.view().version())
                : new LeaderRequest.LeaderNotReached(manager.leader().isPresent());
    }

    private static byte[] request(Optional<Command> command) {
        return command.map(given -> request(ManagerCalls.COMMAND, Codec.BINARY.write(given)))
                .orElse(new byte[] {ManagerCalls.VERSION});
    }

    private static byte[] request(byte kind, byte[] content) {
        return ByteBuffer.allocate(1 + content.length).put(kind).put(content).array();
    }

    private static LeaderRequest.Event response(Optional<Command> command, byte[] response) {
        return command.isPresent()
                ? new LeaderRequest.Responded(Codec.BINARY.read(response, Response.class))
                : new LeaderRequest.Confirmed(ByteBuffer.wrap(response).getLong());
    }

    /// Has the leader relay a node's stream to this manager.
    ///
    /// @return the reason if it refuses; empty if it relays the stream
    Optional<String> relay(StreamRelays.RelayRequest order, Deadline deadline) throws IOException, InterruptedException {
        byte[] request = request(ManagerCalls.RELAY, Codec.BINARY.write(order));
        Optional<byte[]> response = forwarded(request, deadline);
        String reason = response.map(bytes -> new String(bytes, 1, bytes.length - 1, StandardCharsets.UTF_8))
                .orElse(Responses.NO_LEADER.why());
        return reason.isEmpty() ? Optional.empty() : Optional.of(reason);
    }

    /// Waits for a leader, but never repeats a question that one may have received.
    Optional<byte[]> ask(byte[] question, UnaryOperator<byte[]> locally, Deadline deadline)
            throws IOException, InterruptedException {
        byte[] request = request(ManagerCalls.HEALTH, question);
        while (!deadline.isOver() && manager.halt().isEmpty()) {
            long seen = leadership.count();
            Optional<byte[]> response =
                    runtime.isLeading() ? Optional.of(locally.apply(question)) : forwarded(request, deadline);
            if (response.isPresent()) {
                return response;
            }
            boolean _ = leadership.await(seen, Duration.ofMillis(100));
        }
        return Optional.empty();
    }

    /// @return empty if no other leader is known, or if the manager asked does not lead: it has not processed
    ///   the request
    private Optional<byte[]> forwarded(byte[] request, Deadline deadline) throws IOException, InterruptedException {
        Optional<String> leader = manager.leaderAddress();
        return leader.isEmpty() ? Optional.empty() : links.forward(leader.get(), request, deadline.left());
    }
}
