package io.panal.volumes.transfer;

import static io.panal.volumes.transfer.Copies.python;
import static io.panal.volumes.transfer.Copies.run;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.panal.containers.specification.Subvolumes;
import io.panal.kernel.memory.MemoryAccount;
import io.panal.kernel.system.HostMounts;
import io.panal.kernel.system.WriteProbe;
import io.panal.kernel.testing.RequiresRoot;
import io.panal.volumes.transfer.Copies.Connection;
import io.panal.volumes.transfer.Copies.TransferThread;
import java.io.DataOutputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Tests standby replication rounds between real file systems on loop devices. A copy of a device's backing file
/// simulates the state after a power failure.
@Timeout(200)
@RequiresRoot
class StandbyCopyTest {
    private static final String SETTLE =
            "\nimport time\nwhile time.time() - os.stat('%s').st_ctime < 1.1: time.sleep(0.05)";

    /// A Python script that fills a disk, up to a number of free MiB.
    private static final String BALLAST =
            "os.posix_fallocate(os.open('ballast', os.O_CREAT | os.O_RDWR), 0, shutil.disk_usage('.').free - %d * M)";

    @TempDir
    Path disks;

    private final List<Path> mounted = new ArrayList<>();
    private final MemoryAccount.Claim memory = MemoryAccount.claim("a standby round");
    private final long usedBytesBefore = MemoryAccount.OF_DAEMON.usedBytes();
    private final WriteTracker tracker = new WriteTracker();
    private List<String> volumes = List.of("a");
    private Pause.Action beforePause = () -> {};
    private Pause.Action afterPause = () -> {};
    private TransferConnection.ProtocolHandler afterStep = () -> {};
    private boolean isStopped;
    private int pauses;
    private long rounds;
    /// The bytes that the standby's node has received in the latest round.
    private final AtomicLong receivedBytes = new AtomicLong();

    private void mountDisks(String from, String to) throws Exception {
        for (var disk : Map.of("from", from, "to", to).entrySet()) {
            String format = switch (disk.getValue()) {
                case "btrfs" -> "mkfs.btrfs -q -M $0.img";
                case "xfs" -> "truncate -s 320M $0.img; mkfs.xfs -q $0.img";
                case "ext4 of 1k" -> "mkfs.ext4 -q -b1024 $0.img";
                case "few inodes" -> "mkfs.ext4 -q -b4096 -N 400 $0.img";
                case "data=journal" -> "mkfs.ext4 -q -b4096 $0.img; tune2fs -o journal_data $0.img";
                default -> "mkfs.ext4 -q -b4096 $0.img";
            };
            // The device goes when it is unmounted.
            String mount = disk.getValue().equals("partition") ? """
                    device=$(losetup -P -f --show $0.img); addpart $device 1 4096 400000
                    mknod $0.partition b $(tr : ' ' < /sys/class/block/${device#/dev/}p1/dev)
                    mkfs.ext4 -q -F -b4096 $0.partition; mount $0.partition $0; losetup -d $device
                    """ : format + "; mount -o loop $0.img $0";
            run(disks, "sh", "-ec", "truncate -s 200M $0.img; mkdir $0; " + mount, disk.getKey());
            mounted.add(disks.resolve(disk.getKey()));
        }
        Subvolumes.create(data("a"));
        Subvolumes.create(data("b"));
    }

    @AfterEach
    void unmount() throws IOException {
        tracker.retain(_ -> false);
        for (Path disk : mounted) {
            HostMounts.unmount(disk);
        }
        assertThat(MemoryAccount.OF_DAEMON.usedBytes())
                .as("memory after all rounds")
                .isEqualTo(usedBytesBefore);
    }

    private Path data(String volume) {
        return disks.resolve("from/" + volume + "/_data");
    }

    private List<String> describeVolumes(String disk) throws IOException, InterruptedException {
        List<String> lines = new ArrayList<>();
        for (String volume : volumes) {
            lines.addAll(Copies.describeTree(disks.resolve(disk + "/" + volume + "/_data")));
        }
        return lines;
    }

    private StandbyCopy standby(String disk, TransferConnection.ProtocolHandler stepped) {
        return new StandbyCopy(disks.resolve(disk + "/state"), disks.resolve(disk)::resolve, () -> {
            try {
                stepped.run();
            } catch (IOException | InterruptedException failed) {
                throw new AssertionError(failed);
            }
        });
    }

