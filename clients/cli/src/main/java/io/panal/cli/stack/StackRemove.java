package io.panal.cli.stack;

import io.panal.cli.command.Arguments;
import io.panal.cli.command.CommandUsage;
import io.panal.cli.command.OneByOne;
import io.panal.cli.command.Session;
import io.panal.cli.command.Subcommand;
import io.panal.cli.volume.VolumeRemove;
import io.panal.client.session.CommandFailure;
import io.panal.client.stack.StackRemoval;
import java.io.IOException;
import java.util.List;

/// Implements `stack rm`, which removes one or more stacks.
final class StackRemove implements Subcommand.Action {
    private static final CommandUsage USAGE = new CommandUsage(
            "panal stack rm",
            "[OPTIONS] STACK [STACK...]",
            "Remove one or more stacks",
            List.of("panal stack rm", "panal stack remove", "panal stack down"),
            "--volumes   Also delete the stack's volumes with their files\n",
            CommandUsage.Arity.SOME);

    private StackRemove() {}

    static Subcommand command() {
        return new Subcommand.Leaf(USAGE, new StackRemove());
    }

    @Override
    public int run(Arguments arguments, Session session) throws CommandFailure, IOException {
        List<String> volumes = StackRemoval.remove(arguments.operands(), session, arguments.isOn("volumes"));
        return OneByOne.run(volumes, volume -> {
            session.out().print("Removing volume ");
            VolumeRemove.remove(volume, session);
        });
    }
}
