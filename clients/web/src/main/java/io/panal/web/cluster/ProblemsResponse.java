package io.panal.web.cluster;

import io.panal.client.engine.DaemonAddress;
import io.panal.client.engine.EngineClient;
import io.panal.client.engine.HttpConnection;
import io.panal.client.health.ProblemList;
import io.panal.client.json.JsonObject;
import io.panal.client.view.ProblemView;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/// The swarm's health problems, as sent to the dashboard page.
///
/// @param lists whether the daemon provides a problem list; false for Docker, for which the page applies its own
///     rules
/// @param conditions the leader's condition of each stack, service, volume and route, as the API has it
public record ProblemsResponse(boolean lists, List<Entry> problems, List<Object> conditions) {
    /// The problem kinds whose details are hidden from read-only users. The causes quote restic or an alert
    /// receiver, and may contain credentials.
    private static final List<String> SENSITIVE_KINDS = List.of("volumes", "backup", "alerts");

    /// One health problem of the swarm, as sent to the dashboard page.
    ///
    /// @param type the type of the affected object
    /// @param object the id of the affected object
    /// @param cause the problem's cause; empty, like the remedy in `cure`, if hidden from this user
    /// @param follows the id of the problem that causes this problem; empty if there is none
    /// @param refersToTasks whether the remedy only points to the tasks' errors and output
    /// @param actions the steps of the remedy that the page can offer as buttons
    /// @param explanation the cause and the remedy as kinds with values; empty if they are hidden
    public record Entry(
            String id,
            String severity,
            String type,
            String object,
            String name,
            String since,
            String cause,
            String cure,
            String follows,
            boolean refersToTasks,
            List<String> actions,
            Map<String, Object> explanation) {}

    /// Fetches the swarm's problems from a manager.
    ///
    /// @param isReader whether the user is read-only, which hides details that may contain credentials
    public static ProblemsResponse read(DaemonAddress manager, boolean isReader) throws IOException {
        try (var engine = new EngineClient(() -> new HttpConnection(manager), "")) {
            Optional<ProblemList> list = ProblemList.readWithConditions(engine);
            return new ProblemsResponse(
                    list.isPresent(),
                    list.map(ProblemList::problems).orElse(List.of()).stream()
                            .map(problem -> toEntry(problem, list.orElseThrow(), isReader))
                            .toList(),
                    list.map(ProblemList::conditions).orElse(List.of()).stream()
                            .<Object>map(JsonObject::map)
                            .toList());
        }
    }

    /// Converts a health problem to the dashboard's format. Hides a sensitive cause and remedy from a read-only
    /// user.
    private static Entry toEntry(ProblemView problem, ProblemList list, boolean isReader) {
        boolean isHidden = isReader && SENSITIVE_KINDS.contains(problem.kind());
        return new Entry(
                problem.id(),
                problem.severity(),
                problem.objectType(),
                problem.objectId(),
                problem.objectName(),
                problem.since(),
                isHidden ? "" : problem.cause(),
                isHidden ? "" : problem.remedy(),
                list.causeOf(problem).orElse(""),
                problem.refersToTasks(),
                problem.actions(),
                isHidden ? Map.of() : ReasonJson.explain(problem, problem.cause(), problem.remedy()));
    }
}
