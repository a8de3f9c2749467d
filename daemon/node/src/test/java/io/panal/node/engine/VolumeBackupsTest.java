package io.panal.node.engine;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.panal.api.model.VolumeSettings;
import io.panal.containers.plan.ContainerState;
import io.panal.core.agent.VolumeOrder;
import io.panal.kernel.system.HostMounts;
import io.panal.volumes.backup.Backup;
import io.panal.volumes.backup.BackupResult;
import io.panal.volumes.backup.Repository;
import io.panal.volumes.backup.RepositorySeries;
import io.panal.volumes.backup.Restic;
import io.panal.volumes.backup.VolumeBackups;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Tests backup and restore of real containers' volumes, with the host's restic or with the program in the
/// environment variable `PANAL_TEST_RESTIC`.
@Timeout(300)
class VolumeBackupsTest extends SharedEngineFixture {
    private static final String RESTIC = System.getenv().getOrDefault("PANAL_TEST_RESTIC", "restic");
    private static final String DESCRIBE_FILES_SCRIPT = """
            find . -printf '%p %y %m %U:%G %n %l %T@\\n' | sort; cksum file holes
            python3 -c 'import os; print(os.getxattr("file", "user.a"))'""";

    private static String repository;
    private static VolumeBackups backups;

    @BeforeAll
    static void prepare() throws IOException {
        repository = repositorySecret(host.directory.resolve("repository").toString(), "the right one");
        backups = backups(resticSetup(RESTIC, 45));
    }

    /// Returns the Base64-encoded content of a secret that configures a restic repository.
    private static String repositorySecret(String location, String password) {
        return Base64.getEncoder()
                .encodeToString("""
                RESTIC_REPOSITORY=%s
                RESTIC_PASSWORD=%s
                AWS_ACCESS_KEY_ID=a
                AWS_SECRET_ACCESS_KEY=b
                """.formatted(location, password).getBytes(StandardCharsets.UTF_8));
    }

    private static Restic.Setup resticSetup(String program, int silentSeconds) {
        return new Restic.Setup(
                program,
                host.directory.resolve("keys"),
                host.directory.resolve("caches"),
                Duration.ofSeconds(silentSeconds),
                Duration.ZERO,
                Duration.ZERO);
    }

    private static VolumeBackups backups(Restic.Setup setup) {
        return new VolumeBackups(host.containers, host.directory.resolve("work"), setup, Duration.ofSeconds(5));
    }

    private static VolumeSettings settings(String... pairs) {
        Map<String, String> labels = new TreeMap<>();
        for (int at = 0; at < pairs.length; at += 2) {
            labels.put("io.panal.backup." + pairs[at], pairs[at + 1]);
        }
        return VolumeSettings.of(labels);
    }

    /// Starts a container that runs the script, with a volume of the same name mounted at `/v`.
    ///
    /// @return the volume's data directory on the host
    private static Path startContainer(String name, String script) throws Exception {
        assertThat(host.docker
                        .run("run", "-d", "--name", name, "-v", name + ":/v", "busybox", "sh", "-c", script)
                        .code())
                .isZero();
        return host.directory.resolve("volumes").resolve(name).resolve("_data");
    }

