package io.panal.consensus.log;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.panal.consensus.identity.EncryptionKey;
import io.panal.consensus.identity.NodeRole;
import io.panal.consensus.log.Cluster.MemberUnderTest;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.apache.ratis.util.LifeCycle;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Verifies the rotation of the data keys that encrypt the Raft log, with real files.
class KeyRotationTest {
    private static final long PURPOSE = 7;

    @TempDir
    private Path directory;

    private Cluster cluster;

    @BeforeEach
    void makeCluster() {
        cluster = new Cluster(directory);
    }

    @AfterEach
    void closeCluster() {
        cluster.close();
    }

    private static DataKeys keys(MemberUnderTest member) {
        return member.consensus.joiningInformation().keys();
    }

    private static List<Path> files(MemberUnderTest member, String pattern) {
        List<Path> found = new ArrayList<>();
        Cluster.await("a look at all files while none goes", () -> {
            found.clear();
            try (Stream<Path> all = Files.walk(member.directory.resolve("log"))) {
                all.filter(path -> path.getFileName().toString().matches(pattern))
                        .forEach(found::add);
                return true;
            } catch (IOException | UncheckedIOException gone) {
                return false;
            }
        });
        return found;
    }

    /// Returns whether a log segment or a snapshot of the member contains `piece`.
    ///
    /// A file that is deleted during the read counts as a match, so that the test checks again.
    private static boolean logFilesContain(MemberUnderTest member, String piece) {
        try {
            for (Path file : files(member, "(log_|snapshot).*")) {
                if (Files.readString(file, StandardCharsets.ISO_8859_1).contains(piece)) {
                    return true;
                }
            }
            return false;
        } catch (IOException | UncheckedIOException e) {
            return true;
        }
    }

    /// Returns 64 bytes of the first log entries, as stored on the member's disk.
    private static String ciphertextSample(MemberUnderTest member) throws IOException {
        byte[] content = Files.readAllBytes(files(member, "log_inprogress.*").getFirst());
        return new String(Arrays.copyOfRange(content, 1500, 1564), StandardCharsets.ISO_8859_1);
    }

    @Test
    void dataEncryptedWithPreviousKeysIsPurgedFromEveryDiskWithoutLoss() throws Exception {
        MemberUnderTest a = cluster.bootstrap("a");
        cluster.write("secret " + "x".repeat(8000));
        List<MemberUnderTest> all = List.of(a, cluster.join("b"), cluster.join("c"));
        all.forEach(
                member -> Cluster.await("the entry", () -> member.state.all().size() == 1));
        List<String> pieces = new ArrayList<>();
        for (MemberUnderTest member : all) {
            pieces.add(ciphertextSample(member));
            assertThat(logFilesContain(member, pieces.getLast())).isTrue();
        }
        DataKeys previous = DataKeys.decode(keys(a).encode());

        all.forEach(member -> member.consensus.requestKeyRotation(PURPOSE));

        for (int i = 0; i < all.size(); i++) {
            MemberUnderTest member = all.get(i);
            String piece = pieces.get(i);
            Cluster.await("settled keys", () -> keys(member).settledId() == 2);
            Cluster.await("the purge", () -> !logFilesContain(member, piece));
            byte[] content =
                    Files.readAllBytes(files(member, "snapshot\\.\\d+_\\d+").getFirst());
            assertThatThrownBy(
                            () -> new SealedInput(previous, new ByteArrayInputStream(content), () -> {}).readAllBytes())
                    .hasMessageContaining("data key 2, which this node does not hold");
        }
        cluster.write("later");
        for (MemberUnderTest member : all) {
            Cluster.await("the later entry", () -> member.state.all().size() == 2);
            member.restartAfterClose();
            member.consensus.requestKeyRotation(PURPOSE);
        }
        cluster.write("last");
        MemberUnderTest fresh = cluster.join("d");
        Cluster.await("the entries", () -> fresh.state.all().size() == 3);
        assertThat(keys(fresh).newestId()).isEqualTo(2);
    }

