package io.panal.volumes.backup;

import io.panal.core.codec.Codec;
import io.panal.core.text.Sizes;
import io.panal.kernel.disk.DurableFile;
import io.panal.kernel.system.FileTrees;
import io.panal.kernel.time.Deadline;
import io.panal.kernel.time.StallDeadline;
import java.io.Closeable;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.OffsetDateTime;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.LongConsumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;

/// Runs commands of restic 0.14 or later on a single repository. Each failure has a message for the user, and a
/// thread interrupt cancels a command.
public final class Restic implements Closeable {
    /// The disk space that a restore must leave free on a node.
    static final long RESERVE_BYTES = 64 << 20;

    /// The time between two checks of a running restic for errors and progress.
    private static final Duration POLL_INTERVAL = Duration.ofMillis(200);
    /// The delay between attempts to reach an unresponsive repository.
    private static final Duration RETRY_DELAY = Duration.ofSeconds(3);
    /// The time without I/O progress after which a restic command is aborted.
    private static final Duration STALL_TIMEOUT = Duration.ofMinutes(15);

    /// The bytes of memory to reserve for each byte of restic's JSON output, because parsed JSON is much larger
    /// than the text.
    private static final int JSON_EXPANSION = 20;
    /// The bytes of memory to reserve for each byte of a dumped file, which is collected in chunks and then
    /// joined.
    private static final int FILE_EXPANSION = 2;

    /// The exit status of a restic backup that could not read all files.
    private static final int EXIT_INCOMPLETE_SNAPSHOT = 3;
    /// The shell's exit status when the restic executable is missing.
    private static final int EXIT_NOT_INSTALLED = 127;
    /// Matches a restic lock that Panal has created, by the host name from [#lockHost].
    private static final Pattern PANALS_LOCK = Pattern.compile("\"hostname\": ?\"panal-[0-9a-f-]{36}-\\d+\"");
    /// The shell script that sets the host name for restic's locks in a private UTS namespace, and then runs
    /// restic.
    private static final String RENAME_HOST = "hostname $0 && exec \"$@\"";
    /// Extracts the new snapshot's ID from the output of `restic backup --json`.
    private static final Pattern SNAPSHOT_ID_FIELD = Pattern.compile("\"snapshot_id\":\"([0-9a-f]{8,64})");

    /// The location and credentials of the backup repository.
    private final Repository repository;
    /// The executable, key directory and timeouts for running restic.
    private final Setup setup;
    /// The temporary directory with the credential files, which is also restic's default working directory.
    private final Path directory;
    /// The command line options that make restic use the SSH configuration or CA certificate.
    private final List<String> options;

    /// The node's settings for running restic.
    ///
    /// @param program restic's name or path
    /// @param secrets a directory in memory, for files with keys
    /// @param responseTimeout the time for which a repository may fail to respond
    /// @param lockWait the time to wait for the lock of another restic
    public record Setup(String program, Path secrets, Duration responseTimeout, Duration lockWait) {
        /// Returns the daemon's default settings: a response timeout of 45 s, and a wait of 15 s for a lock.
        ///
        /// @param execRoot the daemon's directory in memory
        public static Setup standard(Path execRoot) {
            return new Setup("restic", execRoot.resolve("backups"), Duration.ofSeconds(45), Duration.ofSeconds(15));
        }

        /// Deletes the temporary key files that a killed daemon has left.
        public void clear() throws IOException {
            FileTrees.delete(secrets);
        }
    }

    /// Produces the data of a backup that is streamed to restic's stdin.
    @FunctionalInterface
    public interface Content {
        /// Writes the complete data to the stream. May be called again if the backup is retried.
        void writeTo(OutputStream to) throws IOException;
    }

    /// Signals a failed restic command, with the classified cause and a message for the user.
    private final class ResticException extends IOException {
        private static final long serialVersionUID = 1L;
        /// The cause of the failure, such as a wrong password or a locked repository.
        private final ResticFailure kind;

        ResticException(ResticFailure kind, String stderr) {
            super("%s %s%s".formatted(repository, kind.explanation(), quoteErrorLine(stderr)));
            this.kind = kind;
        }
    }