    private static String runShell(Path directory, String script) throws Exception {
        Process shell = new ProcessBuilder("sh", "-ec", script)
                .directory(directory.toFile())
                .redirectErrorStream(true)
                .start();
        String output = new String(shell.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertThat(shell.waitFor()).as(output).isZero();
        return output;
    }

    private static BackupResult backUp(Path data, VolumeSettings settings) throws Exception {
        return backUp(backups, data, repository, settings);
    }

    private static BackupResult backUp(
            VolumeBackups volumeBackups, Path data, String repositorySecret, VolumeSettings settings) throws Exception {
        return volumeBackups
                .backUp(
                        List.of(new VolumeBackups.Part(
                                data,
                                settings,
                                new VolumeOrder.Backup(
                                        "run",
                                        repositorySecret,
                                        "ours",
                                        settings.keep(),
                                        0,
                                        List.of(),
                                        false,
                                        "",
                                        ""))),
                        () -> true)
                .getFirst();
    }

    private static Path restoreLatest(String volume) throws Exception {
        return restore(backups, volume, snapshots(volume).getLast().id());
    }

    private static Path restore(VolumeBackups volumeBackups, String volume, String snapshot) throws Exception {
        Path staging = Files.createTempDirectory(host.directory, "staging");
        volumeBackups
                .restores(_ -> {
                    throw new IOException("no trial");
                })
                .restore(
                        new VolumeOrder.FromBackup(repository, volume, snapshot),
                        Optional.of(new VolumeOrder.Trial(List.of(), volume, "cat", true)),
                        staging,
                        (_, _) -> {});
        return staging.resolve("_data");
    }

    private static List<Backup> snapshots(String volume) throws Exception {
        return new RepositorySeries(Repository.fromBase64("secret s", repository), resticSetup(RESTIC, 45))
                .list(VolumeBackups.tag(volume))
                .backups();
    }

    private static boolean isPaused(String name) {
        return host.containers.findByName(name).orElseThrow().state() instanceof ContainerState.Running state
                && state.paused();
    }

    @Test
    void aPauseWaitsIfItsPermissionIsWithdrawnDuringTheFirstCopy() throws Exception {
        Path data = startContainer("member", "sleep 1000");
        var order = new VolumeOrder.Backup("run", repository, "ours", Map.of(), 0, List.of(), false, "", "");
        var questions = new AtomicInteger();

        backups.backUp(List.of(new VolumeBackups.Part(data, settings("by", "pause"), order)), () -> {
            int question = questions.incrementAndGet();
            assertThat(isPaused("member")).isFalse();
            assertThat(data.resolve("q" + question).toFile().mkdir()).isTrue();
            return question == 1 || question == 4;
        });

        host.docker.run("rm", "-f", "member");
        assertThat(restoreLatest("member").resolve("q4")).exists();
    }

    @Test
    void aPausedBackupIsConsistentAndKeepsLinksHolesAttributesAndOwners() throws Exception {
        Path data = startContainer(
                "busy", "cd /v; mkdir n; i=0; while :; do i=$((i+1)); echo $i >>n/a; echo $i >>n/z; usleep 2000; done");
        runShell(data, """
                mkdir m; cd m; echo text >file; ln file twin; ln -s /etc/passwd link; mkfifo pipe; truncate -s 32M holes
                python3 -c 'import os; os.setxattr("file", "user.a", b"b")'
                chown 70:71 file ..; chmod 4750 file; chmod 750 ..""");
        host.awaitOutput("z", "exec", "busy", "ls", "/v/n");

        assertThat(backUp(data, settings("by", "pause")).notice()).isEmpty();

        assertThat(isPaused("busy")).isFalse();
        host.docker.run("rm", "-f", "busy");
        Path copy = restoreLatest("busy");
        assertThat(runShell(copy.resolve("m"), DESCRIBE_FILES_SCRIPT))
                .isEqualTo(runShell(data.resolve("m"), DESCRIBE_FILES_SCRIPT));
        assertThat(runShell(copy, "stat -c '%a %u:%g' .; du -m m/holes")).matches("750 70:71\n[01]\t.*\n");
        assertThat(Files.readAllLines(copy.resolve("n/a")).size()
                        - Files.readAllLines(copy.resolve("n/z")).size())
                .isBetween(0, 1);
        assertThat(host.directory.resolve("work")).isEmptyDirectory();
    }

    @Test
    void onlyACompleteDumpIsKeptAndAHangingDumpIsAborted() throws Exception {
        String broken = "seq 99999; echo broke >&2; exit 4";
        Path data = startWithMountLabel("broken", "base", "backup.dump=" + broken);
        assertThatThrownBy(() -> backUp(data, settings("dump", broken))).hasMessageContainingAll("status 4", "broke");
        startWithMountLabel("whole", "base", "backup.dump=seq 300000");
        String id = backUp(data, settings("dump", "seq 300000")).snapshot();
        assertThat(snapshots("base")).extracting(Backup::id).containsExactly(id);

        startWithMountLabel("hanging", "base", "backup.dump=echo first; sleep 1000");
        assertThatThrownBy(() -> backUp(data, settings("dump", "echo first; sleep 1000")))
                .hasMessageContaining("5s");
        assertThat(host.docker.run("top", "hanging").out()).containsOnlyOnce("sleep 1000");
    }

    @ParameterizedTest
    @CsvSource({
        "piped, (seq 99999; exit 4) | gzip, status 4",
        "listed, seq 99999; false; echo end, status 1",
        "cut, seq 9999999 | head -c 99, status 141",
        "absent, pg_dump | gzip, status 127"
    })
    void aDumpThatFailsInAnyPartLeavesNoSnapshot(String name, String command, String reason) throws Exception {
        Path data = startWithMountLabel(name, name, "backup.dump=" + command);

        assertThatThrownBy(() -> backUp(data, settings("dump", command))).hasMessageContaining(reason);

        assertThat(snapshots(name)).isEmpty();
    }

    @Test
    void aDumpWhoseContainerStopsLeavesNoSnapshot() throws Exception {
        String command = "(touch /v/begun; while :; do seq 999; sleep 0.1; done) | cat";
        Path data = startWithMountLabel("stopping", "stopping", "backup.dump=" + command);
        var backup = new FutureTask<>(() -> backUp(data, settings("dump", command)));
        Thread.ofVirtual().start(backup);
        host.awaitOutput("begun", "exec", "stopping", "ls", "/v");

        host.docker.run("kill", "stopping");

        assertThatThrownBy(backup::get).hasMessageContaining("the dump command ended with status");
        assertThat(snapshots("stopping")).isEmpty();
    }

    @Test
    void aFlushMayEndItsPipelineEarlyButNotFailInIt() throws Exception {
        String early = "seq 9999999 | grep -q 1";
        String failing = "false | cat";
        Path data = startWithMountLabel("early", "flushed", "volume.flush=" + early);
        startWithMountLabel("failing", "flushed", "volume.flush=" + failing);

        backups.flush(data, VolumeSettings.of(Map.of("io.panal.volume.flush", early)));

        assertThatThrownBy(() -> backups.flush(data, VolumeSettings.of(Map.of("io.panal.volume.flush", failing))))
                .hasMessageContaining("status 1");
    }

    /// Starts a container whose volume mount has an `io.panal.` label, like a task's mount. The container poses as
    /// a Compose container, because only Compose may set such labels.
    ///
    /// @return the volume's data directory on the host
    private static Path startWithMountLabel(String name, String volume, String label) throws Exception {
        String mount = "type=volume,src=%s,dst=/v,volume-label=io.panal.%s".formatted(volume, label);
        assertThat(host.docker
                        .run(
                                "run",
                                "-d",
                                "--no-healthcheck",
                                "--label",
                                "com.docker.compose.project=a",
                                "--name",
                                name,
                                "--hostname",
                                name,
                                "--mount",
                                mount,
                                "busybox",
                                "sleep",
                                "1000")
                        .code())
                .isZero();
        return host.directory.resolve("volumes").resolve(volume).resolve("_data");
    }

    @ParameterizedTest
    @CsvSource({"backup.dump", "volume.flush"})
    void aBackupCommandRunsOnlyInTheContainerThatDeclaresIt(String label) throws Exception {
        String command = "cat /etc/hostname >>/v/ran; exit 127";
        Path data = startWithMountLabel("writer." + label, label, label + "=" + command);
        startWithMountLabel("other." + label, label, label + "=true");
        assertThatThrownBy(() -> backUp(data, VolumeSettings.of(Map.of("io.panal." + label, command))))
                .hasMessageContaining("status 127");
        assertThat(data.resolve("ran")).hasContent("writer." + label);
    }

    @Test
    void retentionCountsTheSnapshotsOfOneVolume() throws Exception {
        Path empty = Files.createDirectories(host.directory.resolve("volumes/empty/_data"));
        Path other = Files.createDirectories(host.directory.resolve("volumes/other/_data"));
        Files.writeString(empty.resolve("row"), "1");
        backUp(other, settings("by", "live"));
        backUp(empty, settings("by", "live"));
        var saved = backUp(empty, settings("by", "live", "keep", "last=1"));

        assertThat(saved.notice()).isEmpty();
        assertThat(snapshots("empty")).extracting(Backup::id).containsExactly(saved.snapshot());
        assertThat(restoreLatest("other")).isEmptyDirectory();
        assertThatThrownBy(() -> backUp(
                        backups, empty, repositorySecret(host.directory + "/repository", "a wrong one"), settings()))
                .hasMessageContaining("correct RESTIC_PASSWORD")
                .hasMessageNotContaining("a wrong one");
    }

    @Test
    void neitherAnotherSwarmNorAnEmptyBackupDeletesGoodSnapshots() throws Exception {
        Path data = Files.createDirectories(host.directory.resolve("volumes/drilled/_data"));
        VolumeSettings settings = settings("by", "live", "keep", "last=1");
        Files.writeString(data.resolve("row"), "production");
        String good = backUp(data, settings).snapshot();
        backups.backUp(
                List.of(new VolumeBackups.Part(
                        data,
                        settings,
                        new VolumeOrder.Backup(
                                "drill", repository, "theirs", settings.keep(), 0, List.of(), false, "", ""))),
                () -> true);
        Files.delete(data.resolve("row"));
        assertThat(backUp(data, settings).sizeBytes()).isZero();
        assertThat(snapshots("drilled")).extracting(Backup::author).containsExactly("ours", "theirs", "ours");
        assertThat(restore(backups, "drilled", good).resolve("row")).hasContent("production");
    }

    @Test
    void aShrunkenBackupDeletesNoSnapshotOfAnyVolumeInItsGroup() throws Exception {
        VolumeSettings settings = settings("by", "live", "keep", "last=1");
        List<VolumeBackups.Part> parts = new ArrayList<>();
        for (String name : List.of("companion", "shrunken")) {
            Path data = Files.createDirectories(host.directory.resolve("volumes/" + name + "/_data"));
            Files.write(data.resolve("rows"), new byte[20]);
            long plausibleBytes = name.equals("shrunken") ? 500_000_000 : 20;
            parts.add(new VolumeBackups.Part(
                    data,
                    settings,
                    new VolumeOrder.Backup(
                            "run", repository, "ours", settings.keep(), plausibleBytes, List.of(), false, "", "")));
        }
        backups.backUp(parts, () -> true);
        backups.backUp(parts, () -> true);
        assertThat(snapshots("shrunken")).hasSize(2);
        assertThat(snapshots("companion")).hasSize(2);
    }

    @Test
    void onBtrfsASnapshotIsSavedUnlessItWouldLackASubvolume() throws Exception {
        runShell(host.directory, """
                truncate -s 200M disk.img; mkfs.btrfs -q -K disk.img; mkdir disk; mount -o loop disk.img disk; mkdir disk/tree
                cd disk/tree; btrfs subvolume create _data; echo row >_data/file; btrfs subvolume create _data/inner""");
        Path disk = host.directory.resolve("disk");
        try {
            var there = new VolumeBackups(
                    host.containers, disk.resolve("work"), resticSetup(RESTIC, 45), VolumeBackups.SILENCE_LIMIT);
            Path data = disk.resolve("tree/_data");
            assertThatThrownBy(() -> backUp(there, data, repository, settings()))
                    .hasMessageContaining("subvolume inner");
            Files.delete(data.resolve("inner"));

            backUp(there, data, repository, settings());

            assertThat(disk.resolve("work")).isEmptyDirectory();
            assertThat(restoreLatest("tree").resolve("file")).hasContent("row");
        } finally {
            HostMounts.unmount(disk);
        }
    }

    @Test
    void resticCannotFollowASymlinkFromAVolumeToTheHost() throws Exception {
        Path data = Files.createDirectories(host.directory.resolve("volumes/linked/_data"));
        Path outside = Files.createDirectories(host.directory.resolve("outside"));
        Files.writeString(outside.resolve("marker"), "host");
        Files.writeString(data.resolve("marker"), "volume");
        Files.createSymbolicLink(data.resolve("swapped"), outside);
        // A fake restic simulates a race: a directory has become a symlink by the time a file inside is read.
        Path reader = Files.writeString(host.directory.resolve("reader"), """
                #!/bin/sh
                case $* in *snapshots*) echo [];; *--tag*) cat _data/marker _data/swapped/marker >%s/read; exit 1; esac
                """.formatted(host.directory));
        runShell(host.directory, "chmod +x reader");

        assertThatThrownBy(() ->
                        backUp(backups(resticSetup(reader.toString(), 45)), data, repository, settings("by", "live")))
                .isInstanceOf(IOException.class);

        assertThat(host.directory.resolve("read")).hasContent("volume");
    }

    /// Restores with a fake restic that runs the script in the target directory, to simulate a malicious snapshot.
    ///
    /// @return the restored data directory
    private static Path restoreForgedSnapshot(String method, String script) throws Exception {
        Path program = Files.writeString(host.directory.resolve("forger"), """
                #!/bin/sh
                case $* in
                *--tag*) case $RESTIC_REPOSITORY in *+?) echo "Fatal: unable to open config file: no such file" >&2; exit 1; esac
                    echo '[{"id":"12345678","time":"2026-01-01T00:00:00Z","tags":["method=%s","bytes=0"]}]';;
                *--target*) for target; do :; done; cd "$target"; %s; true;;
                esac
                """.formatted(method, script));
        runShell(host.directory, "chmod +x forger");
        return restore(backups(resticSetup(program.toString(), 45)), "forged", "12345678");
    }

    @Test
    void aForgedSnapshotReachesNeitherTheHostNorTheDaemonsFilesNorItsMemory() throws Exception {
        Path marker = Files.writeString(host.directory.resolve("forged-marker"), "host");

        Path data = restoreForgedSnapshot(
                "live", "ln -s %s _data/link; echo changed >_data/link; touch whole dump".formatted(marker));

        assertThat(marker).hasContent("host");
        assertThat(runShell(data, "ls . ..")).isEqualTo(".:\nlink\n\n..:\n_data\n");
        assertThatThrownBy(() -> restoreForgedSnapshot("dump", "ln -s %s dump".formatted(marker)))
                .hasMessageContaining("has no file dump");
        assertThatThrownBy(() -> restoreForgedSnapshot("live", "rmdir _data; ln -s %s _data".formatted(host.directory)))
                .hasMessageContaining("has no directory _data");
        assertThatThrownBy(() -> restoreForgedSnapshot("live", "exec yes"))
                .hasMessageContaining("too much for the daemon's memory");
    }

    @Test
    @Timeout(100) // A thaw that waits for a frozen check takes two minutes.
    void aPauseFailsNoHealthCheckAndWaitsForOneThatStarts() throws Exception {
        host.docker.run(
                "run -d --name checked --health-cmd true --health-interval 1ms --health-retries 1 busybox sleep 1000"
                        .split(" "));
        String id = host.containers.findByName("checked").orElseThrow().id();
        host.awaitOutput("(healthy)", "ps", "--filter", "name=checked");

        for (int round = 0; round < 10; round++) {
            long before = host.containers.healthCheckCount();
            while (host.containers.healthCheckCount() == before) {
                Thread.yield();
            }
            // Each round pauses at a different point of the next health check.
            LockSupport.parkNanos(round * 5_000_000L);
            host.containers.pause(id);
            host.containers.resume(id);
        }

        assertThat(host.docker
                        .run("events --since 5m --until 0s --filter container=checked".split(" "))
                        .out())
                .contains("unpause")
                .doesNotContain("unhealthy");
        host.containers.remove(id, true);
    }

    @Test
    void frequentPausesPreventNeitherHealthChecksNorCommands() throws Exception {
        Path data = startContainer("often", "exec sleep 1000");
        host.docker.run(
                "run -d --name sick -v often:/v --health-cmd false --health-interval 3s --health-retries 1 busybox sleep 1000"
                        .split(" "));
        var commands = new FutureTask<>(() -> {
            host.awaitOutput("(unhealthy)", "ps", "--filter", "name=sick");
            var output = new StringBuilder();
            for (String word : List.of("a", "b", "c")) {
                while (!isPaused("sick")) {
                    LockSupport.parkNanos(10_000_000);
                }
                output.append(
                        host.docker.run("exec", "sick", "echo", word).out().strip());
            }
            return output.toString();
        });
        Thread.ofVirtual().start(commands);

        while (!commands.isDone()) {
            assertThat(backups.runWhileFrozen(List.of(data), () -> LockSupport.parkNanos(700_000_000))
                            .isDisturbed())
                    .isFalse();
            LockSupport.parkNanos(700_000_000);
        }

        assertThat(commands.get()).isEqualTo("abc");
        host.docker.run("rm", "-f", "often", "sick");
    }

    @Test
    void aRestartedDaemonUnpausesContainersThatABackupLeftPaused() throws Exception {
        startContainer("frozen", "exec sleep 1000");
        String id = host.containers.findByName("frozen").orElseThrow().id();
        Files.writeString(
                Files.createDirectories(host.directory.resolve("work")).resolve("paused"), "gone\n" + id);
        host.containers.pause(id);

        backups.recover();

        assertThat(isPaused("frozen")).isFalse();
    }

    @Test
    void anUnresponsiveRepositoryFailsTheBackupAndStopsRestic() throws Exception {
        try (var silent = new ServerSocket(0, 50, InetAddress.getLoopbackAddress())) {
            String away = repositorySecret("s3:http://127.0.0.1:%d/bucket".formatted(silent.getLocalPort()), "p");

            assertThatThrownBy(() -> backUp(
                            backups(resticSetup(RESTIC, 1)), host.directory.resolve("none/_data"), away, settings()))
                    .hasMessageContaining("does not respond");
        }
        assertThat(ProcessHandle.current().children())
                .noneMatch(child -> child.info().command().orElse("").endsWith("restic"));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            hidden-words                                                  | line 1
            RESTIC_REPOSITORY=/a;RESTIC_PASSWORD_COMMAND=hidden-words     | line 2
            RESTIC_REPOSITORY=/a                                          | lacks RESTIC_PASSWORD
            RESTIC_REPOSITORY=/a;RESTIC_PASSWORD="hidden-words"           | in quotes
            RESTIC_REPOSITORY=rclone:hidden-words;RESTIC_PASSWORD=p       | not supported
            RESTIC_REPOSITORY=sftp:-o@h:/a;RESTIC_PASSWORD=p              | not supported
            RESTIC_REPOSITORY=sftp:u@h:/a;RESTIC_PASSWORD=p               | lacks SFTP_PRIVATE_KEY
            RESTIC_REPOSITORY=s3:https://h/b;RESTIC_PASSWORD=hidden-words | lacks AWS_ACCESS_KEY_ID
            """)
    void aWrongSecretIsExplainedButNotShown(String lines, String explanation) {
        assertThatThrownBy(() -> Repository.of("secret s", lines.replace(';', '\n')))
                .hasMessageContaining(explanation)
                .hasMessageNotContaining("hidden-words");
    }
}