    @Test
    void anAbsentMemberReceivesAKeyBeforeItIsUsed() throws Exception {
        MemberUnderTest a = cluster.bootstrap("a");
        MemberUnderTest b = cluster.join("b");
        MemberUnderTest away = cluster.join("c");
        cluster.write("first");
        Cluster.await("the entry", () -> away.state.all().size() == 1);
        cluster.stop(away);

        a.consensus.requestKeyRotation(PURPOSE);
        Cluster.await("the news", () -> keys(b).newestId() == 2);
        cluster.write("meanwhile");
        assertThat(keys(a).activeId()).isOne();

        away.restart();
        for (MemberUnderTest member : List.of(a, b, away)) {
            Cluster.await("settled keys", () -> keys(member).settledId() == 2);
            assertThat(member.state.all()).containsExactly("first", "meanwhile");
        }
    }

    @Test
    void theNextLeaderContinuesARotationOfKeys() throws Exception {
        cluster.bootstrap("a");
        cluster.join("b");
        cluster.join("c");
        List<MemberUnderTest> all = List.copyOf(cluster.members.values());
        all.forEach(member -> member.consensus.requestKeyRotation(PURPOSE));
        MemberUnderTest leader = cluster.awaitLeader();
        Cluster.await("the first step", () -> keys(leader).newestId() == 2);
        cluster.stop(leader);
        cluster.write("by another");

        leader.restart();
        leader.consensus.requestKeyRotation(PURPOSE);
        for (MemberUnderTest member : all) {
            Cluster.await("settled keys", () -> keys(member).settledId() == 2);
            Cluster.await("the entry", () -> member.state.all().contains("by another"));
        }
    }

    /// Verifies that a joining manager is added only after receiving the newest data key. The manager's
    /// [JoiningInformation] can be older than the key that encrypts the log.
    @Test
    void aJoiningManagerReceivesNewKeysFirst() throws Exception {
        MemberUnderTest a = cluster.bootstrap("a");
        cluster.write("first");
        JoiningInformation previous = a.consensus.joiningInformation();
        a.consensus.requestKeyRotation(PURPOSE);
        Cluster.await(
                "the purge",
                () -> keys(a).settledId() == 2 && files(a, "log_0-.*").isEmpty());
        MemberUnderTest late = cluster.createNode("b", NodeRole.MANAGER);
        late.consensus = Consensus.join(late.settings(), previous, late.newStateAndListener(), late.securePort());

        assertThat(a.consensus.addMember(late.consensus.self(), late.consensus.newestKey()))
                .isInstanceOf(ChangeResult.Failed.class);
        late.consensus.refreshJoiningInformation(a.consensus.joiningInformation());
        assertThat(a.consensus.addMember(late.consensus.self(), late.consensus.newestKey()))
                .isEqualTo(new ChangeResult.Done());

        Cluster.await("the entry", () -> late.state.all().equals(List.of("first")));
    }

    @Test
    void aKeyIsNotUsedWhileANodeWithoutItJoins() throws Exception {
        MemberUnderTest a = cluster.bootstrap("a");
        MemberUnderTest late = cluster.createNode("b", NodeRole.MANAGER);
        late.consensus = Consensus.join(
                late.settings(), a.consensus.joiningInformation(), late.newStateAndListener(), late.securePort());
        var unreachable = new Member(late.consensus.self().id(), "127.0.0.1:" + Cluster.freePort());
        var change = new FutureTask<>(() -> a.consensus.addMember(unreachable, late.consensus.newestKey()));
        Thread.ofVirtual().start(change);
        Cluster.await(
                "a node that is taken in",
                () -> a.consensus.division().orElseThrow().getCommitInfos().size() == 2);

        a.consensus.requestKeyRotation(PURPOSE);
        Cluster.await("the news", () -> keys(a).newestId() == 2);
        cluster.write("meanwhile");
        assertThat(keys(a).activeId()).isOne();

        a.consensus.updateAddress(late.nodeId, late.settings().advertised());
        assertThat(change.get(60, TimeUnit.SECONDS)).isEqualTo(new ChangeResult.Done());
        Cluster.await("settled keys", () -> keys(late).settledId() == 2);
    }

