package io.panal.cli.swarm;

import io.panal.api.request.Operation;
import io.panal.cli.command.Arguments;
import io.panal.cli.command.CommandUsage;
import io.panal.cli.command.Session;
import io.panal.cli.command.Subcommand;
import io.panal.client.json.JsonObject;
import io.panal.client.session.CommandFailure;
import java.io.IOException;
import java.util.List;

/// Implements `swarm backup`, which backs up the swarm's state and built images with restic, and optionally sets a
/// schedule.
final class SwarmBackup implements Subcommand.Action {
    private static final CommandUsage USAGE = CommandUsage.of(
            "panal swarm backup",
            "[OPTIONS]",
            "Back up the swarm's state and its built images with restic",
            """
            --keep string   Snapshots to keep, such as "last=3,daily=7" (default all)
            --schedule string   Repeat it at these times, such as "0 3 * * *"; "" ends that
            --timezone string   Time zone of the schedule (default UTC)
            --to string   Secret with the repository's settings (default that of the schedule)
            """,
            CommandUsage.Arity.NONE);

    private SwarmBackup() {}

    static Subcommand command() {
        return new Subcommand.Leaf(USAGE, new SwarmBackup());
    }

    @Override
    public int run(Arguments arguments, Session session) throws CommandFailure, IOException {
        JsonObject request = JsonObject.empty();
        for (String flag : List.of("to", "schedule", "timezone", "keep")) {
            if (arguments.has(flag)) {
                request.put(flag, arguments.text(flag));
            }
        }
        JsonObject saved = session.engine().post(Operation.SWARM_BACKUP, request.map());
        session.out().println("The swarm's state is saved as snapshot %.8s.".formatted(saved.text("Snapshot")));
        if (!saved.text("Notice").isEmpty()) {
            session.err().println("Warning: " + saved.text("Notice"));
        }
        if (saved.isTrue("HasWeakPassword")) {
            session.err()
                    .println(
                            "Warning: a node could guess RESTIC_PASSWORD from the one that it gets. Take 20 random characters or more, as from `openssl rand -hex 16`.");
        }
        if (arguments.has("to")) {
            session.err().print("""
                    Keep a copy of the secret's file outside the swarm: a restore needs it. Whoever has it can read all
                    secrets and keys of the swarm, even with autolock.
                    """);
        }
        return 0;
    }
}