    private final class Source implements RoundSender.Source {
        @Override
        public MemoryAccount.Claim reserveMemory() throws IOException, InterruptedException {
            new RoundMemory()
                    .reserve(
                            memory,
                            volumes.stream().map(StandbyCopyTest.this::data).toList(),
                            isStopped);
            return memory;
        }

        @Override
        public RoundSender.VolumePaths find(String volume) {
            return new RoundSender.VolumePaths(
                    data(volume),
                    isStopped
                            ? disks.resolve("scratch-" + volume)
                            : data(volume).resolveSibling("scratch"));
        }

        @Override
        public WriteTracker tracker() {
            return tracker;
        }

        @Override
        public boolean isStopped() {
            return isStopped;
        }

        @Override
        public void awaitPausePermission() {}

        @Override
        public Pause runWhileFrozen(List<Path> data, Pause.Action work) throws IOException, InterruptedException {
            pauses++;
            beforePause.run();
            work.run();
            afterPause.run();
            return new Pause(Duration.ZERO, false);
        }
    }

    /// Runs a replication round, and returns the number of bytes that the standby's node received.
    private long runRound() throws Exception {
        AtomicLong bytes = receivedBytes;
        bytes.set(0);
        try (var server = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
                Socket target = Copies.connectCountingSocket(server, bytes);
                Socket source = server.accept()) {
            TransferThread sending = TransferThread.start(() -> RoundSender.send(source, new Source()));
            try {
                standby("to", afterStep).receive(++rounds, volumes, target);
            } finally {
                sending.thread().join();
                memory.close();
            }
        }
        return bytes.get();
    }

    /// Runs a replication round in which the Python script `changes` runs just before the containers' pause,
    /// regardless of the host's speed.
    private long runRoundWithPause(String changes) throws Exception {
        Process busy = Copies.startPython(
                data("a"), "import time\nos.utime('.'); print()\nwhile True: os.utime('.'); time.sleep(0.02)");
        try {
            busy.inputReader().readLine();
            beforePause = () -> {
                busy.destroyForcibly().waitFor();
                python(data("a"), changes);
            };
            return runRound();
        } finally {
            busy.destroyForcibly().waitFor();
            beforePause = () -> {};
        }
    }

    private void assertEqual() throws Exception {
        assertThat(describeVolumes("to")).containsExactlyElementsOf(describeVolumes("from"));
    }

    @ParameterizedTest
    @CsvSource({"ext4, ext4", "btrfs, btrfs"})
    void inheritedFilesGetOnlyChangesAndStayAsTheyWereUntilTheyAreCloned(String from, String to) throws Exception {
        mountDisks(from, to);
        python(data("a"), Copies.CREATE_ALL_FILE_TYPES + "put('table', noise(16 * M))");
        Path place = disks.resolve("to/a");
        Subvolumes.create(place.resolve("_data"));
        run(disks, "cp", "-a", "from/a/_data/.", "to/a/_data");
        python(place.resolve("_data"), "put('table', b'only here', M); put('last', b'row')");
        List<String> previous = describeVolumes("to");
        var inherited = new InheritedCopy(place);
        inherited.markUnsaved("a.replaced");
        standby("to", afterStep).inherit("a", place);
        assertThat(standby("to", afterStep).completeVolumes()).containsExactly("a");

        python(data("a"), "put('table', b'newer', 2 * M); put('new', b'row')");
        assertThat(runRound()).isLessThan(1_000_000);
        assertThat(standby("to", afterStep).hasUnappliedRound()).isTrue();

        inherited.cloneTo(disks.resolve("to/clone"));
        inherited.markSaved();
        standby("to", afterStep).prepareForFailover();
        assertEqual();
        assertThat(Copies.describeTree(disks.resolve("to/clone/_data"))).containsExactlyElementsOf(previous);
    }

