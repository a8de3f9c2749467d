package io.panal.client.health;

import io.panal.api.reason.DeploymentText;
import io.panal.api.request.Operation;
import io.panal.client.engine.EngineClient;
import io.panal.client.engine.RefusedException;
import io.panal.client.engine.RequestPath;
import io.panal.client.json.JsonObject;
import io.panal.client.view.ProblemView;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/// The response to `GET /panal/problems`.
///
/// @param isOfSwarm whether the list covers the whole swarm, and not only the daemon's node
/// @param node the ID of the daemon's node; empty outside a swarm
/// @param entries the problems and notes as JSON of `core/health/Problem`, worst first
/// @param conditions the JSON of each [io.panal.api.condition.ObjectCondition], if requested and known to the leader
public record ProblemList(boolean isOfSwarm, String node, List<ProblemView> entries, List<JsonObject> conditions) {
    /// The number of problems that service and stack commands print before referring to `panal doctor`.
    private static final int PRINTED_MAX = 5;

    /// Fetches the daemon's list of problems.
    ///
    /// @param isFresh whether the daemon reruns the host checks first
    /// @return empty for Docker, which has no such list
    public static Optional<ProblemList> read(EngineClient engine, boolean isFresh) throws IOException {
        RequestPath path = RequestPath.of(Operation.SYSTEM_PROBLEMS);
        return read(engine, isFresh ? path.with("fresh", 1) : path);
    }

    /// Fetches the problems with their explanations, and the condition of each stack, service, volume and route;
    /// empty for Docker.
    public static Optional<ProblemList> readWithConditions(EngineClient engine) throws IOException {
        return read(
                engine,
                RequestPath.of(Operation.SYSTEM_PROBLEMS).with("conditions", 1).with("explain", 1));
    }

    private static Optional<ProblemList> read(EngineClient engine, RequestPath path) throws IOException {
        try {
            JsonObject response = engine.get(path);
            return Optional.of(new ProblemList(
                    response.text("Scope").equals("swarm"),
                    response.text("Node.ID"),
                    ProblemView.listOf(response.trees("Problems")),
                    response.trees("Conditions")));
        } catch (RefusedException refused) {
            if (refused.isNotFound()) {
                return Optional.empty();
            }
            throw refused;
        }
    }

    /// Returns the entries whose severity is above `note`.
    public List<ProblemView> problems() {
        return entries.stream()
                .filter(entry -> !entry.severity().equals("note"))
                .toList();
    }

    /// Returns the ID of the entry that is the root cause of a problem; empty if the list has none.
    public Optional<String> causeOf(ProblemView effect) {
        String object = effect.follows();
        return object.isEmpty()
                ? Optional.empty()
                : entries.stream()
                        .filter(entry -> entry.objectId().equals(object)
                                && entry.follows().isEmpty())
                        .filter(entry -> !entry.objectType().equals("route"))
                        .map(entry -> entry.id())
                        .findFirst();
    }

    /// Formats the cause and remedy of up to five problems: first of these services, then of the nodes and the
    /// whole swarm.
    ///
    /// @param services the IDs of the services
    /// @param showsTasks whether the caller already prints the task details of `panal service why`, so that
    ///     remedies pointing there are omitted
    public static List<String> describeForServices(Set<String> services, EngineClient engine, boolean showsTasks)
            throws IOException {
        List<ProblemView> found = read(engine, false).map(ProblemList::problems).orElse(List.of()).stream()
                .filter(problem -> services.contains(problem.objectId())
                        || List.of("node", "swarm").contains(problem.objectType()))
                .sorted(Comparator.comparing(problem -> !services.contains(problem.objectId())))
                .toList();
        List<String> lines = new ArrayList<>();
        for (ProblemView problem : found.subList(0, Math.min(PRINTED_MAX, found.size()))) {
            lines.add(DeploymentText.PROBLEM_LINE.format(problem.cause()));
            if (!showsTasks || !problem.refersToTasks()) {
                lines.add("       > " + problem.remedy());
            }
        }
        if (found.size() > PRINTED_MAX) {
            lines.add(DeploymentText.MORE_PROBLEMS.format(found.size() - PRINTED_MAX));
        }
        return lines;
    }
}
