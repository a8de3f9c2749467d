package io.panal.cli.stack;

import io.panal.api.request.Operation;
import io.panal.cli.command.Arguments;
import io.panal.cli.command.CommandUsage;
import io.panal.cli.command.Session;
import io.panal.cli.command.Subcommand;
import io.panal.cli.format.ServiceRows;
import io.panal.cli.project.StackNames;
import io.panal.client.session.CommandFailure;
import io.panal.client.stack.StackPaths;
import io.panal.client.view.ServiceView;
import java.io.IOException;
import java.util.List;

/// Implements `stack services`, which lists the services of a stack.
final class StackServices implements Subcommand.Action {
    private static final CommandUsage USAGE = CommandUsage.of(
            "panal stack services",
            "[OPTIONS] [STACK]",
            "List the services in the stack",
            StackNames.OPTION + "-f, --filter filter   Filter output based on conditions provided\n"
                    + CommandUsage.TABLE_FORMAT
                    + "-q, --quiet   Only display IDs\n",
            CommandUsage.Arity.OPTIONAL);

    private StackServices() {}

    static Subcommand command() {
        return new Subcommand.Leaf(USAGE, new StackServices());
    }

    @Override
    public int run(Arguments arguments, Session session) throws CommandFailure, IOException {
        String stack = StackNames.resolve(arguments, session);
        List<ServiceView> services = ServiceView.listOf(session.engine()
                .list(StackPaths.listInStack(Operation.SERVICE_LIST, stack, arguments.filters())
                        .with("status", true)));
        if (services.isEmpty()) {
            session.err().println("Nothing found in stack: " + stack);
            return 0;
        }
        String format = arguments.isOn("quiet") ? "{{.ID}}" : arguments.text("format");
        session.out().print(ServiceRows.render(format, services));
        return 0;
    }
}