    /// Prepares to run restic on a repository, by writing the credential files to a temporary directory that
    /// [#close] deletes. Does not contact the repository.
    public Restic(Repository repository, Setup setup) throws IOException {
        this.repository = repository;
        this.setup = setup;
        directory = Files.createTempDirectory(Files.createDirectories(setup.secrets()), "");
        try {
            options = repository.writeCredentialFiles(directory);
        } catch (IOException wrong) {
            FileTrees.delete(directory);
            throw wrong;
        }
    }

    /// Returns the line of restic's stderr that shows the cause, redacted and in parentheses, to append to a
    /// message.
    private String quoteErrorLine(String stderr) {
        ResticFailure kind = ResticFailure.classify(stderr);
        return stderr.lines()
                .filter(line -> ResticFailure.classify(line) == kind)
                .findFirst()
                .map(line -> " (restic: %s)".formatted(repository.redactSecrets(line.strip())))
                .orElse("");
    }

    /// Creates the repository if missing, and checks the password.
    ///
    /// Two concurrent runs of `restic init` both succeed, and leave a repository that cannot be opened. So only a
    /// single node may work on a repository.
    void create() throws IOException, InterruptedException {
        for (int attempt = 1; !exists(); attempt++) {
            try {
                String _ = runWithDeadline(List.of("init"), Deadline.after(setup.responseTimeout()));
                return;
            } catch (ResticException failure) {
                // Another repository's restic may just have created the bucket.
                if (attempt == 2 || failure.kind != ResticFailure.OTHER) {
                    throw failure;
                }
            }
        }
    }

    /// Returns the snapshots with a tag as [#list] does, or empty if the repository does not exist.
    Optional<List<Backup>> listIfPresent(String tag) throws IOException, InterruptedException {
        try {
            return Optional.of(list(tag));
        } catch (ResticException failure) {
            if (failure.kind != ResticFailure.MISSING) {
                throw failure;
            }
            return Optional.empty();
        }
    }

    /// Deletes snapshots from the repository, and prunes the unused data.
    void forget(List<Backup> backups) throws IOException, InterruptedException {
        if (!backups.isEmpty()) {
            String _ = retryIfLocked(() -> runMonitored(Stream.concat(
                            Stream.of("forget", "--prune"), backups.stream().map(Backup::id))
                    .toList()));
        }
    }

    /// Returns whether the restic repository has been initialized, by contacting the repository.
    private boolean exists() throws IOException, InterruptedException {
        try {
            awaitResponse();
            return true;
        } catch (ResticException failure) {
            if (failure.kind != ResticFailure.MISSING) {
                throw failure;
            }
            return false;
        }
    }

    /// Reads the repository's configuration to check the connection, and retries network errors until the response
    /// timeout.
    private void awaitResponse() throws IOException, InterruptedException {
        Deadline deadline = Deadline.after(setup.responseTimeout());
        while (true) {
            try {
                String _ = runWithDeadline(List.of("cat", "config", "--no-lock"), deadline);
                return;
            } catch (ResticException failure) {
                if (failure.kind != ResticFailure.SILENT
                        || deadline.remaining().compareTo(RETRY_DELAY.multipliedBy(2)) < 0) {
                    throw failure;
                }
                Thread.sleep(RETRY_DELAY);
            }
        }
    }

    /// Returns the snapshots with a tag, oldest first. Takes no lock, so the stale lock of a dead node is no
    /// obstacle.
    List<Backup> list(String tag) throws IOException, InterruptedException {
        String response = runMonitored(List.of("snapshots", "--json", "--no-lock", "--tag", tag));
        return Codec.JSON
                .read(response.getBytes(StandardCharsets.UTF_8), JsonNode.class)
                .valueStream()
                .map(snapshot -> new Backup(
                        snapshot.path("id").asString(),
                        OffsetDateTime.parse(snapshot.path("time").asString()).toInstant(),
                        snapshot.path("hostname").asString(""),
                        snapshot.path("tags")
                                .valueStream()
                                .map(JsonNode::asString)
                                .toList()))
                .sorted(Comparator.comparing(Backup::time))
                .toList();
    }

