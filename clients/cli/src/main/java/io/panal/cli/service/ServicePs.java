package io.panal.cli.service;

import io.panal.api.request.Operation;
import io.panal.cli.command.Arguments;
import io.panal.cli.command.CommandUsage;
import io.panal.cli.command.Session;
import io.panal.cli.command.Subcommand;
import io.panal.cli.format.TaskRows;
import io.panal.client.engine.RequestPath;
import io.panal.client.session.CommandFailure;
import io.panal.client.view.ServiceView;
import io.panal.client.view.TaskView;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/// Implements `service ps`, which lists the tasks of one or more services.
final class ServicePs implements Subcommand.Action {
    private static final CommandUsage USAGE = CommandUsage.of(
            "panal service ps",
            "[OPTIONS] SERVICE [SERVICE...]",
            "List the tasks of one or more services",
            """
            -f, --filter filter   Filter output based on conditions provided
            --format string   Pretty-print tasks using a Go template
            --no-resolve   Do not map IDs to Names
            --no-trunc   Do not truncate output
            -q, --quiet   Only display task IDs
            """,
            CommandUsage.Arity.SOME);

    private ServicePs() {}

    static Subcommand command() {
        return new Subcommand.Leaf(USAGE, new ServicePs());
    }

    @Override
    public int run(Arguments arguments, Session session) throws CommandFailure, IOException {
        Map<String, List<String>> filters = arguments.filters();
        List<String> references = arguments.operands();
        List<ServiceView> byId = ServiceView.listOf(
                session.engine().list(RequestPath.of(Operation.SERVICE_LIST).filters(Map.of("id", references))));
        List<ServiceView> byName = ServiceView.listOf(
                session.engine().list(RequestPath.of(Operation.SERVICE_LIST).filters(Map.of("name", references))));
        List<String> ids = new ArrayList<>();
        List<String> missing = new ArrayList<>();
        for (String reference : references) {
            String id = resolveServiceId(reference, byId, byName);
            if (id.isEmpty()) {
                missing.add("no such service: " + reference);
            } else {
                ids.add(id);
            }
        }
        if (!ids.isEmpty()) {
            filters.put("service", ids);
            resolveSelf(filters, session);
            List<TaskView> tasks = TaskView.listOf(
                    session.engine().list(RequestPath.of(Operation.TASK_LIST).filters(filters)));
            TaskRows.print(tasks, arguments, session);
        }
        if (!missing.isEmpty()) {
            throw CommandFailure.because(String.join("\n", missing));
        }
        return 0;
    }

    /// Resolves a full ID, a name or a unique ID prefix to a service ID; returns an empty string if nothing
    /// matches.
    private static String resolveServiceId(String reference, List<ServiceView> byId, List<ServiceView> byName)
            throws CommandFailure {
        for (ServiceView service : byId) {
            if (service.id().equals(reference)) {
                return reference;
            }
        }
        for (ServiceView service : byName) {
            if (service.name().equals(reference)) {
                return service.id();
            }
        }
        String found = "";
        for (ServiceView service : byId) {
            if (service.id().startsWith(reference)) {
                if (!found.isEmpty()) {
                    throw CommandFailure.because("more than one service matches the provided ID prefix " + reference);
                }
                found = service.id();
            }
        }
        return found;
    }

    /// Replaces `self` in the `node` filter with the ID of the daemon's node.
    private static void resolveSelf(Map<String, List<String>> filters, Session session)
            throws CommandFailure, IOException {
        List<String> nodes = filters.getOrDefault("node", List.of());
        if (nodes.contains("self")) {
            List<String> resolved = new ArrayList<>(nodes);
            String id = session.engine().info().swarm().nodeId();
            resolved.replaceAll(node -> node.equals("self") ? id : node);
            filters.put("node", resolved);
        }
    }
}
