package io.panal.consensus.log;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.panal.consensus.identity.NodeRole;
import io.panal.consensus.log.Cluster.MemberUnderTest;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Verifies that a Raft member never runs with corrupt files, and that a leader never sends corrupt files.
class DamageTest {
    private static final int ENTRIES = 20;
    private static final String SNAPSHOT = "snapshot\\.\\d+_\\d+";
    private static final String OPEN_SEGMENT = "log_inprogress_\\d+";
    /// The four-byte patterns with which the tests corrupt files. The second pattern makes a length field point
    /// beyond the end of the file.
    private static final List<byte[]> GARBAGE = List.of(
            new byte[] {-1, -1, -1, -1}, new byte[] {-1, -1, 1, 8}, new byte[4], new byte[] {'X', 'X', 'X', 'X'});

    @TempDir
    private Path directory;

    private Cluster cluster;
    private MemberUnderTest first;

    @BeforeEach
    void bootstrap() throws IOException {
        cluster = new Cluster(directory);
        first = cluster.bootstrap("a");
    }

    @AfterEach
    void close() {
        cluster.close();
    }

    private static List<Path> files(MemberUnderTest member, String name) {
        try (Stream<Path> all = Files.walk(member.directory)) {
            return all.filter(file -> file.getFileName().toString().matches(name))
                    .sorted()
                    .toList();
        } catch (IOException | UncheckedIOException _) {
            // Ratis has just renamed a file.
            return files(member, name);
        }
    }

    private Path file(String name) {
        return files(first, name).getFirst();
    }

    private static byte[] withBytesOverwritten(byte[] bytes, int at, byte[] garbage) {
        byte[] changed = bytes.clone();
        System.arraycopy(garbage, 0, changed, at, garbage.length);
        return changed;
    }

    private static void damage(Path file) throws IOException {
        byte[] bytes = Files.readAllBytes(file);
        Files.write(file, withBytesOverwritten(bytes, bytes.length / 2, GARBAGE.getLast()));
    }

    private void write(int count, int bytes) throws InterruptedException {
        for (int i = 0; i < count; i++) {
            cluster.write(i + "x".repeat(bytes));
        }
    }

    private void takeSnapshot() {
        long last = first.consensus.info().orElseThrow().getLastAppliedIndex();
        first.consensus.snapshots().takeAndPurgeAll();
        Cluster.await(
                "the snapshot",
                () -> !first.consensus.snapshots().isFullPurgePending()
                        && first.consensus
                                        .division()
                                        .orElseThrow()
                                        .getStateMachine()
                                        .getLatestSnapshot()
                                        .getIndex()
                                >= last);
    }

    /// Writes entries and compacts the log, so that only the snapshot contains the entries.
    ///
    /// The restart begins a new term and thus a new segment, so the snapshot replaces the previous segment.
    private void writeAndCompactEntries() throws Exception {
        write(ENTRIES, 100);
        first.restartAfterClose();
        Cluster.await("the lead", first.consensus::isLeader);
        takeSnapshot();
        Cluster.await("the purge", () -> files(first, "log_0-\\d+").isEmpty());
    }

    /// Verifies that a long run of zeros at the end of the open segment does not count as corruption.
    ///
    /// A key rotation writes entries of 1.25 MiB, and Ratis preallocates as much space ahead. Ratis truncates the
    /// unused space only when closing the file.
    @Test
    void aMemberStartsAfterACrashWithALargePreallocatedSegmentTail() throws Exception {
        write(2, 5 << 18);
        first.consensus.close();
        Files.write(file(OPEN_SEGMENT), new byte[9 << 18], StandardOpenOption.APPEND);

        first.restartAfterClose();

        Cluster.await("the lead", first.consensus::isLeader);
        write(1, 100);
    }