    /// Backs up a file or a directory under its own name, so that even an empty directory is saved with owner and
    /// mode.
    ///
    /// Reads all files each time, because a write through `mmap` may leave a file's timestamps unchanged.
    ///
    /// @param isLive whether files may be deleted during the backup
    /// @return the snapshot's full ID, of which restic 0.14 prints only a prefix
    String save(Path source, List<String> tags, boolean isLive) throws IOException, InterruptedException {
        String printed = runBackup(source, tags, isLive);
        return printed.length() > 8
                ? printed
                : Backup.findByIdPrefix(list(String.join(",", tags)), printed)
                        .map(Backup::id)
                        .orElse(printed);
    }

    /// Runs `restic backup`, and returns the printed snapshot ID. Deletes an incomplete snapshot and fails, unless
    /// only files of a live volume have vanished.
    private String runBackup(Path source, List<String> tags, boolean isLive) throws IOException, InterruptedException {
        List<String> arguments = backupArguments(tags, "--force", String.valueOf(source.getFileName()));
        return retryIfLocked(() -> {
            try (ResticProcess restic = start(arguments, source.resolveSibling(""))) {
                awaitExit(restic);
                if (restic.exitStatus() == EXIT_INCOMPLETE_SNAPSHOT && isLive && restic.hasOnlyVanishedFileErrors()) {
                    return parseSnapshotId(restic.output());
                }
                if (restic.exitStatus() == EXIT_INCOMPLETE_SNAPSHOT) {
                    String _ = retryIfLocked(() -> runMonitored(List.of("forget", parseSnapshotId(restic.output()))));
                    throw new IOException(
                            "restic could not read all files, so no backup was kept: check this node's disk"
                                    + quoteErrorLine(restic.errors()));
                }
                return parseSnapshotId(outputOrThrow(restic));
            }
        });
    }

    /// Backs up streamed data as a file with the given name, so that the data never touches this node's disk.
    ///
    /// @param content the producer of the data, which is called again for a retry
    /// @return the snapshot ID that restic printed
    String save(String name, Content content, List<String> tags) throws IOException, InterruptedException {
        return retryIfLocked(() -> {
            try (ResticProcess restic = start(backupArguments(tags, "--stdin", "--stdin-filename", name), directory)) {
                restic.writeStdin(content);
                awaitExit(restic);
                return parseSnapshotId(outputOrThrow(restic));
            }
        });
    }

    /// Returns the arguments of `restic backup` with the tags and the real host name, followed by `more`.
    private static List<String> backupArguments(List<String> tags, String... more) throws IOException {
        List<String> arguments = new ArrayList<>(List.of("backup", "--json", "--tag", String.join(",", tags)));
        arguments.add("--host=" + readKernelSysctl("hostname"));
        arguments.addAll(List.of(more));
        return arguments;
    }

    /// Extracts the new snapshot's ID from the output of `restic backup --json`.
    private String parseSnapshotId(String output) throws IOException {
        Matcher id = SNAPSHOT_ID_FIELD.matcher(output);
        if (!id.find()) {
            throw new IOException("restic named no snapshot: look into %s with restic snapshots".formatted(repository));
        }
        return id.group(1);
    }

    /// Deletes the snapshots with a tag that no retention rule keeps, regardless of the node that made them, and
    /// prunes the unused data.
    ///
    /// @param rules the number of snapshots to keep for each period, such as `daily` and 7; empty keeps all
    void applyRetention(String tag, Map<String, Integer> rules) throws IOException, InterruptedException {
        if (rules.isEmpty()) {
            return;
        }
        List<String> arguments = new ArrayList<>(List.of("forget", "--prune", "--tag", tag, "--group-by", ""));
        rules.forEach((unit, count) -> arguments.add("--keep-%s=%d".formatted(unit, count)));
        String _ = retryIfLocked(() -> runMonitored(arguments));
    }

    /// Restores a snapshot's file or directory into `target`, and verifies the written data.
    ///
    /// @param progress the callback for the number of bytes written so far
    void restore(Backup backup, Path target, LongConsumer progress) throws IOException, InterruptedException {
        List<String> arguments = new ArrayList<>(
                List.of("restore", backup.id(), "--no-lock", "--verify", "--target", target.toString()));
        boolean keepsHoles = runMonitored(List.of("help", "restore")).contains("--sparse");
        if (keepsHoles) {
            arguments.add("--sparse");
        } else {
            requireFreeSpace(backup, target);
        }
        try (ResticProcess restic = start(arguments, directory)) {
            awaitExit(restic, progress);
            String _ = outputOrThrow(restic);
        }
        if (!keepsHoles) {
            digHoles(target);
        }
    }

