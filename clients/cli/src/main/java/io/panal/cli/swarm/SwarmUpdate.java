package io.panal.cli.swarm;

import io.panal.api.model.Label;
import io.panal.cli.command.Arguments;
import io.panal.cli.command.CommandUsage;
import io.panal.cli.command.Flag;
import io.panal.cli.command.Help;
import io.panal.cli.command.Session;
import io.panal.cli.command.Subcommand;
import io.panal.client.session.CommandFailure;
import io.panal.client.session.StandardStreams;
import io.panal.client.view.SwarmView;
import java.io.IOException;

/// Implements `swarm update`, which changes the swarm's settings, or prints the help if no option is set.
final class SwarmUpdate implements Subcommand.Action {
    private static final CommandUsage USAGE = CommandUsage.of(
            "panal swarm update",
            "[OPTIONS]",
            "Update the swarm",
            """
                --allow list   Rights that services may have
                --autolock   Change manager autolocking setting (true|false)
                """ + SwarmOptions.OPTIONS + """
                --copy-nodes list   Nodes that may get standbys
                --log-keep string   Age of removed tasks' logs (7d)
                --log-keep-size string   Their size on each node (1g)
                """ + SwarmOptions.RAFT_OPTIONS + SwarmOptions.TRUSTED_NETWORK,
            CommandUsage.Arity.NONE);

    private SwarmUpdate() {}

    static Subcommand command() {
        return new Subcommand.Leaf(USAGE, new SwarmUpdate());
    }

    @Override
    public int run(Arguments arguments, Session session) throws CommandFailure, IOException {
        boolean hasOption = false;
        for (Flag flag : USAGE.flags()) {
            hasOption |= arguments.has(flag.name());
        }
        if (!hasOption) {
            session.out().print(Help.of(USAGE, StandardStreams.width() - 1));
            return 0;
        }
        SwarmView swarm = session.engine().swarm();
        boolean wasLocked = swarm.spec().isAutolocked();
        SwarmOptions.apply(arguments, swarm.spec());
        if (arguments.has("allow")) {
            swarm.spec().make("Labels").put(Label.ALLOW.key(), String.join(",", arguments.all("allow")));
        }
        if (arguments.has("copy-nodes")) {
            swarm.spec()
                    .make("Labels")
                    .put(Label.VOLUME_COPY_NODES.key(), String.join(",", arguments.all("copy-nodes")));
        }
        if (arguments.has("log-keep")) {
            swarm.spec().make("Labels").put(Label.LOG_KEEP.key(), arguments.text("log-keep"));
        }
        if (arguments.has("log-keep-size")) {
            swarm.spec().make("Labels").put(Label.LOG_KEEP_SIZE.key(), arguments.text("log-keep-size"));
        }
        SwarmOptions.send(session.engine(), swarm, SwarmOptions.Rotation.NOTHING);
        session.out().println("Swarm updated.");
        if (!wasLocked && swarm.spec().isAutolocked()) {
            UnlockKey.print(session, session.engine().unlockKey());
        }
        return 0;
    }
}
