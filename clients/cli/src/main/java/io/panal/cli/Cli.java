package io.panal.cli;

import io.panal.api.codec.Release;
import io.panal.api.template.TemplateFailure;
import io.panal.cli.command.Arguments;
import io.panal.cli.command.CommandLine;
import io.panal.cli.command.CommandUsage;
import io.panal.cli.command.CommandUsage.Arity;
import io.panal.cli.command.FailFastOutput;
import io.panal.cli.command.Session;
import io.panal.cli.command.Session.Dependencies;
import io.panal.cli.command.Session.Streams;
import io.panal.cli.command.Subcommand;
import io.panal.cli.system.ShellCompletion;
import io.panal.client.session.CommandFailure;
import io.panal.client.session.StandardStreams;
import java.io.BufferedOutputStream;
import java.io.FileDescriptor;
import java.io.FileInputStream;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/// The entry point of the command line: parses the arguments, runs the command, and returns the exit code.
public final class Cli {
    /// The exit code that a shell reports for a program ended by SIGPIPE, such as the docker client.
    private static final int SIGPIPE_EXIT_CODE = 128 + 13;

    /// The definitions and help of the global options, such as `--host`.
    private static final String OPTIONS = """
                --config string      Location of client config files (default "~/.docker")
            -c, --context string     Name of the context to use (overrides DOCKER_HOST, DOCKER_CONTEXT and "panal context use")
            -D, --debug              Show where an internal error came from
            -H, --host list          Daemon socket to connect to
                --tls                Use TLS; implied by --tlsverify
                --tlscacert string   Trust certs signed only by this CA (default "~/.docker/ca.pem")
                --tlscert string     Path to TLS certificate file (default "~/.docker/cert.pem")
                --tlskey string      Path to TLS key file (default "~/.docker/key.pem")
                --tlsverify          Use TLS and verify the remote
            -v, --version            Print version information and quit
            """;

    /// The usage line, summary and global options of `panal` itself.
    private static final CommandUsage ROOT = CommandUsage.of(
            "panal",
            "[OPTIONS] COMMAND [ARG...]",
            "Docker Swarm's commands for many machines, with a daemon, local machines and a lab",
            OPTIONS.replace("    --", "--"),
            new Arity(0, Integer.MAX_VALUE, true));

    /// Dispatches the arguments to the selected subcommand.
    private final CommandLine commandLine;
    /// The CLI's access to the network and to time, which the simulator replaces.
    private final Dependencies surroundings;

    /// Creates a command line that connects to a real daemon.
    ///
    /// @param extraCommands the commands of other modules, in the order of the help
    public Cli(List<Subcommand> extraCommands) {
        this(extraCommands, Dependencies.REAL);
    }

    /// Creates a command line with replaceable external dependencies.
    ///
    /// @param extraCommands the commands of other modules, in the order of the help
    /// @param surroundings the real dependencies, or the replacements for a simulated cluster
    public Cli(List<Subcommand> extraCommands, Dependencies surroundings) {
        this.surroundings = surroundings;
        Commands commands = new Commands(extraCommands);
        List<String> more = new ArrayList<>();
        for (Subcommand command : extraCommands) {
            more.add(command.name());
        }
        CommandLine.Sections sections = more.isEmpty()
                ? new CommandLine.Sections(Commands.TITLES, Commands.NAMES)
                : new CommandLine.Sections(
                        List.of("Panal Commands", Commands.TITLES.getFirst(), Commands.TITLES.getLast()),
                        List.of(more, Commands.NAMES.getFirst(), Commands.NAMES.getLast()));
        this.commandLine = new CommandLine(ROOT, sections, commands);
        commands.completeWith(commandLine);
    }

    /// Runs one command line with the process's own streams and environment.
    ///
    /// @return the exit code
    public int run(String... words) {
        var out = new PrintStream(
                new BufferedOutputStream(new FailFastOutput(new FileOutputStream(FileDescriptor.out)), 8192),
                false,
                StandardCharsets.UTF_8);
        var err = new PrintStream(new FileOutputStream(FileDescriptor.err), true, StandardCharsets.UTF_8);
        try {
            return run(
                    List.of(words),
                    System.getenv(),
                    new Streams(new FileInputStream(FileDescriptor.in), out, err, StandardStreams.isTerminal(1)));
        } catch (FailFastOutput.Closed _) {
            return SIGPIPE_EXIT_CODE;
        }
    }

    /// Runs one command line with these streams and environment variables, printing any failure to stderr.
    ///
    /// @return the exit code
    public int run(List<String> words, Map<String, String> environment, Streams streams) {
        try {
            return execute(words, environment, streams);
        } catch (CommandFailure failure) {
            return reportFailure(streams, failure.text(), failure.exitCode());
        } catch (TemplateFailure failure) {
            return reportFailure(streams, "template parsing error: " + failure.getMessage(), 1);
        } finally {
            streams.out().flush();
            streams.err().flush();
        }
    }

    /// Flushes stdout, prints a non-empty error message to stderr, and returns `exitCode`.
    private static int reportFailure(Streams streams, String text, int exitCode) {
        streams.out().flush();
        if (!text.isEmpty()) {
            streams.err().println(text);
        }
        return exitCode;
    }

    /// Parses the global options, runs the command, and returns the exit code. Redacts secrets in the command's
    /// errors.
    private int execute(List<String> words, Map<String, String> environment, Streams streams) throws CommandFailure {
        if (isHelp(words)) {
            streams.out().print(commandLine.rootHelp());
            return 0;
        }
        boolean isCompletion = !words.isEmpty() && words.getFirst().equals(ShellCompletion.COMMAND);
        Arguments globals = commandLine.parseGlobals(
                isCompletion ? ShellCompletion.hoistGlobalOptions(ROOT, words.subList(1, words.size())) : words);
        if (globals.isOn("version")) {
            streams.out().println("Panal version " + Release.CURRENT);
            return 0;
        }
        var session = new Session(environment, streams, globals, surroundings);
        try (session) {
            return commandLine.run(globals.operands(), session);
        } catch (CommandFailure failure) {
            return reportFailure(streams, session.hidden().mask(failure.text()), failure.exitCode());
        } catch (IOException failure) {
            return reportFailure(streams, session.hidden().mask(String.valueOf(failure.getMessage())), 1);
        }
    }

    private static boolean isHelp(List<String> words) {
        Optional<String> first = words.isEmpty() ? Optional.empty() : Optional.of(words.getFirst());
        return first.filter(word -> word.equals("--help") || word.equals("-h")).isPresent();
    }
}