    /// Throws if restoring the snapshot would leave less than [#RESERVE_BYTES] free on the target's file system.
    private static void requireFreeSpace(Backup backup, Path target) throws IOException {
        long free = Files.getFileStore(target).getUsableSpace();
        long needed = backup.sizeBytes().orElse(0L);
        if (needed > free - RESERVE_BYTES) {
            throw new IOException(
                    "snapshot %s needs %s, and this node has %s free: free some space. If its files have holes, install restic 0.15 or later, which does not fill them"
                            .formatted(backup.shortId(), Sizes.decimal(needed), Sizes.decimal(free)));
        }
    }

    /// Makes the restored files above 1 MiB sparse with `fallocate -d`, and keeps their timestamps.
    ///
    /// Skips executables, because a write removes file capabilities. A file system without sparse files is no
    /// failure.
    private void digHoles(Path tree) throws IOException, InterruptedException {
        String script =
                "for file; do touch -r \"$file\" time && { fallocate -d \"$file\"; touch -r time \"$file\"; }; done";
        List<String> words = new ArrayList<>(List.of("find", tree.toString(), "-type", "f", "-size", "+1M"));
        words.addAll(List.of("!", "-perm", "/111", "-exec", "sh", "-c", script, "sh", "{}", "+"));
        try (var find = new ResticProcess(words, Map.of(), directory, JSON_EXPANSION)) {
            boolean _ = find.await(Duration.ofDays(1));
        }
    }

    /// Reads a snapshot's file into memory.
    byte[] read(Backup backup, String name) throws IOException, InterruptedException {
        try (ResticProcess restic =
                start(List.of("dump", "--no-lock", backup.id(), "/" + name), directory, FILE_EXPANSION)) {
            awaitExit(restic);
            requireSuccess(restic);
            return restic.outputBytes();
        }
    }

    /// A restic command that can be retried if the repository is locked.
    private interface Attempt {
        /// Runs the command once, and returns the output or the snapshot ID.
        String run() throws IOException, InterruptedException;
    }

    /// Runs a command, and retries up to twice after removing stale locks if the repository is locked.
    private String retryIfLocked(Attempt attempt) throws IOException, InterruptedException {
        for (int failures = 0; ; failures++) {
            try {
                return attempt.run();
            } catch (ResticException failure) {
                if (failure.kind != ResticFailure.LOCKED || failures == 2) {
                    throw failure;
                }
            }
            Thread.sleep(failures == 1 ? setup.lockWait() : Duration.ZERO);
            removeStaleLocks();
        }
    }

    /// Runs `restic unlock` if all locks in the repository are Panal's.
    ///
    /// That command removes a lock of the same [#lockHost] whose process is gone, and any lock that was not
    /// renewed for 30 minutes. A restic that Panal did not start may only be suspended, and must keep its lock.
    /// Only a single swarm writes to a repository.
    private void removeStaleLocks() throws IOException, InterruptedException {
        for (String id :
                runMonitored(List.of("list", "locks", "--no-lock")).lines().toList()) {
            if (!PANALS_LOCK
                    .matcher(runMonitored(List.of("cat", "lock", "--no-lock", id)))
                    .find()) {
                return;
            }
        }
        String _ = runMonitored(List.of("unlock"));
    }

    /// Returns the host name that restic sees and writes into locks. The name identifies this boot and PID
    /// namespace, which a real host name does not: `findings/restic-unlock-removes-a-living-lock.sh`.
    private static String lockHost() throws IOException {
        return "panal-%s-%s"
                .formatted(
                        readKernelSysctl("random/boot_id"),
                        Files.getAttribute(Path.of("/proc/self/ns/pid"), "unix:ino"));
    }

    /// Returns the first line of a file below `/proc/sys/kernel`.
    private static String readKernelSysctl(String name) throws IOException {
        return Files.readAllLines(Path.of("/proc/sys/kernel", name)).getFirst();
    }