    @Test
    void fourCorruptBytesAreDetectedAtEveryOffsetOfTheLog() throws Exception {
        write(6, 150);
        cluster.write("");
        cluster.stop(first);
        Path file = file(OPEN_SEGMENT);
        byte[] intact = Files.readAllBytes(file);
        SegmentFile segment = SegmentFile.of(file).orElseThrow();

        // The length of the very last entry can be damaged so that it looks like an interrupted write.
        int checked = intact.length - 100;
        for (byte[] garbage : GARBAGE) {
            for (int at = 0; at < checked; at++) {
                byte[] damaged = withBytesOverwritten(intact, at, garbage);
                if (!Arrays.equals(damaged, intact)) {
                    Files.write(file, damaged);
                    assertThatThrownBy(segment::verify, "%s at %d", Arrays.toString(garbage), at)
                            .isInstanceOf(DamagedLogException.class);
                    assertThat(Files.readAllBytes(file)).isEqualTo(damaged);
                }
            }
        }
    }

    @ParameterizedTest(name = "in a file that ends with {0} zeros")
    @ValueSource(ints = {0, 1 << 20})
    void aTornWriteAfterAPowerFailureIsNotCorruption(int zeros) throws Exception {
        cluster.write("acknowledged");
        cluster.stop(first);
        byte[] noted = Files.readAllBytes(file("last-entry"));
        first.restart();
        write(1, 5000);
        cluster.stop(first);
        Files.write(file("last-entry"), noted);
        Path file = file(OPEN_SEGMENT);
        Files.write(file, Arrays.copyOf(Arrays.copyOf(Files.readAllBytes(file), 4096), 4096 + zeros));

        first.restart();
        cluster.write("after");

        assertThat(first.state.all()).containsExactly("acknowledged", "after");
    }

    @ParameterizedTest
    @ValueSource(strings = {OPEN_SEGMENT, SNAPSHOT, "raft-meta\\.conf", "member", "data-keys"})
    void aMemberDoesNotStartWithADamagedFileAndNamesIt(String name) throws Exception {
        write(3, 100);
        takeSnapshot();
        cluster.stop(first);
        Path file = file(name);
        byte[] intact = Files.readAllBytes(file);
        damage(file);

        assertThatThrownBy(first::restart)
                .isInstanceOf(DamagedLogException.class)
                .hasMessageContaining(file + " ");

        assertThat(first.events).noneMatch(event -> event.startsWith("failed"));
        Files.write(file, intact);
        first.restart();
        cluster.write("after");
        assertThat(first.state.all()).hasSize(4);
    }

    @ParameterizedTest
    @ValueSource(strings = {OPEN_SEGMENT, "raft-meta", "member", "data-keys"})
    void aMemberDoesNotStartWithoutOneOfItsFiles(String name) throws Exception {
        write(1, 1);
        cluster.stop(first);
        Files.delete(file(name));

        assertThatThrownBy(first::restart)
                .isInstanceOf(DamagedLogException.class)
                .hasMessageContaining("missing");
    }

    @ParameterizedTest
    @ValueSource(strings = {"term=0\nvotedFor=", "term=X\nvotedFor=", "tXXX=1\nvotedFor=", "term=1", ""})
    void aMemberWithCorruptVoteMetadataDoesNotStart(String content) throws Exception {
        write(1, 1);
        cluster.stop(first);
        Files.writeString(file("raft-meta"), content);

        assertThatThrownBy(first::restart)
                .isInstanceOf(DamagedLogException.class)
                .hasMessageContaining("raft-meta");
    }

    @Test
    void aTruncatedLogCountsAsCorrupt() throws Exception {
        write(10, 1000);
        cluster.stop(first);
        Path file = file(OPEN_SEGMENT);
        Files.write(file, Arrays.copyOf(Files.readAllBytes(file), 4096));

        assertThatThrownBy(first::restart)
                .isInstanceOf(DamagedLogException.class)
                .hasMessageContaining("are missing");

        Files.delete(file("last-entry"));
        first.restart();
        Cluster.await("the rest", () -> first.state.all().size() == 3);
    }

