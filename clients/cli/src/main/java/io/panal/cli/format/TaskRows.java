package io.panal.cli.format;

import io.panal.api.text.ImageNames;
import io.panal.cli.command.Arguments;
import io.panal.cli.command.Session;
import io.panal.cli.table.ListKind;
import io.panal.client.session.CommandFailure;
import io.panal.client.text.Text;
import io.panal.client.view.PortView;
import io.panal.client.view.TaskView;
import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Formats the task table of `service ps`, `node ps` and `stack ps`.
public final class TaskRows {
    /// The length at which a task's error is truncated without `--no-trunc`.
    private static final int ERROR_LENGTH_MAX = 30;
    /// The default table format and column headers of the `ps` commands.
    private static final ListKind LISTING = new ListKind(
            "*task.taskContext",
            "table {{.ID}}\t{{.Name}}\t{{.Image}}\t{{.Node}}\t{{.DesiredState}}\t{{.CurrentState}}\t{{.Error}}\t{{.Ports}}",
            Map.of(
                    "ID", "ID",
                    "Name", "NAME",
                    "Image", "IMAGE",
                    "Node", "NODE",
                    "DesiredState", "DESIRED STATE",
                    "CurrentState", "CURRENT STATE",
                    "Error", "ERROR",
                    "Ports", "PORTS"));

    private TaskRows() {}

    /// Prints tasks according to the options `--format`, `--no-trunc`, `--no-resolve` and `--quiet`.
    public static void print(List<TaskView> tasks, Arguments arguments, Session session)
            throws CommandFailure, IOException {
        print(tasks, !arguments.isOn("no-trunc") && !arguments.isOn("quiet"), arguments, session);
    }

    /// Prints tasks sorted by name, with the newest task of each slot first.
    ///
    /// @param shorten whether to truncate IDs, images and errors
    public static void print(List<TaskView> tasks, boolean shorten, Arguments arguments, Session session)
            throws CommandFailure, IOException {
        boolean quiet = arguments.isOn("quiet");
        var names = new NameLookups(session.engine(), !arguments.isOn("no-resolve"));
        names.prefetch(tasks);
        Map<String, String> taskNames = new HashMap<>();
        for (TaskView task : tasks) {
            taskNames.put(task.id(), name(task, names));
        }
        List<TaskView> sorted = new ArrayList<>(tasks);
        sorted.sort(Comparator.comparing((TaskView task) -> taskNames.getOrDefault(task.id(), ""), Text.NATURAL)
                .thenComparing((TaskView task) -> task.createdAtText(), Comparator.reverseOrder()));
        String format = quiet && !arguments.has("format") ? "{{.ID}}" : arguments.text("format");
        boolean isTable = format.isEmpty() || format.startsWith("table");
        List<Map<String, @Nullable Object>> rows = new ArrayList<>();
        String before = "";
        for (TaskView task : sorted) {
            String name = taskNames.getOrDefault(task.id(), "");
            Map<String, @Nullable Object> row = row(task, names, shorten, session.now());
            row.put("Name", isTable && name.equals(before) ? " \\_ " + name : name);
            before = name;
            rows.add(row);
        }
        session.out().print(LISTING.render(format, rows));
        if (isTable && session.isTerminal()) {
            sorted.stream()
                    .filter(task -> task.isSubstitute())
                    .map(task -> ImageNames.displayName(task.spec().image()))
                    .distinct()
                    .forEach(image -> session.err()
                            .println("%s is made from Debian's packages, and is not the official image"
                                    .formatted(image)));
        }
    }

    /// Returns a task's display name: `service.slot`, or `service.nodeID` for a global service.
    private static String name(TaskView task, NameLookups names) throws IOException {
        String service = names.service(task.serviceId());
        return task.slot() != 0 ? service + "." + task.slot() : service + "." + task.nodeId();
    }

    /// Returns a task's template fields, except for the name.
    ///
    /// @param shorten whether the ID, image and error are truncated
    private static Map<String, @Nullable Object> row(TaskView task, NameLookups names, boolean shorten, Instant now)
            throws IOException {
        Map<String, @Nullable Object> row = new LinkedHashMap<>();
        String image = task.spec().image();
        String error = task.error();
        error = shorten ? Text.truncate(error, ERROR_LENGTH_MAX) : error;
        row.put("ID", shorten ? Text.shortId(task.id()) : task.id());
        row.put("Image", shorten ? ImageNames.displayName(image) : image);
        row.put("Node", names.node(task.nodeId()));
        row.put("DesiredState", Text.capitalize(task.desiredStateWord()));
        row.put(
                "CurrentState",
                Text.capitalize(task.stateWord()) + " "
                        + Text.formatAge(task.sinceText(), now).toLowerCase(Locale.ROOT));
        row.put("Error", error.isEmpty() ? "" : "\"" + error + "\"");
        row.put("Ports", ports(task));
        return row;
    }

    /// Formats a task's host ports for the `PORTS` column.
    private static String ports(TaskView task) {
        var out = new StringBuilder();
        for (PortView port : task.ports()) {
            out.append(out.isEmpty() ? "" : ",")
                    .append(Text.formatPortAddress(port))
                    .append(':')
                    .append(port.publishedPort());
            out.append("->").append(port.targetPort()).append('/').append(port.protocol());
        }
        return out.toString();
    }
}
