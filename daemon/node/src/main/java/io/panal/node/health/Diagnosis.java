package io.panal.node.health;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.panal.api.condition.ObjectCondition;
import io.panal.api.model.Condition.Severity;
import io.panal.api.model.Id;
import io.panal.api.model.Problem;
import io.panal.api.model.Service;
import io.panal.core.health.TrafficStatus;
import java.io.IOException;
import java.util.List;

/// The current problems as seen from one node: the response to `GET /panal/problems`.
///
/// @param scope the value `swarm`, or `node` if this node has no information about the rest of the swarm
/// @param node the responding node, whose ID is empty outside a swarm
/// @param conditions the condition of each stack, service, volume and route; only on request
public record Diagnosis(
        String scope,
        Problem.Subject node,
        List<Problem> problems,
        @JsonInclude(JsonInclude.Include.NON_EMPTY) List<ObjectCondition> conditions) {
    /// Provides the problems and related status reports. All methods are thread-safe, and block for at most a few
    /// seconds.
    public interface Source {
        /// Returns the current problems of this node and, where available, of the swarm.
        ///
        /// @param isFresh whether to rerun this host's checks first
        /// @param withConditions whether to add the conditions, which costs the leader a pass over all tasks
        Diagnosis diagnose(boolean isFresh, boolean withConditions) throws IOException, InterruptedException;

        /// Queries the leader for a service's [io.panal.core.health.ScaleStatus].
        ///
        /// @return the status as JSON; empty if the service does not scale by load
        default byte[] scaling(Id<Service> service) throws IOException, InterruptedException {
            return new byte[0];
        }

        /// Queries the leader for the request statistics of a service's routes.
        default List<TrafficStatus> traffic(String service) throws IOException, InterruptedException {
            return List.of();
        }

        /// Makes the leader send a test message to an alert receiver.
        ///
        /// @throws IOException if the delivery failed, with the reason for the user
        default void testAlert(String receiver) throws IOException, InterruptedException {
            throw new IOException("this node sends no alerts");
        }
    }

    public Diagnosis {
        problems = List.copyOf(problems);
        conditions = List.copyOf(conditions);
    }

    /// Returns whether the responding node is free of critical problems. A problem elsewhere does not count, or a
    /// load balancer would drop every node.
    public boolean isNodeHealthy() {
        return problems.stream()
                .noneMatch(problem -> problem.severity() == Severity.CRITICAL
                        && problem.object().type().equals(node.type())
                        && problem.object().id().equals(node.id()));
    }
}
