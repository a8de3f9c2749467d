package io.panal.volumes.transfer;

import static io.panal.volumes.transfer.Copies.assertCopied;
import static io.panal.volumes.transfer.Copies.python;
import static io.panal.volumes.transfer.Copies.run;
import static io.panal.volumes.transfer.Copies.runPass;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.panal.containers.specification.Subvolumes;
import io.panal.containers.specification.Volumes;
import io.panal.kernel.system.HostMounts;
import io.panal.kernel.testing.RequiresRoot;
import io.panal.volumes.transfer.Copies.Connection;
import io.panal.volumes.transfer.Copies.TransferThread;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicLong;
import java.util.logging.Handler;
import java.util.logging.Level;
import java.util.logging.LogRecord;
import java.util.logging.Logger;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Tests volume transfers between real file systems. `ext4`, `btrfs` and `btrfs2` are on separate loop devices, so
/// that a flush affects only the file system under test.
@RequiresRoot
class VolumeTransferTest {
    private static final Logger SENDER_LOG = Logger.getLogger(VolumeSender.class.getName());
    private static final List<String> DISKS = List.of("ext4", "btrfs", "btrfs2");

    @TempDir
    static Path disks;

    /// The repair warnings that the sender has logged. Tests assert that the list is empty, because a repair would
    /// hide a bug in the normal copy path.
    private final List<String> repairs = new ArrayList<>();

    private final Handler repairRecorder = new Handler() {
        @Override
        public void publish(LogRecord line) {
            if (line.getLevel().equals(Level.WARNING)) {
                repairs.add(line.getMessage());
            }
        }

        @Override
        public void flush() {}

        @Override
        public void close() {}
    };

    @BeforeAll
    static void mountDisks() throws Exception {
        HostMounts.mount("tmpfs", "tmpfs", Files.createDirectory(disks.resolve("tmpfs")), List.of());
        for (String disk : DISKS) {
            String script = "truncate -s 2G $0.img; mkfs.$1 -q $2 $0.img; mkdir $0; mount -o loop $0.img $0";
            boolean isExt4 = disk.equals("ext4");
            run(disks, "sh", "-ec", script, disk, isExt4 ? "ext4" : "btrfs", isExt4 ? "-Elazy_journal_init" : "-K");
        }
    }

    @AfterAll
    static void unmountDisks() throws IOException {
        HostMounts.unmount(disks.resolve("tmpfs"));
        for (String disk : DISKS) {
            HostMounts.unmount(disks.resolve(disk));
        }
    }

    @BeforeEach
    void recordRepairs() {
        SENDER_LOG.addHandler(repairRecorder);
    }

    @AfterEach
    void nothingWasRepaired() {
        SENDER_LOG.removeHandler(repairRecorder);
        assertThat(repairs).isEmpty();
    }

    private static Path createTempDirectory(String disk) throws IOException {
        return Files.createTempDirectory(disks.resolve(disk), "a place ");
    }

    private static Path createVolume(String disk, String script) throws Exception {
        Path data = new Volumes(createTempDirectory(disk))
                .ensure(Volumes.RequestedVolume.of("db"), Map.of())
                .data();
        python(data, script);
        return data;
    }

    private static VolumeSender sender(Path data) {
        return new VolumeSender(data, data.resolveSibling("scratch"));
    }

    @ParameterizedTest
    @CsvSource({"ext4, ext4", "btrfs, btrfs2", "ext4, btrfs", "btrfs, ext4"})
    void allFilesAndAttributesArePreservedAndTheLastPassSendsOnlyChanges(String from, String to) throws Exception {
        Path data = createVolume(from, Copies.CREATE_ALL_FILE_TYPES + "put('still', noise(8 * M))");
        Path staging = createTempDirectory(to);

        try (var sender = sender(data)) {
            runPass(Pass.FIRST, sender, staging);
            python(data, Copies.MODIFY_FILES);
            assertThat(runPass(Pass.LAST, sender, staging)).isLessThan(3 << 20);
        }

        assertCopied(data, staging);
        assertThat(python(staging, "print(os.stat('_data/holes').st_blocks < 100)"))
                .contains("True");
        assertThat(Subvolumes.isSubvolume(staging.resolve("_data"))).isEqualTo(to.startsWith("btrfs"));
        assertThat(data.resolveSibling("scratch")).doesNotExist();
        Files.writeString(staging.resolve("_data/written"), "a task can write");
    }

