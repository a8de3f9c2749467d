package io.panal.volumes.backup;

import io.panal.api.codec.Codec;
import io.panal.api.text.Sizes;
import io.panal.kernel.system.FileTrees;
import io.panal.volumes.relay.Managers;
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

    /// The exit status of a restic backup that could not read all files.
    private static final int EXIT_INCOMPLETE_SNAPSHOT = 3;
    /// Matches a restic lock that Panal has created, by the host name from [ResticRunner#lockHost].
    private static final Pattern PANALS_LOCK = Pattern.compile("\"hostname\": ?\"panal-[0-9a-f-]{36}-\\d+\"");
    /// Extracts the new snapshot's ID from the output of `restic backup --json`.
    private static final Pattern SNAPSHOT_ID_FIELD = Pattern.compile("\"snapshot_id\":\"([0-9a-f]{8,64})");

    /// The location and credentials of the backup repository.
    private final Repository repository;
    /// The executable, key directory and timeouts for running restic.
    private final Setup setup;
    /// Starts and watches the restic processes.
    private final ResticRunner runner;

    /// The node's settings for running restic.
    ///
    /// @param program restic's name or path
    /// @param secrets a directory in memory, for files with keys
    /// @param caches a directory on disk, for the caches of running commands
    /// @param responseTimeout the time for which a repository may fail to respond
    /// @param lockWait the time to wait for the lock of another restic
    /// @param connectionWait the time to wait for an SFTP server that has too many connections
    /// @param managers the way to the managers, which keep the keys of servers from workers
    public record Setup(
            String program,
            Path secrets,
            Path caches,
            Duration responseTimeout,
            Duration lockWait,
            Duration connectionWait,
            Managers.Connector managers) {
        /// Creates the settings of a node that has the keys of its repositories.
        public Setup(
                String program,
                Path secrets,
                Path caches,
                Duration responseTimeout,
                Duration lockWait,
                Duration connectionWait) {
            this(program, secrets, caches, responseTimeout, lockWait, connectionWait, (_, _) -> {
                throw new IOException("this node is in no swarm");
            });
        }

        /// Returns these settings with a way to the managers.
        public Setup withManagers(Managers.Connector connector) {
            return new Setup(program, secrets, caches, responseTimeout, lockWait, connectionWait, connector);
        }

        /// Returns the daemon's default settings: a response timeout of 45 s, and waits of 15 s for a lock and of
        /// 15 minutes for a connection.
        ///
        /// @param execRoot the daemon's directory in memory
        /// @param dataRoot the daemon's directory on disk
        public static Setup standard(Path execRoot, Path dataRoot) {
            return new Setup(
                    "restic",
                    execRoot.resolve("backups"),
                    dataRoot.resolve("restic-caches"),
                    Duration.ofSeconds(45),
                    Duration.ofSeconds(15),
                    Duration.ofMinutes(15));
        }

        /// Returns these settings with another wait for a connection.
        Setup withConnectionWait(Duration wait) {
            return new Setup(program, secrets, caches, responseTimeout, lockWait, wait, managers);
        }

        /// Deletes the temporary key files and caches that a killed daemon has left.
        public void clear() throws IOException {
            FileTrees.delete(secrets);
            FileTrees.delete(caches);
        }
    }

    /// Produces the data of a backup that is streamed to restic's stdin.
    @FunctionalInterface
    public interface Content {
        /// Writes the complete data to the stream. May be called again if the backup is retried.
        void writeTo(OutputStream to) throws IOException;
    }

    /// Prepares to run restic on a repository, by writing the credential files to a temporary directory that
    /// [#close] deletes. Does not contact the repository.
    public Restic(Repository repository, Setup setup) throws IOException {
        this.repository = repository;
        this.setup = setup;
        runner = new ResticRunner(repository, setup);
    }

    /// Creates the repository if missing, and checks the password.
    ///
    /// Two concurrent runs of `restic init` (0.14 and 0.18) both succeed, and damage the repository. So only a
    /// single node may work on a repository.
    void create() throws IOException, InterruptedException {
        for (int attempt = 1; !exists(); attempt++) {
            try {
                runner.init();
                return;
            } catch (ResticException failure) {
                // Another repository's restic may just have created the bucket.
                if (attempt == 2 || failure.kind() != ResticFailure.OTHER) {
                    throw failure;
                }
            }
        }
    }

    /// Returns the snapshots with a tag as [#list] does, or empty if the repository does not exist.
    Optional<BackupListing> listIfPresent(String tag) throws IOException, InterruptedException {
        try {
            return Optional.of(list(tag));
        } catch (ResticException failure) {
            if (failure.kind() != ResticFailure.MISSING) {
                throw failure;
            }
            return Optional.empty();
        }
    }

    /// Deletes snapshots from the repository, and prunes the unused data.
    void forget(List<Backup> backups) throws IOException, InterruptedException {
        forgetIds(backups.stream().map(Backup::id).toList());
    }

    /// Deletes the snapshots with these IDs, and prunes the unused data.
    void forgetIds(List<String> ids) throws IOException, InterruptedException {
        if (!ids.isEmpty()) {
            runForget(
                    Stream.concat(Stream.of("forget", "--prune"), ids.stream()).toList());
        }
    }

    /// Runs `restic forget` with a cache, because pruning reads each directory of each snapshot. Throws also if
    /// restic has skipped a snapshot that it could not read.
    private void runForget(List<String> arguments) throws IOException, InterruptedException {
        List<Backup> _ = retryIfLocked(() -> runner.runWithCache(arguments, _ -> {}, restic -> {
            runner.requireSuccess(restic);
            return new BackupListing(List.of(), restic.unreadableSnapshots()).requireComplete();
        }));
    }

    /// Returns whether the restic repository has been initialized, by contacting the repository.
    private boolean exists() throws IOException, InterruptedException {
        try {
            runner.awaitResponse();
            return true;
        } catch (ResticException failure) {
            if (failure.kind() != ResticFailure.MISSING) {
                throw failure;
            }
            return false;
        }
    }

    /// Returns the snapshots with a tag, and all that cannot be read. Takes no lock, so the stale lock of a dead
    /// node is no obstacle.
    BackupListing list(String tag) throws IOException, InterruptedException {
        BackupListing listing = listOnce(tag);
        // Without a lock, a snapshot also seems unreadable if another restic has just deleted it.
        return listing.isComplete() ? listing : listOnce(tag);
    }

    /// Runs `restic snapshots`, for the snapshots with a tag and the records of their checks.
    private BackupListing listOnce(String tag) throws IOException, InterruptedException {
        return runner.run(
                List.of("snapshots", "--json", "--no-lock", "--tag", tag, "--tag", CheckRecord.TAG_PREFIX + tag),
                restic -> {
                    List<Backup> all = parseSnapshots(runner.outputOrThrow(restic));
                    return new BackupListing(
                            all.stream()
                                    .filter(stored -> !CheckRecord.isRecord(stored))
                                    .toList(),
                            restic.unreadableSnapshots(),
                            all.stream()
                                    .filter(CheckRecord::isRecord)
                                    .map(CheckRecord::parse)
                                    .toList());
                });
    }

    /// Parses the output of `restic snapshots --json`, and sorts the snapshots by time.
    private static List<Backup> parseSnapshots(String response) {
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
                : Backup.findByIdPrefix(list(String.join(",", tags)).backups(), printed)
                        .map(Backup::id)
                        .orElse(printed);
    }

    /// Runs `restic backup`, and returns the printed snapshot ID. Deletes an incomplete snapshot and fails, unless
    /// only files of a live volume have vanished.
    private String runBackup(Path source, List<String> tags, boolean isLive) throws IOException, InterruptedException {
        List<String> arguments = backupArguments(tags, "--force", String.valueOf(source.getFileName()));
        return retryIfLocked(() -> {
            try (ResticProcess restic = runner.start(arguments, source.resolveSibling(""))) {
                runner.awaitExit(restic);
                if (restic.exitStatus() == EXIT_INCOMPLETE_SNAPSHOT && isLive && restic.hasOnlyVanishedFileErrors()) {
                    return parseSnapshotId(restic.output());
                }
                if (restic.exitStatus() == EXIT_INCOMPLETE_SNAPSHOT) {
                    runForget(List.of("forget", parseSnapshotId(restic.output())));
                    throw new IOException(
                            "restic could not read all files, so no backup was kept: check this node's disk"
                                    + runner.quoteErrorLine(restic.errors()));
                }
                return parseSnapshotId(runner.outputOrThrow(restic));
            }
        });
    }

    /// Backs up streamed data as a file with the given name, so that the data never touches this node's disk.
    ///
    /// @param content the producer of the data, which is called again for a retry
    /// @return the snapshot ID that restic printed
    String save(String name, Content content, List<String> tags) throws IOException, InterruptedException {
        return saveStdin(backupArguments(tags, "--stdin", "--stdin-filename", name), content);
    }

    /// Stores a [CheckRecord] with these tags. Its time is long ago, so that restic's `latest` stays a real backup.
    void saveRecord(List<String> tags) throws IOException, InterruptedException {
        String _ = saveStdin(
                backupArguments(tags, "--stdin", "--stdin-filename", "check", "--time", "2000-01-01 00:00:00"),
                to -> to.write('\n'));
    }

    /// Runs a `restic backup` that reads its stdin, and returns the printed snapshot ID.
    private String saveStdin(List<String> arguments, Content content) throws IOException, InterruptedException {
        return retryIfLocked(() -> {
            try (ResticProcess restic = runner.start(arguments, runner.directory())) {
                restic.writeStdin(content);
                runner.awaitExit(restic);
                return parseSnapshotId(runner.outputOrThrow(restic));
            }
        });
    }

    /// Returns the arguments of `restic backup` with the tags and the real host name, followed by `more`.
    private static List<String> backupArguments(List<String> tags, String... more) throws IOException {
        List<String> arguments = new ArrayList<>(List.of("backup", "--json", "--tag", String.join(",", tags)));
        arguments.add("--host=" + ResticRunner.readKernelSysctl("hostname"));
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
    /// prunes the unused data. Deletes nothing, and throws, while a snapshot cannot be read.
    ///
    /// @param rules the number of snapshots to keep for each period, such as `daily` and 7; empty keeps all
    void applyRetention(String tag, Map<String, Integer> rules) throws IOException, InterruptedException {
        List<Backup> _ = list(tag).requireComplete();
        if (rules.isEmpty()) {
            return;
        }
        runForget(forgetArguments(tag, rules, "--prune"));
    }

    /// Returns the IDs of the snapshots with a tag that none of the rules keeps. Deletes nothing.
    List<String> findExpired(String tag, Map<String, Integer> rules) throws IOException, InterruptedException {
        List<String> arguments = forgetArguments(tag, rules, "--dry-run", "--json", "--no-lock");
        String response = retryIfLocked(() -> runner.run(arguments));
        return response.isBlank()
                ? List.of()
                : Codec.JSON
                        .read(response.getBytes(StandardCharsets.UTF_8), JsonNode.class)
                        .valueStream()
                        .flatMap(group -> group.path("remove").valueStream())
                        .map(snapshot -> snapshot.path("id").asString())
                        .toList();
    }

    /// Returns the arguments of `restic forget` that apply retention rules to the snapshots with a tag.
    private static List<String> forgetArguments(String tag, Map<String, Integer> rules, String... more) {
        List<String> arguments = new ArrayList<>(List.of("forget", "--tag", tag, "--group-by", ""));
        arguments.addAll(List.of(more));
        rules.forEach((unit, count) -> arguments.add("--keep-%s=%d".formatted(unit, count)));
        return arguments;
    }

    /// Restores a snapshot's file or directory into `target`, and verifies the written data.
    ///
    /// @param progress the callback for the number of bytes written so far
    void restore(Backup backup, Path target, LongConsumer progress) throws IOException, InterruptedException {
        List<String> arguments = new ArrayList<>(
                List.of("restore", backup.id(), "--no-lock", "--verify", "--target", target.toString()));
        boolean keepsHoles = runner.run(List.of("help", "restore")).contains("--sparse");
        if (keepsHoles) {
            arguments.add("--sparse");
        } else {
            requireFreeSpace(backup, target);
        }
        String _ = runner.runWithCache(arguments, progress, runner::outputOrThrow);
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
        try (var find = new ResticProcess(words, Map.of(), runner.directory(), ResticRunner.JSON_EXPANSION)) {
            boolean _ = find.await(Duration.ofDays(1));
        }
    }

    /// Reads a snapshot's file into memory.
    byte[] read(Backup backup, String name) throws IOException, InterruptedException {
        return runner.readBytes(List.of("dump", "--no-lock", backup.id(), "/" + name));
    }

    /// Runs a command, and retries up to twice after removing stale locks if the repository is locked.
    private <T> T retryIfLocked(ResticRunner.Attempt<T> attempt) throws IOException, InterruptedException {
        for (int failures = 0; ; failures++) {
            try {
                return runner.retryIfBusy(attempt);
            } catch (ResticException failure) {
                if (failure.kind() != ResticFailure.LOCKED || failures == 2) {
                    throw failure;
                }
            }
            Thread.sleep(failures == 1 ? setup.lockWait() : Duration.ZERO);
            removeStaleLocks();
        }
    }

    /// Runs `restic unlock` if all locks in the repository are Panal's.
    ///
    /// That command removes a lock of the same [ResticRunner#lockHost] whose process is gone, and any lock that
    /// was not renewed for 30 minutes. A restic that Panal did not start may only be suspended, and must keep its
    /// lock. Only a single swarm writes to a repository.
    private void removeStaleLocks() throws IOException, InterruptedException {
        for (String id :
                runner.run(List.of("list", "locks", "--no-lock")).lines().toList()) {
            if (!PANALS_LOCK
                    .matcher(runner.run(List.of("cat", "lock", "--no-lock", id)))
                    .find()) {
                return;
            }
        }
        String _ = runner.run(List.of("unlock"));
    }

    @Override
    public void close() throws IOException {
        runner.close();
    }
}