    @ParameterizedTest
    @CsvSource({"ext4, ext4", "btrfs, btrfs"})
    void allFilesAndAttributesArePreservedAndOnlyChangesAreSent(String from, String to) throws Exception {
        mountDisks(from, to);
        runRound();
        python(data("a"), Copies.CREATE_ALL_FILE_TYPES + "os.mkdir('old'); put('old/still', noise(8 * M))");
        runRound();
        assertEqual();
        assertThat(from.equals("btrfs") ? pauses : 0)
                .as("pauses for one snapshot")
                .isZero();
        volumes = List.of("a", "b");
        python(data("b"), Copies.CREATE_ALL_FILE_TYPES);
        runRoundWithPause(Copies.MODIFY_FILES);
        assertEqual();
        python(data("a"), "os.rename('old', 'new')");
        assertThat(runRoundWithPause("put('new/still', b'x', M)")).isLessThan(50_000);
        assertEqual();
        assertThat(python(disks, "print(os.stat('to/a/_data/holes').st_blocks < 100)"))
                .contains("True");
        volumes = List.of("b");
        python(data("b"), Copies.MODIFY_FILES);
        runRound();
        standby("to", afterStep).prepareForFailover();
        volumes = List.copyOf(standby("to", afterStep).completeVolumes());
        assertThat(volumes).as("with the one that has left").containsExactly("a", "b");
        assertEqual();
    }

    @Test
    void randomChangesBeforeAndDuringRoundsArrive() throws Exception {
        mountDisks("ext4", "ext4");
        String changes = """
                random.seed(%d)
                def name(): return '/'.join(random.choices('pqrs', k=random.choice([1, 1, 2])))
                def size(): return random.choice([0, 9, 8192, 262144, 262145, 300000, M, M + 77])
                for _ in range(40):
                    try: random.choice([
                        lambda: put(name(), noise(size())), lambda: put(name(), noise(size()), size()),
                        lambda: put(name(), bytes(size()), size()), lambda: os.truncate(name(), size()),
                        lambda: os.rename(name(), name()), lambda: os.link(name(), name(), follow_symlinks=False),
                        lambda: os.mkdir(name()), lambda: os.remove(name()), lambda: shutil.rmtree(name()),
                        lambda: os.symlink(name(), name()), lambda: os.lchown(name(), size(), 1)])()
                    except OSError: pass
                """;
        for (int seed = 0; seed < 60; seed += 2) {
            python(data("a"), changes.formatted(seed));
            runRoundWithPause(changes.formatted(seed + 1));
            assertEqual();
        }
    }

    /// Returns the bytes that this process has read from files so far.
    private static long countReadBytes() throws IOException {
        return Long.parseLong(
                Files.readAllLines(Path.of("/proc/self/io")).getFirst().replace("rchar: ", ""));
    }

    @ParameterizedTest
    @CsvSource({"ext4, true", "partition, true", "xfs, true", "data=journal, false"})
    void aRoundReadsOnlyTheBlocksThatWereWrittenTo(String disk, boolean isTracked) throws Exception {
        mountDisks(disk, "ext4");
        python(data("a"), "put('db', noise(64 * M))");
        runRound();
        String writes = "for _ in range(20): put('db', noise(100), random.randrange(63 * M))";
        python(data("a"), writes + "\nos.fsync(os.open('db', 0))\n" + writes);
        long before = countReadBytes();

        runRoundWithPause(writes);

        assertThat(countReadBytes() - before < 16 << 20).isEqualTo(isTracked);
        assertEqual();
    }

