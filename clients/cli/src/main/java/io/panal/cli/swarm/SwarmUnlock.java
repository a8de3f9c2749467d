package io.panal.cli.swarm;

import io.panal.api.request.Operation;
import io.panal.cli.command.Arguments;
import io.panal.cli.command.CommandUsage;
import io.panal.cli.command.Session;
import io.panal.cli.command.Subcommand;
import io.panal.client.json.JsonObject;
import io.panal.client.session.CommandFailure;
import io.panal.client.session.StandardStreams;
import io.panal.client.view.InfoView;
import java.io.IOException;

/// Implements `swarm unlock`, which prompts for the unlock key and unlocks an autolocked manager.
final class SwarmUnlock implements Subcommand.Action {
    private static final CommandUsage USAGE =
            CommandUsage.of("panal swarm unlock", "", "Unlock swarm", "", CommandUsage.Arity.NONE);

    private SwarmUnlock() {}

    static Subcommand command() {
        return new Subcommand.Leaf(USAGE, new SwarmUnlock());
    }

    @Override
    public int run(Arguments arguments, Session session) throws CommandFailure, IOException {
        InfoView info = session.engine().info();
        switch (info.swarm().localNodeState()) {
            case "inactive" -> throw CommandFailure.because("Error: This node is not part of a swarm");
            case "locked" -> {}
            default -> {
                // A worker may keep a locked log from its time as a manager.
                if (info.swarm().isManager()) {
                    throw CommandFailure.because("Error: swarm is not locked");
                }
            }
        }
        String key = StandardStreams.readSecret(session.in(), session.err(), "Enter unlock key: ");
        session.engine()
                .post(
                        Operation.SWARM_UNLOCK,
                        JsonObject.empty().put("UnlockKey", key).map());
        return 0;
    }
}
