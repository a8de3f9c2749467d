package io.panal.cli.stack;

import io.panal.api.request.Operation;
import io.panal.cli.command.Arguments;
import io.panal.cli.command.CommandUsage;
import io.panal.cli.command.Session;
import io.panal.cli.command.Subcommand;
import io.panal.cli.format.TaskRows;
import io.panal.cli.project.StackNames;
import io.panal.client.session.CommandFailure;
import io.panal.client.stack.StackPaths;
import io.panal.client.view.TaskView;
import java.io.IOException;
import java.util.List;

/// Implements `stack ps`, which lists the tasks of a stack.
final class StackPs implements Subcommand.Action {
    private static final CommandUsage USAGE = CommandUsage.of(
            "panal stack ps",
            "[OPTIONS] [STACK]",
            "List the tasks in the stack",
            StackNames.OPTION + "-f, --filter filter   Filter output based on conditions provided\n"
                    + CommandUsage.TABLE_FORMAT + """
                    --no-resolve   Do not map IDs to Names
                    --no-trunc   Do not truncate output
                    -q, --quiet   Only display task IDs
                    """,
            CommandUsage.Arity.OPTIONAL);

    private StackPs() {}

    static Subcommand command() {
        return new Subcommand.Leaf(USAGE, new StackPs());
    }

    @Override
    public int run(Arguments arguments, Session session) throws CommandFailure, IOException {
        String stack = StackNames.resolve(arguments, session);
        List<TaskView> tasks = TaskView.listOf(
                session.engine().list(StackPaths.listInStack(Operation.TASK_LIST, stack, arguments.filters())));
        if (tasks.isEmpty()) {
            throw CommandFailure.because("nothing found in stack: " + stack);
        }
        TaskRows.print(tasks, arguments, session);
        return 0;
    }
}