    @ParameterizedTest
    @ValueSource(strings = {"ext4", "ext4 of 1k", "xfs"})
    void everyWayOfChangingATrackedFileArrives(String disk) throws Exception {
        mountDisks(disk, "ext4");
        python(data("a"), "for name in 'pq': put(name, noise(4 * M))");
        String changes = """
                import ctypes
                random.seed(%d)
                libc = ctypes.CDLL(None)
                def at(): return random.randrange(4 * M)
                def page(): return at() & ~4095
                def allocate(mode): libc.fallocate(file, mode, ctypes.c_long(page()), ctypes.c_long(4096 * random.randint(1, 40)))
                def mapped(): mmap.mmap(file, 0)[(start := at() // 2):start + 3] = noise(3)
                def direct():
                    buffer = mmap.mmap(-1, 4096); buffer[:] = noise(4096)
                    os.pwrite(os.open(name, os.O_RDWR | os.O_DIRECT), buffer, page())
                def backdated():
                    old = os.stat(name); put(name, noise(9), at()); os.utime(name, ns=(0, old.st_mtime_ns))
                def regrow(): os.truncate(name, 3 * M + at() // 4); os.truncate(name, 4 * M + at() // 4)
                def replace(): content = open(name, 'rb').read(); os.remove(name); put(name, content[::-1])
                def swap(): os.rename('p', 't'); os.rename('q', 'p'); os.rename('t', 'q')
                def evict(): os.fsync(file); os.posix_fadvise(file, 0, 0, os.POSIX_FADV_DONTNEED)
                def clone(): os.copy_file_range(os.open('p', 0), os.open('q', os.O_RDWR), 40960, page(), page())
                for _ in range(8):
                    name = random.choice('pq'); file = os.open(name, os.O_RDWR)
                    random.choice([lambda: put(name, noise(at() // 99), at()), mapped, backdated, regrow, swap, evict, clone,
                        *[lambda mode=mode: allocate(mode) for mode in (0, 3, 8, 16, 32)], *%s])()
                    os.truncate(name, max(os.stat(name).st_size, 4 * M))
                """;
        for (int seed = 0; seed < 30; seed += 2) {
            // After a direct write, rounds read more than what was written to, which could hide a miss.
            String more = seed < 22 ? "[]" : "[replace, direct, direct, direct]";
            python(data("a"), changes.formatted(seed, more));
            runRoundWithPause(changes.formatted(seed + 1, more));
            assertEqual();
        }
    }

    @Test
    void writesThatRaceWithTheScansArrive() throws Exception {
        mountDisks("ext4", "ext4");
        Process service = Copies.startPython(data("a"), """
                import time
                put('db', noise(8 * M)); file = os.open('db', os.O_RDWR); mapped = mmap.mmap(file, 6 * M); print()
                while True:
                    time.sleep(0.001); at = random.randrange(6 * M - 8)
                    mapped[at:at + 8] = noise(8)
                    os.pwrite(file, noise(8), random.randrange(8 * M))
                    if random.random() < 0.1: os.truncate(file, random.randrange(6 * M, 8 * M))
                    if random.random() < 0.01: os.fsync(file)
                """);
        try {
            assertThat(service.inputReader().readLine()).isEmpty();
            String pid = Long.toString(service.pid());
            List<List<String>> moments = new ArrayList<>();
            beforePause = () ->
                    run(disks, "sh", "-c", "kill -STOP $0; until grep -q stopped /proc/$0/status; do :; done", pid);
            afterPause = () -> {
                moments.add(describeVolumes("from"));
                run(disks, "sh", "-c", "kill -CONT $0", pid);
            };
            for (int turn = 0; turn < 10; turn++) {
                runRound();
                assertThat(describeVolumes("to")).isEqualTo(moments.getLast());
            }
        } finally {
            service.destroyForcibly().waitFor();
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"new", "db"})
    void whatARoundHasReceivedBeforeItBrokeOffDoesNotTravelAgain(String file) throws Exception {
        mountDisks("ext4", "ext4");
        python(data("a"), "put('db', noise(10 * M))");
        runRound();
        List<String> before = describeVolumes("to");
        python(data("a"), "put('%s', noise(10 * M + 5)); put('small', noise(99999))".formatted(file));
        afterPause = () -> {
            throw new IOException("the link breaks");
        };
        for (int attempt = 0; attempt < 2; attempt++) {
            assertThatThrownBy(() -> runRoundWithPause("")).hasMessage("the link breaks");
            assertThat(describeVolumes("to")).isEqualTo(before);
        }
        afterPause = () -> {};

        assertThat(runRound()).isLessThan(1 << 20);

        assertEqual();
        assertThat(disks.resolve("to/a/incoming/kept")).doesNotExist();
    }

