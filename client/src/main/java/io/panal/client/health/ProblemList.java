package io.panal.client.health;

import io.panal.client.engine.EngineClient;
import io.panal.client.engine.RefusedException;
import io.panal.client.engine.RequestPath;
import io.panal.client.json.JsonObject;
import io.panal.core.access.Operation;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/// The answer to `GET /panal/problems`.
///
/// @param isOfSwarm false if the daemon knows only its own node
/// @param node the id of the daemon's node; empty outside a swarm
/// @param entries objects of `core/health/Problem`, the worst first; also notes
public record ProblemList(boolean isOfSwarm, String node, List<JsonObject> entries) {
    private static final int PRINTED_MAX = 5;

    /// @param isFresh whether the daemon checks its host again first
    /// @return empty for Docker
    public static Optional<ProblemList> read(EngineClient engine, boolean isFresh) throws IOException {
        try {
            RequestPath path = RequestPath.of(Operation.SYSTEM_PROBLEMS);
            JsonObject response = engine.get(isFresh ? path.with("fresh", 1) : path);
            return Optional.of(new ProblemList(
                    response.text("Scope").equals("swarm"), response.text("Node.ID"), response.trees("Problems")));
        } catch (RefusedException refused) {
            if (refused.isNotFound()) {
                return Optional.empty();
            }
            throw refused;
        }
    }

    /// The problems, without notes.
    public List<JsonObject> problems() {
        return entries.stream()
                .filter(entry -> !entry.text("Severity").equals("note"))
                .toList();
    }

    /// The id of the entry that explains this one; empty if the list has none.
    public Optional<String> causeOf(JsonObject effect) {
        String object = effect.text("Follows");
        return object.isEmpty()
                ? Optional.empty()
                : entries.stream()
                        .filter(entry -> entry.text("Object.ID").equals(object)
                                && entry.text("Follows").isEmpty())
                        .filter(entry -> !entry.text("Object.Type").equals("route"))
                        .map(entry -> entry.text("ID"))
                        .findFirst();
    }

    /// Two lines for each problem of these services, then of the nodes and of the whole swarm.
    ///
    /// @param services their ids
    /// @param showsTasks whether the caller prints what `panal service why` does
    public static List<String> describeForServices(Set<String> services, EngineClient engine, boolean showsTasks)
            throws IOException {
        List<JsonObject> found = read(engine, false).map(ProblemList::problems).orElse(List.of()).stream()
                .filter(problem -> services.contains(problem.text("Object.ID"))
                        || List.of("node", "swarm").contains(problem.text("Object.Type")))
                .sorted(Comparator.comparing(problem -> !services.contains(problem.text("Object.ID"))))
                .toList();
        List<String> lines = new ArrayList<>();
        for (JsonObject problem : found.subList(0, Math.min(PRINTED_MAX, found.size()))) {
            lines.add("Problem: " + problem.text("Cause"));
            if (!showsTasks || !problem.isTrue("RefersToTasks")) {
                lines.add("       > " + problem.text("Cure"));
            }
        }
        if (found.size() > PRINTED_MAX) {
            lines.add("`panal doctor` lists %d more.".formatted(found.size() - PRINTED_MAX));
        }
        return lines;
    }
}
