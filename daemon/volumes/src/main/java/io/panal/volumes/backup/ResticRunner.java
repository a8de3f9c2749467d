package io.panal.volumes.backup;

import static java.lang.System.Logger.Level.INFO;

import io.panal.kernel.disk.DurableFile;
import io.panal.kernel.system.FileTrees;
import io.panal.kernel.time.Deadline;
import io.panal.kernel.time.StallDeadline;
import io.panal.volumes.relay.Gateway;
import java.io.Closeable;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.LongConsumer;
import java.util.stream.Stream;

/// Starts restic processes with the credentials of a repository, watches them, and turns their failures into
/// [ResticException]s.
final class ResticRunner implements Closeable {
    private static final System.Logger LOG = System.getLogger(ResticRunner.class.getName());

    /// The time between two checks of a running restic for errors and progress.
    private static final Duration POLL_INTERVAL = Duration.ofMillis(200);
    /// The delay between attempts to reach an unresponsive repository.
    private static final Duration RETRY_DELAY = Duration.ofSeconds(3);
    /// The longest delay between attempts to connect to an SFTP server that has too many connections.
    private static final Duration BUSY_DELAY_MAX = Duration.ofSeconds(30);
    /// The time without I/O progress after which a restic command is aborted.
    private static final Duration STALL_TIMEOUT = Duration.ofMinutes(15);

    /// The bytes of memory to reserve for each byte of restic's JSON output, because parsed JSON is much larger
    /// than the text.
    static final int JSON_EXPANSION = 20;
    /// The bytes of memory to reserve for each byte of a dumped file, which is collected in chunks and then
    /// joined.
    private static final int FILE_EXPANSION = 2;

    /// The shell's exit status when the restic executable is missing.
    private static final int EXIT_NOT_INSTALLED = 127;
    /// The option that makes restic read everything from the repository.
    private static final String NO_CACHE = "--no-cache";
    /// The shell script that sets the host name for restic's locks in a private UTS namespace, and then runs
    /// restic.
    private static final String RENAME_HOST = "hostname $0 && exec \"$@\"";

    /// The location and credentials of the backup repository.
    private final Repository repository;
    /// The executable, directories and timeouts for running restic.
    private final Restic.Setup setup;
    /// The temporary directory with the credential files, which is also restic's default working directory.
    private final Path directory;
    /// The command line options that make restic use the SSH configuration or CA certificate.
    private final List<String> options;
    /// What restic connects to, if the managers keep the server's key.
    private final Optional<Gateway> gateway;

    /// A restic command that can be repeated.
    interface Attempt<T> {
        /// Runs the command once, and returns the result.
        T run() throws IOException, InterruptedException;
    }

    /// Makes the result of a command from the exited process.
    interface ResultReader<T> {
        /// Returns the result, or throws if the command has failed.
        T read(ResticProcess restic) throws IOException;
    }

    /// Work that is repeated while restic runs.
    private interface Poll {
        /// Does the work once.
        void run() throws IOException;
    }

    /// Writes the credential files to a temporary directory that [#close] deletes.
    ResticRunner(Repository repository, Restic.Setup setup) throws IOException {
        this.repository = repository;
        this.setup = setup;
        directory = Files.createTempDirectory(Files.createDirectories(setup.secrets()), "");
        try {
            gateway = repository.openGateway(setup.managers(), directory);
            options = gateway.isPresent() ? gateway.get().options() : repository.writeCredentialFiles(directory);
        } catch (IOException wrong) {
            FileTrees.delete(directory);
            throw wrong;
        }
    }

    Path directory() {
        return directory;
    }

    /// Runs a restic command for as long as there is progress, and returns stdout.
    String run(List<String> arguments) throws IOException, InterruptedException {
        return run(arguments, this::outputOrThrow);
    }

    /// Runs a restic command for as long as there is progress, and returns what `reader` makes of it.
    <T> T run(List<String> arguments, ResultReader<T> reader) throws IOException, InterruptedException {
        return retryIfBusy(() -> {
            try (ResticProcess restic = start(arguments, directory)) {
                awaitExit(restic);
                return reader.read(restic);
            }
        });
    }

    /// Runs a restic command that reads many directories of snapshots, with an empty [ResticCache].
    ///
    /// @param progress the callback for the number of bytes written so far
    <T> T runWithCache(List<String> arguments, LongConsumer progress, ResultReader<T> reader)
            throws IOException, InterruptedException {
        return retryIfBusy(() -> {
            try (ResticCache cache = ResticCache.createIn(setup.caches());
                    ResticProcess restic = start("--cache-dir=" + cache.path(), arguments, directory, JSON_EXPANSION)) {
                awaitExit(restic, () -> {
                    progress.accept(restic.writtenBytes());
                    cache.trim();
                });
                return reader.read(restic);
            }
        });
    }

