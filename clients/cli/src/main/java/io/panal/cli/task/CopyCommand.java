package io.panal.cli.task;

import io.panal.api.request.Operation;
import io.panal.api.text.Printable;
import io.panal.cli.command.Arguments;
import io.panal.cli.command.CommandUsage;
import io.panal.cli.command.Session;
import io.panal.cli.command.Subcommand;
import io.panal.cli.project.StackNames;
import io.panal.client.engine.RefusedException;
import io.panal.client.engine.RequestPath;
import io.panal.client.session.CommandFailure;
import io.panal.images.archive.TarReader;
import io.panal.images.archive.TarWriter;
import io.panal.kernel.system.CommandThreads;
import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.channels.Channels;
import java.nio.channels.Pipe;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.FutureTask;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Implements `panal cp`, which copies a file or a directory between this computer and a running task.
public final class CopyCommand {
    private static final CommandUsage USAGE = CommandUsage.of(
            "panal cp",
            "[OPTIONS] SERVICE[.SLOT]:PATH LOCAL | LOCAL SERVICE[.SLOT]:PATH",
            "Copy a file or a directory from or to a running task",
            StackNames.OPTIONS,
            CommandUsage.Arity.TWO);
    /// Matches a path in a task. A local path with a colon begins with `./` or `/`.
    private static final Pattern REMOTE = Pattern.compile("(?s)(\\w[\\w.-]*?)(?:\\.([0-9]{1,9}))?:(.+)");

    private CopyCommand() {}

    /// Returns the definition of `panal cp` for the command line.
    public static Subcommand command() {
        return new Subcommand.Leaf(USAGE, CopyCommand::run);
    }

    private static int run(Arguments arguments, Session session) throws CommandFailure, IOException {
        boolean isDownload = REMOTE.matcher(arguments.operand(0)).matches();
        Matcher remote = REMOTE.matcher(arguments.operand(isDownload ? 0 : 1));
        String local = arguments.operand(isDownload ? 1 : 0);
        if (!remote.matches() || REMOTE.matcher(local).matches()) {
            throw CommandFailure.because("write one side as SERVICE:PATH, as in: panal cp web:/app/report.csv .");
        }
        String task = ServiceTarget.find(remote.group(1), arguments, session)
                .findRunningTask(session.engine(), remote.group(2) == null ? 0 : Long.parseLong(remote.group(2)));
        if (isDownload) {
            RequestPath path =
                    RequestPath.of(Operation.CONTAINER_COPY_FROM, task).with("path", remote.group(3));
            if (local.endsWith("/") && !Files.isDirectory(Path.of(local))) {
                throw CommandFailure.because("there is no directory " + local);
            }
            try (InputStream archive = session.engine().stream(path)) {
                LocalArchives.unpack(new TarReader(archive), nameOf(remote.group(3)), Path.of(local))
                        .forEach(name -> session.err()
                                .println("Warning: %s is no file, directory or link, and was left out"
                                        .formatted(Printable.line(name))));
            }
        } else {
            upload(Path.of(local), task, remote.group(3), session);
        }
        return 0;
    }

    /// Copies into the directory `path`, or else to the name `path`.
    private static void upload(Path source, String task, String path, Session session)
            throws CommandFailure, IOException {
        if (!Files.exists(source)) {
            throw CommandFailure.because("there is no file or directory " + source);
        }
        boolean isDirectory = path.endsWith("/") || isDirectory(task, path, session);
        int slash = path.lastIndexOf('/');
        String name = isDirectory
                ? String.valueOf(source.toAbsolutePath().normalize().getFileName())
                : path.substring(slash + 1);
        RequestPath request = RequestPath.of(Operation.CONTAINER_COPY_TO, task)
                .with("path", isDirectory ? path : "/" + path.substring(0, slash + 1))
                .with("copyUIDGID", true)
                .with("noOverwriteDirNonDir", true);
        Pipe pipe = Pipe.open();
        var packing = new FutureTask<>(() -> {
            try (OutputStream out = new BufferedOutputStream(Channels.newOutputStream(pipe.sink()), 1 << 16)) {
                LocalArchives.pack(source.toRealPath(), name, new TarWriter(out));
            }
            return true;
        });
        Thread.ofPlatform().name("pack").daemon().start(packing);
        try (InputStream archive = Channels.newInputStream(pipe.source())) {
            session.engine().stream(request, "Content-Type: application/x-tar\r\n", archive, -1)
                    .close();
        }
        boolean _ = CommandThreads.await(packing);
    }

    /// Returns whether a path leads to a directory. With a slash, the daemon refuses any other file with 500. Only
    /// the upload gets the reason for a 403.
    private static boolean isDirectory(String task, String path, Session session) throws CommandFailure, IOException {
        try {
            session.engine().stream(
                            RequestPath.of(Operation.CONTAINER_STAT, task).with("path", path + "/"),
                            "",
                            InputStream.nullInputStream(),
                            0)
                    .close();
            return true;
        } catch (RefusedException refused) {
            if (refused.isNotFound() || refused.status() == 403 || refused.status() == 500) {
                return false;
            }
            throw refused;
        }
    }

    /// Returns the name that a path's file has in the daemon's archive: `.` for a directory's content.
    private static String nameOf(String path) throws CommandFailure {
        Path name = Path.of("/", path).normalize().getFileName();
        if (name == null) {
            throw CommandFailure.because("name a file or a directory below /");
        }
        return path.endsWith("/.") ? "." : name.toString();
    }
}
