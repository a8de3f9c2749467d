package io.panal.cli.node;

import io.panal.api.request.Operation;
import io.panal.cli.command.Arguments;
import io.panal.cli.command.CommandUsage;
import io.panal.cli.command.Session;
import io.panal.cli.command.Subcommand;
import io.panal.cli.format.TaskRows;
import io.panal.client.engine.RefusedException;
import io.panal.client.engine.RequestPath;
import io.panal.client.session.CommandFailure;
import io.panal.client.view.TaskView;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/// Implements `node ps`, which lists the tasks of one or more nodes.
final class NodePs implements Subcommand.Action {
    private static final CommandUsage USAGE = CommandUsage.of(
            "panal node ps",
            "[OPTIONS] [NODE...]",
            "List tasks running on one or more nodes, defaults to current node",
            """
            -f, --filter filter   Filter output based on conditions provided
            --format string   Pretty-print tasks using a Go template
            --no-resolve   Do not map IDs to Names
            --no-trunc   Do not truncate output
            -q, --quiet   Only display task IDs
            """,
            CommandUsage.Arity.ANY);

    private NodePs() {}

    static Subcommand command() {
        return new Subcommand.Leaf(USAGE, new NodePs());
    }

    @Override
    public int run(Arguments arguments, Session session) throws CommandFailure, IOException {
        List<String> references = arguments.operands().isEmpty() ? List.of("self") : arguments.operands();
        List<String> ids = new ArrayList<>();
        List<String> errors = new ArrayList<>();
        for (String reference : references) {
            try {
                String resolved = NodeCommands.resolveSelf(session.engine(), reference);
                ids.add(NodeCommands.inspect(session.engine(), resolved).id());
            } catch (RefusedException refused) {
                errors.add(String.valueOf(refused.getMessage()));
            }
        }
        if (errors.isEmpty() || !ids.isEmpty()) {
            Map<String, List<String>> filters = arguments.filters();
            filters.put("node", ids);
            List<TaskView> tasks = TaskView.listOf(
                    session.engine().list(RequestPath.of(Operation.TASK_LIST).filters(filters)));
            // Unlike in `service ps`, docker shortens ids here even if it prints nothing else.
            TaskRows.print(tasks, !arguments.isOn("no-trunc"), arguments, session);
        }
        if (!errors.isEmpty()) {
            throw CommandFailure.because(String.join("\n", errors));
        }
        return 0;
    }
}