    @Test
    void twoLogsInOneDirectoryCountAsCorruption() throws Exception {
        cluster.stop(first);
        Files.createDirectory(first.directory.resolve("log").resolve("727dfd99-0000-3b9a-9b49-e23e74148c3c"));

        assertThatThrownBy(first::restart)
                .isInstanceOf(DamagedLogException.class)
                .hasMessageContaining("backup");
    }

    @Test
    void peerAddressesAreRecoveredIfTheirFileIsCorrupt() throws Exception {
        MemberUnderTest second = cluster.join("b");
        cluster.write("before");
        cluster.stop(first);
        damage(file("addresses"));

        first.restart();

        assertThat(first.consensus.addresses()).containsEntry(second.nodeId, "127.0.0.1:" + second.port);
    }

    @Test
    void aSnapshotIsLoadedDespiteACorruptChecksumFile() throws Exception {
        writeAndCompactEntries();
        cluster.stop(first);
        Files.writeString(file(SNAPSHOT + "\\.md5"), "XXXX");

        first.restart();

        Cluster.await("the state", () -> first.state.all().size() == ENTRIES);
    }

    @ParameterizedTest(name = "after {0} more entries")
    @ValueSource(ints = {0, 1})
    void aLeaderReplacesItsDamagedSnapshotBeforeItSendsIt(int more) throws Exception {
        writeAndCompactEntries();
        write(more, 1);
        damage(file(SNAPSHOT));

        MemberUnderTest joined = cluster.join("b");

        Cluster.await("the state", () -> joined.state.all().equals(first.state.all()));
        assertThat(files(joined, ".*corrupt.*")).isEmpty();
        cluster.stop(joined);
        first.restartAfterClose();
        Cluster.await("the leader's own state", () -> first.state.all().size() == ENTRIES + more);
    }

    @Test
    void aLeaderReplacesADamagedSegmentThatAFollowerNeeds() throws Exception {
        // Only the last two segments of 8 MB stay in memory.
        for (int i = 0; i < 35; i++) {
            cluster.write(i + " ".repeat(1 << 20));
        }
        Path oldest = file("log_0-\\d+");
        damage(oldest);

        MemberUnderTest joined = cluster.join("b");

        Cluster.await("the state", () -> joined.state.all().equals(first.state.all()));
        Cluster.await("the end of the damaged file", () -> !Files.exists(oldest));
    }

    @Test
    void aNodeThatLostItsLogDoesNotAcknowledgeForItsPreviousMembership() throws Exception {
        MemberUnderTest second = cluster.join("b");
        cluster.write("before");
        cluster.stop(second);
        second.consensus = Consensus.join(
                second.settings(),
                first.consensus.joiningInformation(),
                second.newStateAndListener(),
                second.securePort());

        assertThat(first.consensus.submit(first.term, new byte[1])).isNotInstanceOf(Submission.Committed.class);
        assertThat(second.state.all()).isEmpty();
    }

    @Test
    void aFollowerDeletesTheFilesOfFailedSnapshotTransfers() throws Exception {
        writeAndCompactEntries();
        MemberUnderTest joining = cluster.createNode("b", NodeRole.MANAGER);
        joining.consensus = Consensus.join(
                joining.settings(),
                first.consensus.joiningInformation(),
                joining.newStateAndListener(),
                joining.securePort());
        var storage = joining.consensus.division().orElseThrow().getRaftStorage();
        Path failed = storage.getStorageDir().getTmpDir().toPath().resolve("snapshot-earlier");
        Files.writeString(Files.createDirectories(failed).resolve("snapshot.1_7.corrupt"), "x");

        first.consensus.addMember(joining.consensus.self(), joining.consensus.newestKey());

        Cluster.await("the state", () -> joining.state.all().size() == ENTRIES);
        assertThat(failed).doesNotExist();
    }
}