    @ParameterizedTest
    @ValueSource(strings = {"ext4", "btrfs"})
    void anEmptyVolumeIsCopiedOnThisHostWithoutAFirstPass(String disk) throws Exception {
        Path data = createVolume(disk, "os.chown('.', 70, 71); os.chmod('.', 0o700)");
        Path staging = createTempDirectory(disk).resolve("new");

        try (var sender = sender(data)) {
            sender.copyTo(Pass.LAST, staging);
        }

        assertCopied(data, staging);
    }

    @Test
    void rsyncNeedsLittleMemoryForThousandsOfDirectories() throws Exception {
        Path data = createVolume("tmpfs", "for n in range(4000): os.mkdir(str(n)); open(f'{n}/f', 'w').write('x')");
        Path staging = createTempDirectory("tmpfs");
        long peakKibibytes = 0;

        try (var sender = sender(data)) {
            var copy = new FutureTask<>(() -> runPass(Pass.FIRST, sender, staging));
            Thread copying = Thread.ofVirtual().start(copy);
            while (!copying.join(Duration.ofMillis(20))) {
                for (ProcessHandle process : Copies.sandboxedProcesses(disks)) {
                    peakKibibytes = Math.max(peakKibibytes, readPeakKibibytes(process));
                }
            }
            assertThat(copy.get()).isPositive();
        }

        assertThat(staging.resolve("_data/3999/f")).hasContent("x");
        assertThat(peakKibibytes).isBetween(1L, 64L * 1024);
    }

    /// Returns the peak resident memory of a process; 0 if the process has exited.
    private static long readPeakKibibytes(ProcessHandle process) {
        try {
            return Files.readAllLines(Path.of("/proc/" + process.pid(), "status")).stream()
                    .filter(line -> line.startsWith("VmHWM:"))
                    .mapToLong(line -> Long.parseLong(line.replaceAll("\\D", "")))
                    .sum();
        } catch (IOException exited) {
            return 0;
        }
    }

    @ParameterizedTest
    @CsvSource({"ext4, ext4", "btrfs, btrfs"})
    void aNewSenderResumesACancelledTransfer(String from, String to) throws Exception {
        Path data = createVolume(from, Copies.CREATE_ALL_FILE_TYPES + "put('big', noise(20 * M))");
        Path staging = createTempDirectory(to);
        try (var connection = Connection.open()) {
            TransferThread sending = TransferThread.start(() -> sender(data).send(Pass.FIRST, connection.source()));
            Progress cancelling = (done, total) -> {
                if (done > total / 2) {
                    sending.thread().interrupt();
                }
            };
            TransferThread receiving = TransferThread.start(
                    () -> VolumeReceiver.receive(Pass.FIRST, connection.target(), staging, cancelling));
            assertThat(sending.failure()).isInstanceOf(InterruptedException.class);
            assertThat(receiving.failure()).isExactlyInstanceOf(IOException.class);
        }
        assertThat(Copies.sandboxedProcesses(disks)).isEmpty();

        runPass(Pass.FIRST, sender(data), staging);
        python(data, Copies.MODIFY_FILES);
        assertThat(runPass(Pass.LAST, sender(data), staging)).isLessThan(3 << 20);
        assertCopied(data, staging);

        // The target's response was lost, and the service has run again.
        python(data, "put('big', b'again', 9 * M)");
        runPass(Pass.LAST, sender(data), staging);
        assertCopied(data, staging);
    }