    /// Runs a restic command that prints a file, and returns stdout.
    byte[] readBytes(List<String> arguments) throws IOException, InterruptedException {
        return retryIfBusy(() -> {
            try (ResticProcess restic = start(NO_CACHE, arguments, directory, FILE_EXPANSION)) {
                awaitExit(restic);
                requireSuccess(restic);
                return restic.outputBytes();
            }
        });
    }

    /// Runs `restic init`, for at most the response timeout.
    void init() throws IOException, InterruptedException {
        String _ = retryIfBusy(() -> runWithDeadline(List.of("init"), Deadline.after(setup.responseTimeout())));
    }

    /// Reads the repository's configuration to check the connection, and retries network errors until the response
    /// timeout.
    void awaitResponse() throws IOException, InterruptedException {
        String _ = retryIfBusy(() -> readConfiguration(Deadline.after(setup.responseTimeout())));
    }

    /// Runs `restic cat config`, and retries network errors until the deadline.
    private String readConfiguration(Deadline deadline) throws IOException, InterruptedException {
        while (true) {
            try {
                return runWithDeadline(List.of("cat", "config", "--no-lock"), deadline);
            } catch (ResticException failure) {
                if (!failure.kind().isTransient() || deadline.remaining().compareTo(RETRY_DELAY.multipliedBy(2)) < 0) {
                    throw failure;
                }
                Thread.sleep(RETRY_DELAY);
            }
        }
    }

    /// Repeats a command while an SFTP server turns the connection away, until the wait for a connection is over.
    /// Such a command has done nothing.
    ///
    /// Hetzner's Storage Box allows ten connections, and the volumes of all nodes often have the same schedule.
    /// The delays are random, so that the nodes do not return together.
    <T> T retryIfBusy(Attempt<T> attempt) throws IOException, InterruptedException {
        Deadline deadline = Deadline.after(setup.connectionWait());
        for (int failures = 1; ; failures++) {
            try {
                return attempt.run();
            } catch (ResticException failure) {
                if (failure.kind() != ResticFailure.BUSY || deadline.isOver()) {
                    throw failure;
                }
                if (failures == 1) {
                    LOG.log(INFO, () -> "waiting for a connection to an SFTP server reason=" + failure.getMessage());
                }
            }
            Thread.sleep(ThreadLocalRandom.current().nextLong(Math.min(failures * 2000L, BUSY_DELAY_MAX.toMillis())));
        }
    }

    /// Runs a restic command and returns stdout. Kills restic and throws when the deadline passes.
    private String runWithDeadline(List<String> arguments, Deadline deadline) throws IOException, InterruptedException {
        try (ResticProcess restic = start(arguments, directory)) {
            while (!restic.await(POLL_INTERVAL)) {
                failOnPermanentError(restic);
                if (deadline.isOver()) {
                    throw describe(ResticFailure.SILENT, restic.errors());
                }
            }
            return outputOrThrow(restic);
        }
    }

    /// Waits for restic to exit, and throws if restic stalls or prints a permanent error.
    void awaitExit(ResticProcess restic) throws IOException, InterruptedException {
        awaitExit(restic, () -> {});
    }

    /// Waits for restic to exit, and fails if the data transfer stalls. While restic is idle, a second restic
    /// process checks that the repository still responds. An SFTP server gets no second connection, because ssh
    /// itself ends when the server stops responding.
    private void awaitExit(ResticProcess restic, Poll poll) throws IOException, InterruptedException {
        Duration quiet = setup.responseTimeout().dividedBy(3);
        var stuck = new StallDeadline(STALL_TIMEOUT, () -> restic.transferredBytes() >> 18);
        var idle = new StallDeadline(quiet, () -> restic.transferredBytes() >> 18);
        while (!restic.await(POLL_INTERVAL)) {
            failOnPermanentError(restic);
            poll.run();
            if (stuck.isOver()) {
                throw describe(ResticFailure.SILENT, restic.errors());
            }
            if (idle.isOver() && !repository.isSftp()) {
                awaitResponse();
                idle = new StallDeadline(quiet, () -> restic.transferredBytes() >> 18);
            }
        }
    }

