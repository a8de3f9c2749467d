package io.panal.program.lab;

import io.panal.cli.command.Arguments;
import io.panal.cli.command.CommandUsage;
import io.panal.cli.command.Session;
import io.panal.cli.command.Subcommand;
import io.panal.client.session.CommandFailure;
import java.io.IOException;
import java.util.List;

/// Implements `panal lab`, with the subcommands `challenge`, `stop`, `start`, `status` and `rm`.
public final class LabCommand implements Subcommand.Action {
    /// The help text that also declares the flags of `panal lab`.
    private static final String OPTIONS = """
            --cidr string   Network of the machines, given as this host's address in it (default "192.168.66.1/24")
            --cpus string   Number of CPUs for each machine (default: all)
            --memory string   Memory for each machine, in MB or with a unit: 512m, 2g (default: no limit)
            -q, --quiet   Print only errors
            -s, --storage-path string   Directory of the machines [$MACHINE_STORAGE_PATH] (default "/var/lib/panal-machines")
            """;
    private static final String SUMMARY = "Create a swarm on this host: 3 managers, 3 workers, and nginx with 10 tasks";

    private LabCommand() {}

    /// Returns the definition of `panal lab` for the command line.
    public static Subcommand command() {
        return new Subcommand.Leaf(
                CommandUsage.of(
                        "panal lab",
                        "[OPTIONS] [challenge|status|stop|start|rm]",
                        SUMMARY,
                        OPTIONS,
                        new CommandUsage.Arity(0, 3, false)),
                new LabCommand());
    }

    @Override
    public int run(Arguments arguments, Session session) throws CommandFailure, IOException {
        List<String> words = arguments.operands();
        LabSettings site = LabSettings.of(arguments, session);
        return switch (words.isEmpty() ? "" : words.getFirst()) {
            case "" -> new Lab(site).create();
            case "challenge" -> Challenge.run(site);
            case "stop" -> new LabPower(site).stop();
            case "start" -> new LabPower(site).start();
            case "status" -> new Lab(site).printStatus();
            case "rm", "remove", "down" -> new Lab(site).remove();
            case "registry" -> RegistryProcess.serve(words);
            default ->
                throw CommandFailure.because(
                        "panal lab: unknown command '%s'; use challenge, status, stop, start or rm\n\nRun 'panal lab --help' for more information"
                                .formatted(words.getFirst()));
        };
    }
}