    /// Verifies that the last pass detects every kind of change, while skipping unchanged directories. Each
    /// directory gets a different kind of change between the passes; `still` gets no change, and must be skipped.
    @Test
    void theLastPassDetectsEveryChangeInAPreviouslyIdleDirectory() throws Exception {
        Path data = createVolume("ext4", """
            import time
            for top in ['still', 'written', 'mapped', 'renamed', 'swapped', 'linked', 'deleted', 'owned', 'spoilt', 'o[d]d*']:
                os.makedirs(top + '/inner')
                for number in range(2000 if top == 'still' else 40): put('%s/inner/%d' % (top, number), noise(50))
            """);
        Path staging = createTempDirectory("ext4");
        Process service = Copies.startPython(data, """
            import time
            mapped = mmap.mmap(os.open('mapped/inner/1', os.O_RDWR), 0); mapped[:1] = b'a'
            while time.time() - os.stat('mapped/inner/1').st_ctime < 1.1: time.sleep(0.05)
            print(); input()
            mapped[:1] = b'b'
            before = os.stat('written/inner/1'); put('written/inner/1', b'x', 0); os.utime('written/inner/1', ns=(0, before.st_mtime_ns))
            os.rename('renamed', 'other'); os.rename('swapped', 'renamed'); os.link('linked/inner/1', 'outside')
            os.remove('deleted/inner/1'); os.chown('owned/inner/1', 7, 7)
            """);
        service.getInputStream().read();
        var flushes = new AtomicLong();
        try (var sender =
                new VolumeSender(data, data.resolveSibling("scratch"), Optional.of(flushes::incrementAndGet))) {
            runPass(Pass.FIRST, sender, staging);
            service.getOutputStream().write('\n');
            service.getOutputStream().close();
            assertThat(service.waitFor()).isZero();
            python(staging, "put('_data/spoilt/inner/1', b'x', 0)");

            assertThat(runPass(Pass.LAST, sender, staging))
                    .as("less than the entries of `still`")
                    .isLessThan(100_000);
        }

        assertCopied(data, staging);
        assertThat(flushes).hasValue(1);
    }

    @Test
    void aWriteThroughAnExistingMmapIsCopied() throws Exception {
        Path data = createVolume("ext4", "put('large', noise(M)); put('small', noise(4096))");
        Path staging = createTempDirectory("btrfs");
        Process service = Copies.startPython(data, """
                import time
                maps = [mmap.mmap(os.open(name, os.O_RDWR), 0) for name in ['large', 'small']]
                for each in maps: each[:5] = b'first'
                while time.time() - os.stat('small').st_ctime < %d / 1000: time.sleep(0.05)
                print(); input()
                for each in maps: each[:5] = b'later'
                """.formatted(FileSyncSource.SETTLING_TIME.toMillis() + 50));
        service.getInputStream().read();

        try (var sender = sender(data)) {
            runPass(Pass.FIRST, sender, staging);
            service.getOutputStream().write('\n');
            service.getOutputStream().close();
            assertThat(service.waitFor()).isZero();
            runPass(Pass.LAST, sender, staging);
        }

        assertCopied(data, staging);
    }

    @Test
    void aCopyThatChangedBetweenThePassesIsRepaired() throws Exception {
        Path data = createVolume("ext4", "put('large', noise(M)); put('small', b'abc'); os.mkdir('d')");
        Path staging = createTempDirectory("ext4");

        try (var sender = sender(data)) {
            runPass(Pass.FIRST, sender, staging);
            python(staging.resolve("_data"), """
                    for name in ['large', 'small']:
                        before = os.stat(name); put(name, b'X', 1); os.utime(name, ns=(0, before.st_mtime_ns))
                    # rsync does not see these, so only the verification finds them.
                    for name in ['d', 'small']: os.setxattr(name, 'trusted.stale', b'1')
                    """);
            runPass(Pass.LAST, sender, staging);
        }

        assertCopied(data, staging);
        assertThat(repairs).hasSize(1);
        repairs.clear();
    }

    @Test
    void filesMayBeCreatedAndDeletedDuringTheFirstPass() throws Exception {
        Path data = createVolume("tmpfs", "put('large', noise(M)); put('linked', b'x')");
        Path staging = createTempDirectory("tmpfs");
        Process service = Copies.startPython(data, """
                import time
                print()
                while True:
                    name = 'n%d' % random.randrange(50)
                    if os.path.isdir(name) and not os.path.islink(name): shutil.rmtree(name)
                    elif os.path.lexists(name): os.remove(name)
                    else: random.choice([lambda: put(name, noise(random.randrange(M // 2))), lambda: os.symlink('/usr', name),
                                         lambda: os.makedirs(name + '/bin'), lambda: os.link('linked', name)])()
                    os.truncate('large', random.randrange(33 * M, 40 * M)); put('large', noise(9), random.randrange(33 * M))
                    time.sleep(0.003)
                """);
        service.getInputStream().read();

        try (var sender = sender(data)) {
            try {
                runPass(Pass.FIRST, sender, staging);
                assertThat(service.isAlive()).isTrue();
            } finally {
                service.destroyForcibly().waitFor();
            }
            runPass(Pass.LAST, sender, staging);
        }

        assertCopied(data, staging);
    }

