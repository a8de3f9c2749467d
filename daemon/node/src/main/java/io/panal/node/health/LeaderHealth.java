package io.panal.node.health;

import io.panal.api.codec.Codec;
import io.panal.api.condition.ObjectCondition;
import io.panal.api.model.Condition;
import io.panal.api.model.Id;
import io.panal.api.model.Problem;
import io.panal.api.model.Secret;
import io.panal.api.model.Service;
import io.panal.core.health.ObjectConditions;
import io.panal.core.health.Observation;
import io.panal.core.health.Problems;
import io.panal.core.health.TrafficStatus;
import io.panal.kernel.system.LastingThreads;
import io.panal.kernel.time.Deadline;
import io.panal.kernel.time.Stopwatch;
import io.panal.manager.runtime.ManagerRole;
import io.panal.node.health.HealthRequest.Reply;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;

/// Runs the leader's health duties: lists the swarm's problems for all managers, and keeps a sender thread for
/// each alert receiver.
final class LeaderHealth {

    /// Limits the leader's time spent on computing a large swarm's problem list. The list stays cached for this
    /// many times as long as the computation took.
    private static final int CACHE_TIME_FACTOR = 10;
    /// The minimum time that computing the swarm's list of problems must take for the list to be cached.
    private static final Duration CACHE_THRESHOLD = Duration.ofMillis(200);

    /// The threshold above which a swarm is large enough to cache the list of health problems. Compared with the
    /// number of tasks, and with the number of list entries in specs.
    ///
    /// The list is cached only if the computation is also slow. In a smaller swarm, slowness is attributed to a
    /// busy host.
    private static final int LARGE_SWARM_SIZE = 10_000;

    /// Identifies an [AlertSender] by the leader's Raft term and the receiver's secret.
    private record SenderKey(long term, Id<Secret> receiver) {}

    /// The local manager, which supplies the cluster state and the Raft term.
    private final ManagerRole role;
    /// Supplies the current faults of the leader's own host.
    private final Supplier<List<Condition>> leaderConditions;
    /// The running alert senders, by Raft term and webhook.
    private final Map<SenderKey, AlertSender> senders = new ConcurrentHashMap<>();
    /// The swarm's health problems as last computed.
    private List<Problem> cachedProblems = List.of();
    /// The conditions that follow from `cachedProblems`; empty until somebody requests them.
    private List<ObjectCondition> cachedConditions = List.of();
    /// The time at which the swarm's problem list must be recomputed.
    private Deadline cacheExpiry = Deadline.after(Duration.ZERO);

    LeaderHealth(ManagerRole role, Supplier<List<Condition>> leaderConditions) {
        this.role = role;
        this.leaderConditions = leaderConditions;
    }

    /// Handles a manager's request for problems, autoscaling status, traffic statistics or a test alert.
    Reply reply(HealthRequest question) {
        return switch (question) {
            case HealthRequest.ListProblems(boolean withConditions) -> listProblems(withConditions);
            case HealthRequest.ShowScaling(Id<Service> service) -> new Reply(List.of(), scaling(service), "");
            case HealthRequest.ShowTraffic(String service) ->
                new Reply(List.of(), "", "", TrafficStatus.all(service, role.observe()), List.of());
            case HealthRequest.TestReceiver(String name) -> new Reply(List.of(), "", sendTestAlert(name));
        };
    }

    private synchronized Reply listProblems(boolean withConditions) {
        Observation observation = role.observe();
        List<Problem> problems = Problems.truncate(problems(observation));
        if (withConditions && cachedConditions.isEmpty()) {
            cachedConditions = ObjectConditions.of(observation, cachedProblems);
        }
        return new Reply(problems, "", "", List.of(), withConditions ? cachedConditions : List.of());
    }

    /// Returns a service's autoscaling status as JSON; empty if the service is not autoscaled.
    private String scaling(Id<Service> service) {
        return new String(role.scaling(service).map(Codec.JSON::write).orElse(new byte[0]), StandardCharsets.UTF_8);
    }

    /// Sends a test alert to the named receiver.
    ///
    /// @return the error message; empty if the receiver accepted the alert
    private String sendTestAlert(String name) {
        return role.view().alertSecrets().stream()
                .filter(secret -> secret.spec().name().equals(name))
                .findFirst()
                .map(secret -> ensureSender(new SenderKey(role.term(), secret.id()), secret)
                        .sendTest()
                        .map(reason -> "the test did not reach %s: %s".formatted(name, reason))
                        .orElse(""))
                .orElse("there is no receiver %s: see `panal alert ls`".formatted(name));
    }

    /// Returns the swarm's health problems, including the faults of the leader's host. The list may be cached in a
    /// large swarm.
    private synchronized List<Problem> problems(Observation observation) {
        if (cacheExpiry.isOver()) {
            Stopwatch stopwatch = Stopwatch.start();
            cachedProblems = Problems.of(observation);
            cachedConditions = List.of();
            boolean isCostly = stopwatch.hasReached(CACHE_THRESHOLD)
                    && (observation.view().tasks().size() > LARGE_SWARM_SIZE
                            || observation.view().footprints().total().values() > LARGE_SWARM_SIZE);
            cacheExpiry =
                    Deadline.after(isCostly ? stopwatch.elapsed().multipliedBy(CACHE_TIME_FACTOR) : Duration.ZERO);
        }
        return observation
                .view()
                .nodes()
                .find(observation.leader())
                .map(self ->
                        Problems.withLocalConditions(cachedProblems, Problem.Subject.of(self), leaderConditions.get()))
                .orElse(cachedProblems);
    }

    /// Starts a sender thread for each alert receiver that has no sender, if this manager leads. Does not block.
    void startMissingSenders() {
        long term = role.term();
        if (term > 0) {
            for (Secret secret : role.view().alertSecrets()) {
                AlertSender _ = ensureSender(new SenderKey(term, secret.id()), secret);
            }
        }
    }

    /// Returns the alert sender for a webhook and Raft term, and starts the sender if missing.
    private AlertSender ensureSender(SenderKey key, Secret secret) {
        return senders.computeIfAbsent(key, _ -> {
            var sender = new AlertSender(role, key.term(), secret, () -> problems(role.observe()));
            LastingThreads.virtual("alerts").start(() -> {
                sender.run();
                senders.remove(key);
                startMissingSenders();
            });
            return sender;
        });
    }
}