    @Test
    void whatAKilledDaemonHasReceivedDoesNotTravelAgain() throws Exception {
        mountDisks("ext4", "ext4");
        python(data("a"), "put('db', noise(10 * M))");
        runRound();
        python(data("a"), "put('db', noise(10 * M), 0)");
        afterStep = () -> {
            Path journal = disks.resolve("to/a/journal");
            if (Files.exists(journal) && Files.size(journal) > 9 << 20 && Files.notExists(disks.resolve("killed"))) {
                run(disks, "sh", "-ec", "cp -a to killed; truncate -s 8000001 killed/a/journal");
            }
        };
        runRound();
        run(disks, "sh", "-ec", "rm -r to/*; cp -a killed/. to");
        afterStep = () -> {};

        assertThat(runRound()).isLessThan(3 << 20);

        assertEqual();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
            ext4       | put('db', noise(70 * M), 0)                 | of which .*MB must stay free, and the copy needs 10.MB
            ext4       | put('new', noise(95 * M))                   | of which .*MB must stay free, and the copy needs 99.*MB
            few inodes | [put(str(n), b'1') for n in range(1000)]    | has inodes for .* more files, and the copy needs 1000
            """)
    void aRoundThatDoesNotFitIsRefusedBeforeItsContentTravels(String disk, String growth, String error)
            throws Exception {
        mountDisks("ext4", disk);
        python(data("a"), "put('db', noise(40 * M))");
        runRound();
        python(disks.resolve("to"), BALLAST.formatted(100));
        List<String> before = describeVolumes("to");
        python(data("a"), growth);

        assertThatThrownBy(this::runRound)
                .hasMessageFindingMatch(error)
                .isInstanceOfSatisfying(
                        CopyRefusedException.class,
                        refused -> assertThat(refused.isDiskFull()).isTrue());

        assertThat(receivedBytes).hasValueLessThan(10_000);
        assertThat(describeVolumes("to")).isEqualTo(before);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
            ext4       | put('db', noise(40 * M))                 | must stay free
            few inodes | [put(str(n), b'1') for n in range(1000)] | has inodes for
            """)
    void aFirstCopyThatDoesNotFitIsRefusedBeforeItsContentTravels(String disk, String files, String error)
            throws Exception {
        mountDisks("ext4", disk);
        python(disks.resolve("to"), BALLAST.formatted(50));
        python(data("a"), files);

        assertThatThrownBy(this::runRound)
                .isInstanceOf(CopyRefusedException.class)
                .hasMessageContaining(error);

        assertThat(receivedBytes).hasValueLessThan(100_000);
    }

    @Test
    void aSmallRoundOfALargeVolumeFitsOnANearlyFullDisk() throws Exception {
        mountDisks("ext4", "ext4");
        python(data("a"), "put('db', noise(40 * M)); put('log', noise(20 * M))");
        runRound();
        python(disks.resolve("to"), BALLAST.formatted(25));
        python(data("a"), "put('db', noise(M), M); os.rename('log', 'old'); put('next', bytes(20 * M))");

        runRoundWithPause("put('db', b'x', 0)");

        assertEqual();
    }

    @Test
    void anIdleVolumeIsNotPausedButWritesThroughAnExistingMmapAreReplicated() throws Exception {
        mountDisks("ext4", "ext4");
        Process service = Copies.startPython(
                data("a"),
                "put('db', noise(M)); mapped = mmap.mmap(os.open('db', os.O_RDWR), 0)\n"
                        + ("mapped[:8] = noise(8)" + SETTLE.formatted("db") + "\nprint(); input()\n").repeat(3));
        try {
            for (int turn = 0; turn < 3; turn++) {
                assertThat(service.inputReader().readLine()).isEmpty();
                runRound();
                assertEqual();
                assertThat(runRound()).isLessThan(200);
                service.outputWriter().append('\n').flush();
            }
        } finally {
            service.destroyForcibly().waitFor();
        }
        assertThat(pauses).isZero();
    }

