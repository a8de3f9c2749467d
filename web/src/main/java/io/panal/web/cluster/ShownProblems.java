package io.panal.web.cluster;

import io.panal.client.engine.DaemonAddress;
import io.panal.client.engine.EngineClient;
import io.panal.client.engine.HttpConnection;
import io.panal.client.health.ProblemList;
import io.panal.client.json.JsonObject;
import java.io.IOException;
import java.util.List;
import java.util.Optional;

/// The swarm's problems as the page shows them.
///
/// @param lists false for Docker, for which the page has rules of its own
public record ShownProblems(boolean lists, List<Shown> problems) {
    /// Their causes quote restic or a receiver, and so may contain credentials.
    private static final List<String> NOT_FOR_READERS = List.of("volumes", "backup", "alerts");

    /// @param type the type of the object
    /// @param cause empty, as is the cure, if the visitor may not read it
    /// @param follows the id of the problem that explains this one; empty if there is none
    public record Shown(
            String id,
            String severity,
            String type,
            String object,
            String name,
            String since,
            String cause,
            String cure,
            String follows) {}

    public static ShownProblems read(DaemonAddress manager, boolean isReader) throws IOException {
        try (var engine = new EngineClient(() -> new HttpConnection(manager), "")) {
            Optional<ProblemList> list = ProblemList.read(engine, false);
            return new ShownProblems(
                    list.isPresent(),
                    list.map(ProblemList::problems).orElse(List.of()).stream()
                            .map(problem -> shown(problem, list.orElseThrow(), isReader))
                            .toList());
        }
    }

    private static Shown shown(JsonObject problem, ProblemList list, boolean isReader) {
        boolean isHidden = isReader && NOT_FOR_READERS.contains(problem.text("Kind"));
        return new Shown(
                problem.text("ID"),
                problem.text("Severity"),
                problem.text("Object.Type"),
                problem.text("Object.ID"),
                problem.text("Object.Name"),
                problem.text("Since"),
                isHidden ? "" : problem.text("Cause"),
                isHidden ? "" : problem.text("Cure"),
                list.causeOf(problem).orElse(""));
    }
}
