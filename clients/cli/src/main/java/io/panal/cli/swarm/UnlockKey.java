package io.panal.cli.swarm;

import io.panal.cli.command.Arguments;
import io.panal.cli.command.CommandUsage;
import io.panal.cli.command.Session;
import io.panal.cli.command.Subcommand;
import io.panal.client.session.CommandFailure;
import io.panal.client.view.SwarmView;
import java.io.IOException;

/// Implements `swarm unlock-key`, which prints or rotates the autolock key.
final class UnlockKey implements Subcommand.Action {
    private static final CommandUsage USAGE = CommandUsage.of(
            "panal swarm unlock-key", "[OPTIONS]", "Manage the unlock key", """
            -q, --quiet   Only display token
            --rotate   Rotate unlock key
            """, CommandUsage.Arity.NONE);

    private UnlockKey() {}

    static Subcommand command() {
        return new Subcommand.Leaf(USAGE, new UnlockKey());
    }

    @Override
    public int run(Arguments arguments, Session session) throws CommandFailure, IOException {
        boolean quiet = arguments.isOn("quiet");
        if (arguments.isOn("rotate")) {
            SwarmView swarm = session.engine().swarm();
            if (!swarm.spec().isAutolocked()) {
                throw CommandFailure.because("cannot rotate because autolock is not turned on");
            }
            SwarmOptions.send(session.engine(), swarm, SwarmOptions.Rotation.UNLOCK_KEY);
            if (!quiet) {
                session.out().println("Successfully rotated manager unlock key.");
            }
        }
        String key = fetch(session);
        if (key.isEmpty()) {
            throw CommandFailure.because("no unlock key is set");
        }
        if (quiet) {
            session.out().println(key);
        } else {
            print(session, key);
        }
        return 0;
    }

    /// Fetches the swarm's autolock key from the daemon; an empty string if none is set.
    private static String fetch(Session session) throws CommandFailure, IOException {
        try {
            return session.engine().unlockKey();
        } catch (IOException refused) {
            throw CommandFailure.because("could not fetch unlock key: " + refused.getMessage());
        }
    }

    /// Prints the unlock key with instructions; prints nothing for an empty key.
    static void print(Session session, String key) {
        if (!key.isEmpty()) {
            session.out().print("""
                    To unlock a swarm manager after it restarts, run the `panal swarm unlock`
                    command and provide the following key:

                        %s

                    Remember to store this key in a password manager, since without it you
                    will not be able to restart the manager.
                    """.formatted(key));
        }
    }
}
