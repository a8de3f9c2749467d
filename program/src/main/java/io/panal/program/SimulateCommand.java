package io.panal.program;

import io.panal.cli.command.Arguments;
import io.panal.cli.command.CommandUsage;
import io.panal.cli.command.Session;
import io.panal.cli.command.Subcommand;
import io.panal.client.session.CommandFailure;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Implements `panal simulate`, which simulates whole swarms with injected faults in one process.
final class SimulateCommand implements Subcommand.Action {
    /// The help text that also declares the flags of `panal simulate`.
    private static final String OPTIONS = """
            --roles   Promote and demote nodes under faults, instead of changing services
            --seed int   Simulate only this seed and print everything that happens
            --seeds string   Number of swarms to simulate, or a range of seeds: 500, 1001-2000 (default "100")
            --steps int   Number of events in each swarm before the faults end (default 25)
            """;
    /// Matches `--seeds`: a count such as `500`, or a range such as `1001-2000`.
    private static final Pattern SEEDS = Pattern.compile("(?:([0-9]{1,15})-)?([0-9]{1,15})");
    /// The largest allowed `--steps`, the number of events per simulated swarm.
    private static final int STEPS_MAX = 100_000;

    private SimulateCommand() {}

    /// Returns the definition of `panal simulate` for the command line.
    static Subcommand command() {
        return new Subcommand.Leaf(
                CommandUsage.of(
                        "panal simulate",
                        "[OPTIONS]",
                        "Simulate swarms with faults in virtual time, and check that no acknowledged change is lost",
                        OPTIONS,
                        CommandUsage.Arity.NONE),
                new SimulateCommand());
    }

    @Override
    public int run(Arguments arguments, Session session) throws CommandFailure {
        int steps = (int) parsePositiveFlag(arguments, "steps", "25", STEPS_MAX);
        if (arguments.has("seed")) {
            return new Simulation(session, steps, arguments.isOn("roles"))
                    .printHistory(parsePositiveFlag(arguments, "seed", "", Long.MAX_VALUE));
        }
        String seeds = arguments.text("seeds", "100");
        Matcher range = SEEDS.matcher(seeds);
        if (!range.matches()) {
            throw arguments.invalid("seeds", seeds, "give a number, or the first and the last: 1001-2000");
        }
        long first = range.group(1) == null ? 1 : Long.parseLong(range.group(1));
        long last = Long.parseLong(range.group(2));
        if (first > last) {
            throw arguments.invalid("seeds", seeds, "the range is empty");
        }
        return new Simulation(session, steps, arguments.isOn("roles")).run(first, last);
    }

    private static long parsePositiveFlag(Arguments arguments, String flag, String defaultValue, long max)
            throws CommandFailure {
        String text = arguments.text(flag, defaultValue);
        long number = Long.parseLong(text);
        if (number < 1 || number > max) {
            throw arguments.invalid(flag, text, "it must be from 1 to " + max);
        }
        return number;
    }
}