    @Test
    void sqliteWithWalAndMmapIsConsistentAfterEachRound() throws Exception {
        mountDisks("ext4", "ext4");
        Process service = Copies.startPython(data("a"), """
                import sqlite3, time
                db = sqlite3.connect('db')
                db.executescript('pragma journal_mode=wal; pragma mmap_size=99999999; pragma synchronous=off;'
                    'pragma wal_autocheckpoint=100; create table t(n, pad); create index i on t(n)')
                with db: db.executemany('insert into t values (0, randomblob(900))', [()] * 5000)
                print()
                while True:
                    time.sleep(0.001)
                    with db: db.executemany('update t set n = n + ? where rowid = ?', [(n, random.randint(1, 5000)) for n in (1, -1)])
                """);
        try {
            assertThat(service.inputReader().readLine()).isEmpty();
            String pid = Long.toString(service.pid());
            beforePause = () ->
                    run(disks, "sh", "-c", "kill -STOP $0; until grep -q stopped /proc/$0/status; do :; done", pid);
            afterPause = () -> run(disks, "sh", "-c", "kill -CONT $0", pid);
            for (int turn = 0; turn < 5; turn++) {
                runRound();
                assertThat(python(disks, """
                        import sqlite3
                        db = sqlite3.connect(shutil.copytree('to/a/_data', 'tried%d') + '/db')
                        print(*db.execute('select *, (select sum(n) || " " || count(*) from t) from pragma_integrity_check').fetchone())
                        """.formatted(turn))).isEqualTo("ok 0 5000\n");
            }
        } finally {
            service.destroyForcibly().waitFor();
        }
    }

    @Test
    void aCrashAfterAnyStepLeavesAllVolumesAtTheSameRound() throws Exception {
        mountDisks("ext4", "ext4");
        volumes = List.of("a", "b");
        python(
                data("a"),
                "os.mkdir('d'); put('d/moved', noise(M)); put('x', noise(M)); put('y', noise(M)); put('small', b'1')");
        python(data("b"), "put('log', noise(M))");
        runRound();
        List<String> before = describeVolumes("from");
        python(
                data("a"),
                "os.renames('d/moved', 'e/moved'); put('d', b'file'); os.truncate('x', M // 2); put('y', b'1', 5)");
        python(data("b"), "put('log', noise(9000), M)");
        Map<Long, Set<List<String>>> found = new TreeMap<>();
        Path crashed = Files.createDirectory(disks.resolve("crashed"));
        Path killed = disks.resolve("killed");
        afterStep = () -> {
            run(
                    disks,
                    "sh",
                    "-ec",
                    "cp to.img crashed.img; mount -o loop crashed.img crashed; mkdir killed; mount -t tmpfs none killed; cp -a to/. killed");
            try {
                for (String disk : List.of("crashed", "killed")) {
                    StandbyCopy left = standby(disk, () -> {});
                    left.prepareForFailover();
                    assertThat(left.completeVolumes()).containsExactly("a", "b");
                    found.computeIfAbsent(left.lastRound().number(), _ -> new HashSet<>())
                            .add(describeVolumes(disk));
                }
            } finally {
                HostMounts.unmount(crashed);
                HostMounts.unmount(killed);
                Files.delete(killed);
                Files.delete(disks.resolve("crashed.img"));
            }
        };
        runRoundWithPause(
                "put('x', b'2', M); os.rename('x', 't'); os.rename('y', 'x'); os.rename('t', 'y'); put('small', b'2')");
        assertThat(found).isEqualTo(Map.of(1L, Set.of(before), 2L, Set.of(describeVolumes("from"))));
    }

    @Test
    void aSourceThatFailsOrAFullDiskLeavesTheStandbyAsItWas() throws Exception {
        mountDisks("ext4", "ext4");
        python(data("a"), "put('db', noise(20 * M))");
        runRound();
        List<String> before = describeVolumes("to");
        for (String disk : List.of("from", "to")) {
            python(disks.resolve(disk), BALLAST.formatted(25));
            assertThatThrownBy(() -> runRoundWithPause("put('db', noise(20 * M), 0)"))
                    .isInstanceOfSatisfying(
                            CopyRefusedException.class,
                            refused -> assertThat(refused.isDiskFull()).isEqualTo(disk.equals("to")));
            assertThat(describeVolumes("to")).isEqualTo(before);
            assertThat(Files.getFileStore(disks.resolve(disk)).getUsableSpace()).isGreaterThan(24 << 20);
            Files.delete(disks.resolve(disk + "/ballast"));
        }
        afterPause = () -> {
            throw new IOException("the source ends");
        };
        assertThatThrownBy(() -> runRoundWithPause("put('new', b'')")).hasMessage("the source ends");
        assertThat(describeVolumes("to")).isEqualTo(before);
        afterPause = () -> {};
        runRound();
        assertEqual();
    }

