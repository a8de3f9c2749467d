package io.panal.node.health;

import io.panal.core.health.TrafficStatus;
import io.panal.core.model.Condition.Severity;
import io.panal.core.model.Id;
import io.panal.core.model.Problem;
import io.panal.core.model.Service;
import java.io.IOException;
import java.util.List;

/// The answer to `GET /panal/problems`.
///
/// @param scope `swarm`, or `node` if the rest of the swarm is unknown here
/// @param node the node that answers; its id is empty outside a swarm
public record Diagnosis(String scope, Problem.Subject node, List<Problem> problems) {
    /// Gives diagnoses. Its methods block for some seconds at most, and are thread-safe.
    public interface Source {
        /// @param isFresh whether this host is checked again first
        Diagnosis diagnose(boolean isFresh) throws IOException, InterruptedException;

        /// Asks the leader for a service's [io.panal.core.health.ScaleStatus].
        ///
        /// @return JSON; empty if the service does not scale by load
        default byte[] scaling(Id<Service> service) throws IOException, InterruptedException {
            return new byte[0];
        }

        default List<TrafficStatus> traffic(String service) throws IOException, InterruptedException {
            return List.of();
        }

        /// Has the leader send a test to a receiver of alerts.
        ///
        /// @throws IOException if it has not arrived, with the reason for the user
        default void testAlert(String receiver) throws IOException, InterruptedException {
            throw new IOException("this node sends no alerts");
        }
    }

    public Diagnosis {
        problems = List.copyOf(problems);
    }

    /// Whether this node itself works. A problem elsewhere must not make a load balancer drop every node.
    public boolean isNodeHealthy() {
        return problems.stream()
                .noneMatch(problem -> problem.severity() == Severity.CRITICAL
                        && problem.object().type().equals(node.type())
                        && problem.object().id().equals(node.id()));
    }
}
