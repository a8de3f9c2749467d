package io.panal.program.web;

import io.panal.api.text.Durations;
import io.panal.cli.command.Arguments;
import io.panal.cli.command.CommandLine;
import io.panal.cli.command.CommandUsage;
import io.panal.cli.command.Session;
import io.panal.cli.command.Subcommand;
import io.panal.client.session.CommandFailure;
import io.panal.machines.model.MachineLimits;
import io.panal.web.play.Playground;
import io.panal.web.play.SessionLimits;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;

/// Implements `panal play`: serves the playground's web page, or runs a subcommand.
public final class PlayProgram {
    private static final List<String> SUBCOMMANDS = List.of("create", "ls", "exec", "cp", "rm");

    private PlayProgram() {}

    /// Runs the subcommand in the operands, or the playground's server if there are no operands, and returns the
    /// exit code.
    public static int run(Arguments arguments, Session session) throws CommandFailure, IOException {
        Playground playground = playground(arguments, session);
        if (arguments.operands().isEmpty()) {
            return new ServePlayground(playground, arguments, session).run();
        }
        var sections = new CommandLine.Sections(List.of("Commands"), List.of(SUBCOMMANDS));
        return new CommandLine(arguments.usage(), sections, word -> find(word, playground))
                .run(arguments.operands(), session);
    }

    /// Returns the `panal play` subcommand with this name, if any.
    private static Optional<Subcommand> find(String word, Playground playground) {
        return switch (word) {
            case "create" -> Optional.of(CreateSession.command(playground));
            case "ls" -> Optional.of(ListSessions.command(playground));
            case "exec" -> Optional.of(ExecuteInSession.command(playground));
            case "cp" -> Optional.of(CopyFile.command(playground));
            case "rm" -> Optional.of(RemoveSession.command(playground));
            default -> Optional.empty();
        };
    }

    /// Opens the playground with the directory and the session limits from the command line.
    private static Playground playground(Arguments arguments, Session session) throws CommandFailure, IOException {
        String home = session.variable("PANAL_HOME");
        if (home.isEmpty()) {
            throw CommandFailure.because("PANAL_HOME is not set: start this program with its launcher, panal");
        }
        var share = MachineLimits.parse(arguments.text("cpus", ""), arguments.text("memory", ""), "")
                .validateCpus(Runtime.getRuntime().availableProcessors());
        var allowance = new SessionLimits(
                parseCount(arguments, "machines", "5"),
                lifetime(arguments),
                MachineLimits.parse("", "", arguments.text("disk-size", "8g")),
                share,
                parseCount(arguments, "sessions", "2"));
        Path directory = Path.of(arguments.text("directory", Playground.DIRECTORY.toString()));
        return new Playground(directory, Path.of(home), allowance, InstantSource.system());
    }

    /// Parses a flag as a number from 1 to 99.
    private static int parseCount(Arguments arguments, String option, String defaultValue) throws CommandFailure {
        String text = arguments.text(option, defaultValue);
        if (!text.matches("[1-9]\\d?")) {
            throw arguments.invalid(option, text, "a number from 1 to 99");
        }
        return Integer.parseInt(text);
    }

    /// Parses `--duration`, the time after which a playground session ends.
    private static Duration lifetime(Arguments arguments) throws CommandFailure {
        String text = arguments.text("duration", "4h");
        Duration lifetime = Durations.parse(text).orElseThrow();
        if (lifetime.compareTo(Duration.ofMinutes(1)) < 0) {
            throw arguments.invalid("duration", text, "at least 1m");
        }
        return lifetime;
    }

    /// Returns the usage definition of a `panal play` subcommand.
    static CommandUsage usage(String name, String operands, String summary, String options, CommandUsage.Arity arity) {
        return CommandUsage.of("panal play " + name, operands, summary, options, arity);
    }
}
