package io.panal.program.web;

import io.panal.cli.command.Arguments;
import io.panal.cli.command.CommandUsage;
import io.panal.cli.command.Session;
import io.panal.cli.command.Subcommand;
import io.panal.client.session.CommandFailure;
import io.panal.web.play.MachineFiles;
import io.panal.web.play.PlaySession;
import io.panal.web.play.Playground;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Implements `panal play cp`, which copies a file to or from a playground machine.
record CopyFile(Playground playground) implements Subcommand.Action {
    /// Matches the `SESSION:MACHINE:/PATH` argument of `panal play cp`.
    private static final Pattern REMOTE_PATH = Pattern.compile("([^:/]+):([^:/]+):(/.+)");

    /// Returns the definition of `panal play cp` for the command line.
    static Subcommand command(Playground playground) {
        return new Subcommand.Leaf(
                PlayProgram.usage(
                        "cp",
                        "FILE SESSION:MACHINE:/PATH | SESSION:MACHINE:/PATH FILE",
                        "Copy a file to or from a machine",
                        "",
                        CommandUsage.Arity.TWO),
                new CopyFile(playground));
    }

    @Override
    public int run(Arguments arguments, Session session) throws CommandFailure, IOException {
        Matcher from = REMOTE_PATH.matcher(arguments.operand(0));
        Matcher to = REMOTE_PATH.matcher(arguments.operand(1));
        if (from.matches() == to.matches()) {
            throw CommandFailure.because(
                    "one argument must be SESSION:MACHINE:/PATH, such as 1:manager1:/root/compose.yml,"
                            + " and the other a file on this host");
        }
        if (to.matches()) {
            Path file = Path.of(arguments.operand(0));
            if (!Files.isRegularFile(file)) {
                throw CommandFailure.because("there is no file " + file);
            }
            String path = to.group(3).endsWith("/") ? to.group(3) + file.getFileName() : to.group(3);
            try (var content = Files.newInputStream(file)) {
                files(to).write(path, content);
            }
        } else {
            MachineFiles files = files(from);
            if (files.isDirectory(from.group(3))) {
                throw CommandFailure.because("%s is a directory: name a file in it".formatted(from.group(3)));
            }
            try (var target = Files.newOutputStream(Path.of(arguments.operand(1)))) {
                files.read(from.group(3), target);
            }
        }
        return 0;
    }

    /// Returns file access to the playground machine in a matched `SESSION:MACHINE:/PATH` argument.
    private MachineFiles files(Matcher place) throws CommandFailure, IOException {
        PlaySession chosen = SessionLookup.require(playground, place.group(1));
        return new MachineFiles(chosen.shell(), chosen.machine(place.group(2)));
    }
}