    /// Throws if a running restic has printed an error that retries cannot fix.
    private void failOnPermanentError(ResticProcess restic) throws ResticException {
        String stderr = restic.errors();
        if (ResticFailure.classify(stderr).isPermanent()) {
            throw describe(ResticFailure.classify(stderr), stderr);
        }
    }

    /// Returns the stdout of an exited restic, or throws if the command failed.
    String outputOrThrow(ResticProcess restic) throws IOException {
        requireSuccess(restic);
        return restic.output();
    }

    /// Throws with a message for the user if restic has failed, is not installed, or printed too much. A failed
    /// listing of the snapshots is a failure too, although restic then exits with status 0.
    void requireSuccess(ResticProcess restic) throws IOException {
        if (restic.isOutputTooLarge()) {
            throw new IOException(
                    "%s responds with too much for the daemon's memory: delete snapshots with restic forget, or give the daemon more memory with PANAL_DAEMON_HEAP"
                            .formatted(repository));
        }
        if (restic.exitStatus() == EXIT_NOT_INSTALLED) {
            throw new IOException("restic is not installed on this node: run apt-get install restic there");
        }
        if (restic.exitStatus() != 0 || restic.hasFailedToListSnapshots()) {
            String stderr = Optional.of(takeSshErrors() + restic.errors())
                    .filter(text -> !text.isEmpty())
                    .orElse("ended with status " + restic.exitStatus());
            throw describe(ResticFailure.classify(stderr), stderr);
        }
    }

    /// Reads and deletes the error log of restic's ssh process. Returns an empty string without a log.
    private String takeSshErrors() throws IOException {
        var log = new DurableFile(directory.resolve(Repository.SSH_LOG));
        String errors = log.read()
                .map(bytes -> new String(bytes, StandardCharsets.UTF_8))
                .orElse("");
        Files.deleteIfExists(log.path());
        return errors;
    }

    /// Returns the exception for a failure, with the explanation and the line of stderr that shows the cause.
    private ResticException describe(ResticFailure kind, String stderr) {
        return new ResticException(kind, "%s %s%s".formatted(repository, kind.explanation(), quoteErrorLine(stderr)));
    }

    /// Returns the line of restic's stderr that shows the cause, redacted and in parentheses, to append to a
    /// message.
    String quoteErrorLine(String stderr) {
        ResticFailure kind = ResticFailure.classify(stderr);
        return stderr.lines()
                .filter(line -> ResticFailure.classify(line) == kind)
                .findFirst()
                .or(() -> stderr.lines().findFirst())
                .map(line -> " (restic: %s)".formatted(repository.redactSecrets(line.strip())))
                .orElse("");
    }

    /// Starts a restic command without a cache, with text or JSON output, in the given working directory.
    ResticProcess start(List<String> arguments, Path workingDirectory) throws IOException {
        return start(NO_CACHE, arguments, workingDirectory, JSON_EXPANSION);
    }

    /// Starts a restic command in a private UTS namespace.
    ///
    /// @param expansion the bytes of memory to reserve for each byte of output
    private ResticProcess start(String cacheOption, List<String> arguments, Path workingDirectory, int expansion)
            throws IOException {
        List<String> renaming = List.of("unshare", "--uts", "sh", "-c", RENAME_HOST, lockHost());
        List<String> command = Stream.of(renaming, List.of(setup.program(), cacheOption, "--quiet"), options, arguments)
                .flatMap(List::stream)
                .toList();
        Map<String, String> environment = repository.environment();
        gateway.map(Gateway::environment).ifPresent(environment::putAll);
        return new ResticProcess(command, environment, workingDirectory, expansion);
    }

    /// Returns the host name that restic sees and writes into locks. The name identifies this boot and PID
    /// namespace, which a real host name does not: `restic unlock` (0.14) removes a lock with its own host name if
    /// it does not see the process, and it sees none in another PID namespace.
    private static String lockHost() throws IOException {
        return "panal-%s-%s"
                .formatted(
                        readKernelSysctl("random/boot_id"),
                        Files.getAttribute(Path.of("/proc/self/ns/pid"), "unix:ino"));
    }

    /// Returns the first line of a file below `/proc/sys/kernel`.
    static String readKernelSysctl(String name) throws IOException {
        return Files.readAllLines(Path.of("/proc/sys/kernel", name)).getFirst();
    }

    @Override
    public void close() throws IOException {
        try {
            if (gateway.isPresent()) {
                gateway.get().close();
            }
        } finally {
            FileTrees.delete(directory);
        }
    }
}
