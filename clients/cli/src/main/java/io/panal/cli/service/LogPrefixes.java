package io.panal.cli.service;

import io.panal.api.request.Operation;
import io.panal.cli.command.Arguments;
import io.panal.cli.command.Session;
import io.panal.cli.format.LabelColumn;
import io.panal.cli.format.NameLookups;
import io.panal.client.engine.RefusedException;
import io.panal.client.progress.FrameReader;
import io.panal.client.session.CommandFailure;
import io.panal.client.text.Text;
import io.panal.client.view.TaskView;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/// Prefixes each log line with the originating task and node, such as `web.1.lru3iqjhxemd@node`.
public final class LogPrefixes {
    private final Session session;
    /// The log command's options, such as `--timestamps` and `--no-trunc`.
    private final Arguments arguments;
    /// The number of digits of the largest replica number, for aligning the prefixes.
    private final int slotDigits;
    /// Resolves node and service IDs to names.
    private final NameLookups names;
    /// Caches the prefixes by a line's details, which all lines of a task have in common.
    private final Map<String, String> prefixes = new HashMap<>();

    private final Map<String, Long> slots = new HashMap<>();
    private final boolean hasTimestamps;
    /// The name to print for a service that no longer exists; empty to look up names from the daemon.
    private String removedService = "";

    /// Creates a formatter that follows the command's log options.
    ///
    /// @param slotDigits the number of digits of the largest slot, for padding
    public LogPrefixes(Session session, Arguments arguments, int slotDigits) throws CommandFailure {
        this.session = session;
        this.arguments = arguments;
        this.slotDigits = slotDigits;
        this.hasTimestamps = arguments.isOn("timestamps");
        this.names = new NameLookups(session.engine(), !arguments.isOn("no-resolve"));
    }

    /// Prepares the prefixes of many tasks in few requests.
    public void prefetch(List<TaskView> tasks) throws IOException {
        names.prefetch(tasks);
        tasks.forEach(task -> slots.put(task.id(), task.slot()));
    }

    /// Sets the service name to print, for a removed service whose name cannot be looked up.
    void useServiceName(String name) {
        removedService = name;
    }

    /// Replaces the node, service and task IDs in a log line's details with a readable prefix.
    ///
    /// @throws CommandFailure if the line lacks these details
    public String format(String line) throws CommandFailure, IOException {
        int start = hasTimestamps ? line.indexOf(' ') + 1 : 0;
        int end = line.indexOf(' ', start);
        if (end < 0) {
            throw CommandFailure.because("invalid context in log message: " + line.strip());
        }
        String details = line.substring(start, end);
        String prefix = prefixes.get(details);
        if (prefix == null) {
            prefix = formatPrefix(details, line);
            prefixes.put(details, prefix);
        }
        return line.substring(0, start).concat(prefix).concat(line.substring(end + 1));
    }

    private String formatPrefix(String encodedDetails, String line) throws CommandFailure, IOException {
        var details = FrameReader.parseDetails(encodedDetails);
        String node = details.remove("com.docker.swarm.node.id");
        String service = details.remove("com.docker.swarm.service.id");
        String task = details.remove("com.docker.swarm.task.id");
        if (node == null || service == null || task == null) {
            throw CommandFailure.because("missing node id in details: " + line.strip());
        }
        String extra = arguments.isOn("details") ? LabelColumn.format(details) + " " : "";
        return origin(node, service, task) + "    | " + extra;
    }

    /// Returns the log prefix `service.slot.task@node` for these IDs.
    private String origin(String node, String service, String task) throws CommandFailure, IOException {
        String nodeName = names.node(node);
        String serviceName = removedService.isEmpty() ? names.service(service) : removedService;
        String slot = slots.containsKey(task) ? String.valueOf(slots.get(task)) : fetchSlot(task);
        String shownTask = arguments.isOn("no-trunc") ? task : Text.shortId(task);
        String id = arguments.isOn("no-task-ids") ? "" : "." + shownTask;
        int padding = Math.max(0, slotDigits - slot.length());
        return serviceName + "." + slot + id + "@" + nodeName + " ".repeat(padding);
    }

    /// Fetches a task's slot number, or `?` if the task is unknown. A crash-looping task may have left the task
    /// history since the line was logged.
    private String fetchSlot(String task) throws CommandFailure, IOException {
        try {
            return Long.toString(new TaskView(session.engine().get(Operation.TASK_INSPECT, task)).slot());
        } catch (RefusedException refused) {
            if (refused.status() != 404) {
                throw refused;
            }
            return "?";
        }
    }
}