    /// Runs a restic command and returns stdout. Kills restic and throws when the deadline passes.
    private String runWithDeadline(List<String> arguments, Deadline deadline) throws IOException, InterruptedException {
        try (ResticProcess restic = start(arguments, directory)) {
            while (!restic.await(POLL_INTERVAL)) {
                failOnPermanentError(restic);
                if (deadline.isOver()) {
                    throw new ResticException(ResticFailure.SILENT, restic.errors());
                }
            }
            return outputOrThrow(restic);
        }
    }

    /// Runs a restic command for as long as there is progress, and returns stdout.
    private String runMonitored(List<String> arguments) throws IOException, InterruptedException {
        try (ResticProcess restic = start(arguments, directory)) {
            awaitExit(restic);
            return outputOrThrow(restic);
        }
    }

    /// Waits for restic to exit, and throws if restic stalls or prints a permanent error.
    private void awaitExit(ResticProcess restic) throws IOException, InterruptedException {
        awaitExit(restic, _ -> {});
    }

    /// Waits for restic to exit, and fails if the data transfer stalls. While restic is idle, a second restic
    /// process checks that the repository still responds.
    ///
    /// @param progress the callback for the number of bytes written so far
    private void awaitExit(ResticProcess restic, LongConsumer progress) throws IOException, InterruptedException {
        Duration quiet = setup.responseTimeout().dividedBy(3);
        var stuck = new StallDeadline(STALL_TIMEOUT, () -> restic.transferredBytes() >> 18);
        var idle = new StallDeadline(quiet, () -> restic.transferredBytes() >> 18);
        while (!restic.await(POLL_INTERVAL)) {
            failOnPermanentError(restic);
            progress.accept(restic.writtenBytes());
            if (stuck.isOver()) {
                throw new ResticException(ResticFailure.SILENT, restic.errors());
            }
            if (idle.isOver()) {
                awaitResponse();
                idle = new StallDeadline(quiet, () -> restic.transferredBytes() >> 18);
            }
        }
    }

    /// Throws if a running restic has printed an error that retries cannot fix.
    private void failOnPermanentError(ResticProcess restic) throws ResticException {
        String stderr = restic.errors();
        if (ResticFailure.classify(stderr).isPermanent()) {
            throw new ResticException(ResticFailure.classify(stderr), stderr);
        }
    }

    /// Returns the stdout of an exited restic, or throws if the command failed.
    private String outputOrThrow(ResticProcess restic) throws IOException {
        requireSuccess(restic);
        return restic.output();
    }

    /// Throws with a message for the user if restic has failed, is not installed, or printed too much.
    private void requireSuccess(ResticProcess restic) throws IOException {
        if (restic.isOutputTooLarge()) {
            throw new IOException(
                    "%s responds with too much for the daemon's memory: delete snapshots with restic forget, or give the daemon more memory with PANAL_DAEMON_HEAP"
                            .formatted(repository));
        }
        if (restic.exitStatus() == EXIT_NOT_INSTALLED) {
            throw new IOException("restic is not installed on this node: run apt-get install restic there");
        }
        if (restic.exitStatus() != 0) {
            String stderr = Optional.of(takeSshErrors() + restic.errors())
                    .filter(text -> !text.isEmpty())
                    .orElse("ended with status " + restic.exitStatus());
            throw new ResticException(ResticFailure.classify(stderr), stderr);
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

    /// Starts a restic command with text or JSON output in the given working directory.
    private ResticProcess start(List<String> arguments, Path directory) throws IOException {
        return start(arguments, directory, JSON_EXPANSION);
    }

    /// Starts a restic command in the given working directory.
    ///
    /// @param expansion the bytes of memory to reserve for each byte of output
    private ResticProcess start(List<String> arguments, Path directory, int expansion) throws IOException {
        return new ResticProcess(command(arguments), repository.environment(), directory, expansion);
    }

    /// Returns the full command line that runs restic with the arguments, in a private UTS namespace.
    private List<String> command(List<String> arguments) throws IOException {
        List<String> renaming = List.of("unshare", "--uts", "sh", "-c", RENAME_HOST, lockHost());
        return Stream.of(renaming, List.of(setup.program(), "--no-cache", "--quiet"), options, arguments)
                .flatMap(List::stream)
                .toList();
    }

    @Override
    public void close() throws IOException {
        FileTrees.delete(directory);
    }
}
