package io.panal.node.health;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.annotation.JsonTypeInfo;
import io.panal.core.codec.Codec;
import io.panal.core.health.TrafficStatus;
import io.panal.core.model.Id;
import io.panal.core.model.Problem;
import io.panal.core.model.Service;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/// What a manager asks the leader about the swarm's health.
///
/// Release 0.2.0 sends a text instead, and takes a record for the name of a receiver that it does not have.
@JsonTypeInfo(use = JsonTypeInfo.Id.SIMPLE_NAME, include = JsonTypeInfo.As.WRAPPER_OBJECT)
sealed interface HealthRequest {
    record ListProblems() implements HealthRequest {}

    record ShowScaling(Id<Service> service) implements HealthRequest {}

    record ShowTraffic(String service) implements HealthRequest {}

    record TestReceiver(String name) implements HealthRequest {}

    /// @param scaling JSON; empty if the service does not scale
    /// @param isUnderstood always true; release 0.2.0 reads it
    /// @param readsRecords false from release 0.2.0
    record Reply(
            List<Problem> problems,
            String scaling,
            String error,
            boolean isUnderstood,
            boolean readsRecords,
            List<TrafficStatus> traffic) {
        Reply(List<Problem> problems, String scaling, String error) {
            this(problems, scaling, error, true, true, List.of());
        }
    }

    interface LeaderTransport {
        /// @return empty if there is no leader
        Optional<byte[]> send(byte[] request) throws IOException, InterruptedException;
    }

    /// @return empty if there is no leader
    default Optional<Reply> sendTo(LeaderTransport leader) throws IOException, InterruptedException {
        Optional<Reply> reply = parseReply(leader.send(Codec.BINARY.write(this)));
        if (reply.isEmpty() || reply.get().readsRecords()) {
            return reply;
        }
        return switch (this) {
            case ListProblems _ -> parseReply(leader.send(new byte[0]));
            case ShowTraffic _ -> reply;
            case TestReceiver(String name) -> parseReply(leader.send(name.getBytes(UTF_8)));
            case ShowScaling(Id<Service> service) ->
                leader.send(("/" + service).getBytes(UTF_8))
                        .map(json -> new Reply(List.of(), new String(json, UTF_8), ""));
        };
    }

    private static Optional<Reply> parseReply(Optional<byte[]> response) throws IOException {
        try {
            return response.map(bytes -> Codec.BINARY.read(bytes, Reply.class));
        } catch (Codec.Malformed starting) {
            throw new IOException("the leader is not ready to respond: try again", starting);
        }
    }

    /// At the leader: responds in the form in which it was asked.
    static byte[] respond(byte[] request, Function<HealthRequest, Reply> handler) {
        HealthRequest question;
        try {
            question = Codec.BINARY.read(request, HealthRequest.class);
        } catch (Codec.Malformed _) {
            String text = new String(request, UTF_8);
            if (text.startsWith("/")) {
                return handler.apply(new ShowScaling(new Id<>(text.substring(1))))
                        .scaling()
                        .getBytes(UTF_8);
            }
            question = text.isEmpty() ? new ListProblems() : new TestReceiver(text);
        }
        return Codec.BINARY.write(handler.apply(question));
    }
}