    /// Verifies that a member can decrypt a snapshot with a key that the member had not applied before a crash.
    /// The member has stored and acknowledged the log entry with the key.
    @Test
    void aMemberThatCrashedBeforeApplyingAKeyReadsTheNextSnapshot() throws Exception {
        MemberUnderTest a = cluster.bootstrap("a");
        cluster.join("b");
        MemberUnderTest slow = cluster.join("c");
        var crashSignal = new CountDownLatch(1);
        slow.beforeEntry = () -> {
            await(crashSignal);
            throw new IllegalStateException("the power is lost");
        };
        cluster.write("first");
        a.consensus.requestKeyRotation(PURPOSE);
        Cluster.await("a key that all have", () -> keys(a).activeId() == 2);
        crashSignal.countDown();
        // Ratis 3.3.0 would never end if it were closed while its state fails.
        Cluster.await(
                "the end of the engine",
                () -> slow.consensus
                        .info()
                        .filter(info -> info.getLifeCycleState() != LifeCycle.State.CLOSED)
                        .isEmpty());
        cluster.stop(slow);
        Cluster.await(
                "the purge",
                () -> keys(a).settledId() == 2 && files(a, "log_0-.*").isEmpty());

        var snapshotInstalled = new CountDownLatch(1);
        slow.beforeEntry = () -> await(snapshotInstalled);
        slow.restart();
        Cluster.await(
                "a snapshot",
                () -> slow.consensus.division().orElseThrow().getRaftLog().getSnapshotIndex() > 0);
        snapshotInstalled.countDown();

        Cluster.await("the entry", () -> slow.state.all().equals(List.of("first")));
        Cluster.await("the key in the snapshot", () -> keys(slow).activeId() == 2);
    }

    private static void await(CountDownLatch latch) {
        try {
            latch.await();
        } catch (InterruptedException e) {
            throw new IllegalStateException(e);
        }
    }

    private ConsensusSettings settings(EncryptionKey diskKey) {
        return new ConsensusSettings(
                "n", "c", new InetSocketAddress("127.0.0.1", 1), "x:1", directory, diskKey, Retention.DEFAULT);
    }

    @Test
    void aCrashWhileTheDiskKeyChangesLeavesTheDataKeysReadable() throws Exception {
        EncryptionKey first = EncryptionKey.generate();
        EncryptionKey second = EncryptionKey.generate();
        KeyRing ring = KeyRing.create(settings(first), DataKeys.create());

        crashDuringKeyChange(ring, second);
        KeyRing unchanged = KeyRing.load(settings(first));
        assertThat(unchanged.keys().encode()).isEqualTo(ring.keys().encode());

        // The files as after a crash directly after the change.
        crashDuringKeyChange(unchanged, second);
        KeyRing changed = KeyRing.load(settings(second));
        assertThat(changed.keys().encode()).isEqualTo(ring.keys().encode());
        assertThatThrownBy(() -> KeyRing.load(settings(first))).isInstanceOf(IOException.class);

        changed.update(keys -> keys.withKey(2, EncryptionKey.generate(), PURPOSE));
        assertThat(KeyRing.load(settings(second)).keys().newestId()).isEqualTo(2);
    }

    private static void crashDuringKeyChange(KeyRing ring, EncryptionKey next) {
        assertThatThrownBy(() -> ring.rotateDiskKey(next, () -> {
                    throw new IOException("crash");
                }))
                .hasMessage("crash");
    }
}
