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
public record ProblemsResponse(boolean lists, List<Entry> problems) {
    /// Their causes quote restic or a receiver, and so may contain credentials.
    private static final List<String> SENSITIVE_KINDS = List.of("volumes", "backup", "alerts");

    /// @param type the type of the object
    /// @param cause empty, as is the cure, if the visitor may not read it
    /// @param follows the id of the problem that explains this one; empty if there is none
    public record Entry(
            String id,
            String severity,
            String type,
            String object,
            String name,
            String since,
            String cause,
            String cure,
            String follows) {}

    public static ProblemsResponse read(DaemonAddress manager, boolean isReader) throws IOException {
        try (var engine = new EngineClient(() -> new HttpConnection(manager), "")) {
            Optional<ProblemList> list = ProblemList.read(engine, false);
            return new ProblemsResponse(
                    list.isPresent(),
                    list.map(ProblemList::problems).orElse(List.of()).stream()
                            .map(problem -> toEntry(problem, list.orElseThrow(), isReader))
                            .toList());
        }
    }

    private static Entry toEntry(JsonObject problem, ProblemList list, boolean isReader) {
        boolean isHidden = isReader && SENSITIVE_KINDS.contains(problem.text("Kind"));
        return new Entry(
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