    @Test
    void aWriterDuringTheLastPassFailsItOnBothSides() throws Exception {
        Path data = createVolume("tmpfs", "put('counter', b'0' * 9)");
        Path staging = createTempDirectory("tmpfs");
        var reports = new AtomicLong();
        Progress writing = (_, _) -> {
            try {
                // Keeps the size unchanged, so that rsync reports no error.
                String text = "%09d".formatted(reports.incrementAndGet());
                Files.writeString(data.resolve("counter"), text, StandardOpenOption.WRITE);
                Files.setLastModifiedTime(data.resolve("counter"), FileTime.fromMillis(reports.get()));
            } catch (IOException failure) {
                throw new UncheckedIOException(failure);
            }
        };

        try (var connection = Connection.open()) {
            TransferThread sending = TransferThread.start(() -> sender(data).send(Pass.LAST, connection.source()));
            TransferThread receiving = TransferThread.start(
                    () -> VolumeReceiver.receive(Pass.LAST, connection.target(), staging, writing));

            assertThat(sending.failure()).hasMessageContaining("the copy differs from the volume");
            assertThat(receiving.failure()).hasMessageContaining("the copy differs from the volume");
        }
        repairs.clear();
    }

    @Test
    void theNoCowAttributeIsPreserved() throws Exception {
        Path data = createVolume("btrfs", """
                os.mkdir('d'); put('alone', b''); os.system('chattr +C d alone')
                put('d/table', noise(M)); put('alone', b'content', 0); put('plain', b'content')
                """);
        Path staging = createTempDirectory("btrfs2");

        try (var sender = sender(data)) {
            runPass(Pass.FIRST, sender, staging);
            runPass(Pass.LAST, sender, staging);
        }

        assertCopied(data, staging);
        assertThat(run(staging.resolve("_data"), "lsattr", "-d", "d", "d/table", "alone", "plain"))
                .matches("-+C-+ d\n-+C-+ d/table\n-+C-+ alone\n-+ plain\n");
    }

    @Test
    void aNestedSubvolumeIsRefusedAndDeletedWithItsVolume() throws Exception {
        Path data = createVolume("btrfs", "os.mkdir('d')");
        Subvolumes.snapshot(data, data.resolve("d/inner"));

        assertThatThrownBy(() -> runPass(Pass.FIRST, sender(data), createTempDirectory("btrfs2")))
                .isInstanceOf(CopyRefusedException.class)
                .hasMessageContaining("d/inner in the volume is a nested subvolume");

        assertThat(Subvolumes.findNested(data)).contains("d/inner");
        new Volumes(data.getParent().getParent()).remove("db");
        assertThat(data.getParent()).doesNotExist();
    }

    @ParameterizedTest
    @CsvSource({
        "20m, 1, the target's disk has",
        "60m, 1, became full during|must keep",
        "60m, 100, became full during|must keep"
    })
    void aFullTargetRefusesOnBothSides(String size, int files, String words) throws Exception {
        Path data = createVolume("ext4", "for i in range(%d): put(str(i), noise(10 * M // %<d))".formatted(files));
        Path staging = createTempDirectory("ext4");
        HostMounts.mount("tmpfs", "small", staging, List.of("size=" + size));
        var reports = new AtomicLong();
        Progress shrinking = (_, _) -> {
            try {
                if (reports.getAndIncrement() == 0) {
                    run(staging, "mount", "-o", "remount,size=1m", staging.toString());
                }
            } catch (IOException | InterruptedException failure) {
                throw new IllegalStateException(failure);
            }
        };

        try (var connection = Connection.open()) {
            TransferThread sending = TransferThread.start(() -> sender(data).send(Pass.FIRST, connection.source()));
            TransferThread receiving = TransferThread.start(
                    () -> VolumeReceiver.receive(Pass.FIRST, connection.target(), staging, shrinking));

            for (TransferThread side : List.of(sending, receiving)) {
                assertThat(side.failure())
                        .isInstanceOf(CopyRefusedException.class)
                        .hasMessageFindingMatch(words)
                        .hasMessageContaining("or choose another node");
            }
        } finally {
            HostMounts.unmount(staging);
        }
    }
}
