package io.panal.cli.machine;

import io.panal.cli.command.Arguments;
import io.panal.cli.command.CommandUsage.Arity;
import io.panal.cli.command.Session;
import io.panal.cli.command.Subcommand;
import io.panal.client.session.CommandFailure;
import io.panal.machines.Machines;
import io.panal.machines.model.MachineName;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/// Implements `machine scp`, which copies files between the host and a machine, or between machines, through a tar
/// pipe.
final class CopyCommand implements Subcommand.Action {
    /// The option definitions and help of `machine scp`.
    private static final String OPTIONS = """
            -d, --delta       Reduce amount of data sent over network by sending only the differences (accepted, not used)
            -q, --quiet       Disables the progress meter (there is none)
            -r, --recursive   Copy files recursively
            """;
    /// The shell script that writes a path to stdout as a tar archive, under the path's base name.
    private static final String PACK_SCRIPT = "cd \"$(dirname \"$1\")\" && exec tar -cf - \"$(basename \"$1\")\"";
    /// The shell script that extracts a tar archive from stdin into an existing directory, or else under a new
    /// name.
    private static final String UNPACK_SCRIPT = """
            set -e
            if [ -d "$1" ]; then cd "$1" && exec tar -xf - --no-same-owner; fi
            mkdir -p "$(dirname "$1")"
            temporary=$(mktemp -d "$(dirname "$1")/.panal-scp.XXXXXX")
            trap 'rm -rf "$temporary"' EXIT
            tar -C "$temporary" -xf - --no-same-owner
            mv -fT "$temporary/$2" "$1"
            """;

    private CopyCommand() {}

    /// Returns the command `machine scp`, which copies files from and to machines.
    static Subcommand command() {
        return new Subcommand.Leaf(
                Storages.usage(
                        "scp",
                        "[OPTIONS] [MACHINE:]PATH [MACHINE:]PATH",
                        "Copy files between machines",
                        OPTIONS,
                        Arity.ANY),
                new CopyCommand());
    }

    /// The source or destination of a copy.
    ///
    /// @param machine the machine with the path; empty for the host
    private record Location(Optional<MachineName> machine, String path) {}

    @Override
    public int run(Arguments arguments, Session session) throws CommandFailure, IOException {
        if (arguments.operands().size() != 2) {
            throw CommandFailure.because("Error: Improper number of arguments");
        }
        var machines = Storages.open(arguments, session);
        var source = parseLocation(arguments.operand(0), machines);
        var target = parseLocation(arguments.operand(1), machines);
        validateSource(arguments, machines, source);
        var lastName = Path.of(source.path()).normalize().getFileName();
        if (lastName == null) {
            throw CommandFailure.because("scp: %s: not a file or directory with a name".formatted(source.path()));
        }
        var pack = command(machines, source, List.of("/bin/sh", "-c", PACK_SCRIPT, "scp", source.path()));
        var unpack = command(
                machines, target, List.of("/bin/sh", "-c", UNPACK_SCRIPT, "scp", target.path(), lastName.toString()));
        session.out().flush();
        var steps = ProcessBuilder.startPipeline(List.of(
                new ProcessBuilder(pack).redirectError(ProcessBuilder.Redirect.INHERIT),
                new ProcessBuilder(unpack)
                        .redirectOutput(ProcessBuilder.Redirect.INHERIT)
                        .redirectError(ProcessBuilder.Redirect.INHERIT)));
        try {
            var packed = steps.getFirst().waitFor();
            var unpacked = steps.getLast().waitFor();
            return packed == 0 ? unpacked : packed;
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
            throw CommandFailure.withExitCode(130, "interrupted");
        }
    }

    /// Rejects a missing source, or a directory without `-r`, with scp's messages.
    private static void validateSource(Arguments arguments, Machines machines, Location source)
            throws CommandFailure, IOException {
        if (!testPath("-e", machines, source)) {
            throw CommandFailure.because("scp: %s: No such file or directory".formatted(source.path()));
        }
        if (!arguments.isOn("recursive") && testPath("-d", machines, source)) {
            throw CommandFailure.because(
                    "scp: %s: not a regular file (use -r for a directory)".formatted(source.path()));
        }
    }

    /// Evaluates `test -e` or `test -d` for a path on the host or in a machine.
    private static boolean testPath(String test, Machines machines, Location end) throws IOException {
        if (end.machine().isPresent()) {
            var words = List.of("test", test, end.path());
            return machines.execute(end.machine().orElseThrow(), words).status() == 0;
        }
        var path = Path.of(end.path());
        return test.equals("-d") ? Files.isDirectory(path) : Files.exists(path);
    }

    /// Returns the command line that runs `words` at one end of the copy: in a machine, or directly on the host.
    private static List<String> command(Machines machines, Location end, List<String> words) throws IOException {
        return end.machine().isPresent() ? machines.command(end.machine().get(), false, List.of(), words) : words;
    }

    /// Parses `[[user@]machine:]path`. The user is ignored, because each machine has a fixed user.
    private static Location parseLocation(String text, Machines machines) throws IOException {
        var colon = text.indexOf(':');
        if (colon < 0 || text.substring(0, colon).contains("/")) {
            return new Location(Optional.empty(), text);
        }
        var name = text.substring(text.lastIndexOf('@', colon) + 1, colon);
        var path = text.substring(colon + 1);
        return new Location(Optional.of(Storages.requireExisting(name, machines)), path.isEmpty() ? "." : path);
    }
}
