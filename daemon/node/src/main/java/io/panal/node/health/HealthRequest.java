package io.panal.node.health;

import com.fasterxml.jackson.annotation.JsonTypeInfo;
import io.panal.api.codec.Codec;
import io.panal.api.condition.ObjectCondition;
import io.panal.api.model.Id;
import io.panal.api.model.Problem;
import io.panal.api.model.Service;
import io.panal.core.health.TrafficStatus;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/// A request from a manager to the leader about the swarm's health.
@JsonTypeInfo(use = JsonTypeInfo.Id.SIMPLE_NAME, include = JsonTypeInfo.As.WRAPPER_OBJECT)
sealed interface HealthRequest {
    /// Requests the swarm's current problems.
    ///
    /// @param withConditions whether the reply also has the condition of each object
    record ListProblems(boolean withConditions) implements HealthRequest {}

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
    record Reply(
            List<Problem> problems,
            String scaling,
            String error,
            List<TrafficStatus> traffic,
            List<ObjectCondition> conditions) {
        Reply(List<Problem> problems, String scaling, String error) {
            this(problems, scaling, error, List.of(), List.of());
        }
    }

    /// Delivers serialized health requests to the current leader.
    interface LeaderTransport {
        /// Sends a serialized request and returns the leader's serialized response; empty if there is no
        /// leader.
        Optional<byte[]> send(byte[] request) throws IOException, InterruptedException;
    }

    /// Sends this request to the leader.
    ///
    /// @return the response; empty if there is no leader
    default Optional<Reply> sendTo(LeaderTransport leader) throws IOException, InterruptedException {
        Optional<byte[]> response = leader.send(Codec.BINARY.write(this));
        try {
            return response.map(bytes -> Codec.BINARY.read(bytes, Reply.class));
        } catch (Codec.Malformed starting) {
            throw new IOException("the leader is not ready to respond: try again", starting);
        }
    }

    /// Handles a serialized request on the leader, and returns the serialized response.
    static byte[] respond(byte[] request, Function<HealthRequest, Reply> handler) {
        HealthRequest question;
        try {
            question = Codec.BINARY.read(request, HealthRequest.class);
        } catch (Codec.Malformed _) {
            return Codec.BINARY.write(new Reply(
                    List.of(), "", "the leader cannot read this request: run the same release on all managers"));
        }
        return Codec.BINARY.write(handler.apply(question));
    }
}