    @ParameterizedTest
    @CsvSource({
        "rm -r a, false",
        "rm a/_data/*, false",
        "rm state, false",
        "echo x >> a/_data/db; rm a/_data/small, true"
    })
    void theNextRoundRepairsAnExternallyModifiedStandby(String damage, boolean seemsWhole) throws Exception {
        mountDisks("ext4", "ext4");
        python(data("a"), "put('db', noise(M)); put('small', b'1')");
        runRound();
        run(disks.resolve("to"), "sh", "-ec", damage);
        assertThat(standby("to", afterStep).completeVolumes().contains("a")).isEqualTo(seemsWhole);
        runRound();
        assertEqual();
    }

    @Test
    void anExternallyModifiedStandbyIsRejectedForFailover() throws Exception {
        mountDisks("ext4", "ext4");
        python(data("a"), "os.mkdir('empty'); put('db', noise(M)); put('small', b'1')");
        runRound();
        StandbyCopy standby = standby("to", afterStep);
        for (String damage : List.of("rm small", "rmdir empty", "echo x >> db")) {
            run(disks.resolve("to/a/_data"), "sh", "-ec", damage);

            assertThatThrownBy(standby::prepareForFailover).hasMessageContaining("changed or deleted its files");

            runRound();
            standby.prepareForFailover();
        }
    }

    @Test
    void aHostileSourceReachesNothingOutside() throws Exception {
        mountDisks("ext4", "ext4");
        Path outside = Files.createDirectory(disks.resolve("to/outside"));
        Files.writeString(outside.resolve("marker"), "untouched");
        python(data("a"), "os.symlink('../../outside', 'directory'); os.symlink('../../outside/marker', 'link')");
        List<String> before = Copies.describeTree(outside);
        for (String path : List.of("../../outside/marker", "directory/marker", "link")) {
            for (Change change : List.of(Change.CREATE, Change.LINK, Change.PATCH, Change.FINISH, Change.DELETE)) {
                runRound();
                assertEqual();
                try (var connection = Connection.open()) {
                    TransferConnection wire = TransferConnection.over(connection.source(), TransferConnection.TIMEOUT);
                    TransferThread.start(() -> wire.run(() -> attack(change, path, wire.out)));
                    TransferThread.start(() -> standby("to", afterStep).receive(++rounds, volumes, connection.target()))
                            .thread()
                            .join();
                }
                assertThat(Copies.describeTree(outside)).as(change + " " + path).isEqualTo(before);
                assertThat(Files.getAttribute(outside.resolve("marker"), "unix:nlink"))
                        .isEqualTo(1);
            }
        }
    }

    private static void attack(Change change, String path, DataOutputStream out) throws IOException {
        out.writeBoolean(false);
        change.write(out, change == Change.LINK ? "stolen" : path);
        switch (change) {
            case LINK -> FileEntry.writePath(out, path);
            case PATCH -> out.write(new byte[17]);
            case CREATE, FINISH -> {
                new Attributes(0100777, 7, 7, 0, 0, new Attributes.Device(0, 0), "", Map.of("trusted.a", new byte[1]))
                        .write(out);
                out.write(new byte[change == Change.CREATE ? 1 : 16]);
            }
            case DELETE, SUMS, KEPT, ROOM, END -> {}
        }
        Change.END.write(out, "");
        out.write(new byte[25]);
    }

    @Test
    void aFinalRoundWorksFromAReadOnlyDisk() throws Exception {
        mountDisks("ext4", "ext4");
        python(data("a"), Copies.CREATE_ALL_FILE_TYPES);
        runRound();
        python(data("a"), Copies.MODIFY_FILES);
        assertThat(WriteProbe.findFailure(data("a"))).isEmpty();
        run(disks, "sh", "-ec", "sync -f from; mount -o remount,abort,errors=remount-ro from");
        String failure = WriteProbe.findFailure(data("a")).orElseThrow();
        Assumptions.assumeTrue(
                failure.equals("read-only file system"), "this kernel reads nothing from an aborted ext4, as 6.12");
        isStopped = true;
        pauses = 0;

        runRound();

        assertEqual();
        assertThat(pauses).isZero();
        assertThat(StandbyCopy.isUnchanged(disks.resolve("to/a"))).isTrue();
        python(disks.resolve("to/a/_data"), "put('row', b'x')");
        assertThat(StandbyCopy.isUnchanged(disks.resolve("to/a"))).isFalse();
    }
}
