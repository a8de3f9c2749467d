package io.panal.cli.stack;

import io.panal.cli.command.Arguments;
import io.panal.cli.command.CommandUsage;
import io.panal.cli.command.Session;
import io.panal.cli.command.Subcommand;
import io.panal.cli.project.StackNames;
import io.panal.client.session.CommandFailure;
import io.panal.client.stack.ExportedStack;
import java.io.IOException;

/// Implements `stack export`, which prints a compose file that reproduces a running stack.
final class StackExport implements Subcommand.Action {
    private static final CommandUsage USAGE = CommandUsage.of(
            "panal stack export",
            "[OPTIONS] [STACK]",
            "Print a compose file for a stack as it runs, on Panal or on Docker",
            StackNames.OPTION + """
            --force   Print the file even if it differs from what runs; the exit status is still 1
            --service list   Add this service, which is in no stack, to the file
            """,
            CommandUsage.Arity.OPTIONAL);

    private StackExport() {}

    static Subcommand command() {
        return new Subcommand.Leaf(USAGE, new StackExport());
    }

    @Override
    public int run(Arguments arguments, Session session) throws CommandFailure, IOException {
        String stack = StackNames.resolve(arguments, session);
        ExportedStack exported = ExportedStack.read(session, stack, arguments.all("service"));
        if (exported.isExact() || arguments.isOn("force")) {
            exported.notes().forEach(note -> session.err().println("Warning: " + note));
            session.out().print(exported.text());
        }
        if (!exported.isExact()) {
            throw CommandFailure.because("the file would not deploy stack %s as it runs:\n%s\n%s"
                    .formatted(
                            stack,
                            String.join("\n", exported.differences()),
                            arguments.isOn("force")
                                    ? "Edit the file, and check it with `panal stack diff`."
                                    : "Change the services, or print the file with --force and edit it."));
        }
        return 0;
    }
}
