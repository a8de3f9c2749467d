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

/// A request from a manager to the leader about the swarm's health.
///
/// Release 0.2.0 sends a plain string instead, and treats a serialized record as the name of an unknown alert
/// receiver.
@JsonTypeInfo(use = JsonTypeInfo.Id.SIMPLE_NAME, include = JsonTypeInfo.As.WRAPPER_OBJECT)
sealed interface HealthRequest {
    /// Requests the swarm's current problems.
    record ListProblems() implements HealthRequest {}

    /// Requests the autoscaling status of a service.
    record ShowScaling(Id<Service> service) implements HealthRequest {}

    /// Requests the traffic statistics of a service's routes.
    record ShowTraffic(String service) implements HealthRequest {}

    /// Requests a test alert to the named receiver.
    record TestReceiver(String name) implements HealthRequest {}

    /// The leader's response to a health request. Only the fields for that kind of request are filled.
    ///
    /// @param scaling the scaling status as JSON; empty if the service does not scale
    /// @param error the reason why a test alert failed; otherwise empty
    /// @param isUnderstood a flag that release 0.2.0 reads; always true
    /// @param readsRecords whether the leader parses requests as records; false from release 0.2.0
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

    /// Delivers serialized health requests to the current leader.
    interface LeaderTransport {
        /// Sends a serialized request and returns the leader's serialized response; empty if there is no
        /// leader.
        Optional<byte[]> send(byte[] request) throws IOException, InterruptedException;
    }

    /// Sends this request to the leader, and retries in the string format if the leader runs release 0.2.0.
    ///
    /// @return the response; empty if there is no leader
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

    /// Deserializes the leader's response to a health request, if present.
    private static Optional<Reply> parseReply(Optional<byte[]> response) throws IOException {
        try {
            return response.map(bytes -> Codec.BINARY.read(bytes, Reply.class));
        } catch (Codec.Malformed starting) {
            throw new IOException("the leader is not ready to respond: try again", starting);
        }
    }

    /// Handles a serialized request on the leader, and responds in the matching format: records, or the format of
    /// release 0.2.0.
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
