package io.panal.consensus.log;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.panal.consensus.identity.CertificateAuthority;
import io.panal.consensus.identity.Identity;
import io.panal.consensus.identity.NodeRole;
import io.panal.consensus.log.Cluster.MemberUnderTest;
import io.panal.kernel.testing.RequiresRoot;
import io.panal.kernel.time.Stopwatch;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.FutureTask;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.stream.Stream;
import org.apache.ratis.server.RaftServerConfigKeys;
import org.apache.ratis.server.raftlog.RaftLog;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Verifies the Raft log with real Ratis members: restarts, elections, membership changes, snapshots, encryption
/// and a full disk.
class ConsensusTest {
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

    private static byte[] bytes(String text) {
        return text.getBytes(StandardCharsets.UTF_8);
    }

    @Test
    void aSingleMemberLeadsAndKeepsItsLogOverARestart() throws Exception {
        MemberUnderTest one = cluster.bootstrap("a");
        cluster.write("x");
        cluster.write("y");
        assertThat(one.consensus.readBarrier(Duration.ofSeconds(5))).isTrue();
        assertThat(one.state.all()).containsExactly("x", "y");
        cluster.stop(one);

        Instant begun = Instant.now();
        one.restart();
        Cluster.await("the lead", one.consensus::isLeader);
        System.getLogger("test")
                .log(System.Logger.Level.INFO, "restart took " + Duration.between(begun, Instant.now()));

        assertThat(one.state.all()).containsExactly("x", "y");
        cluster.write("z");
        assertThat(one.state.all()).containsExactly("x", "y", "z");
    }

    /// Verifies that a follower applies the last committed entry after restarting without a leader.
    ///
    /// The record of the last commit index is delayed to accompany the next entry, and must be sent even when no
    /// entry follows.
    @Test
    void aFollowerThatRestartsAloneHasTheLastEntry() throws Exception {
        MemberUnderTest leader = cluster.bootstrap("a");
        MemberUnderTest follower = cluster.join("b");
        cluster.write("x");
        var last = (Submission.Committed) leader.consensus.submit(leader.term, bytes("y"));
        RaftLog log = follower.consensus.division().orElseThrow().getRaftLog();
        Cluster.await("the note", () -> log.getFlushIndex() > last.index());
        cluster.stop(leader);

        follower.restartAfterClose();

        Cluster.await("the state", () -> follower.state.all().equals(List.of("x", "y")));
        assertThat(follower.consensus.leader()).isEmpty();
    }

    @Test
    void ratisPauseMonitorIsStopped() throws Exception {
        cluster.bootstrap("one");

        assertThat(Thread.getAllStackTraces().keySet())
                .extracting(Thread::getName)
                .noneMatch(name -> name.startsWith("JvmPauseMonitor"));
    }

    @Test
    void heartbeatsAreSentAtMostOnceASecond() throws Exception {
        var properties = RatisSettings.properties(cluster.bootstrap("one").settings());

        assertThat(RaftServerConfigKeys.Rpc.timeoutMin(properties).toLong(TimeUnit.MILLISECONDS) / 2)
                .isGreaterThanOrEqualTo(1000);
    }

    @Test
    @RequiresRoot
    void aMemberStopsBeforeItsDiskIsFullAndContinuesWhenThereIsSpace() throws Exception {
        Path disk = Files.createDirectories(directory.resolve("a"));
        runCommand("mount", "-t", "tmpfs", "-o", "size=120m", "disk", disk.toString());
        try {
            MemberUnderTest one = cluster.bootstrap("a");
            cluster.write("x");
            Path other = disk.resolve("other");
            // The disk stays too full when the member has released its reserve of 8 MiB.
            Files.write(other, new byte[76 << 20]);

            Cluster.await(
                    "its stop",
                    () -> one.events.stream().anyMatch(event -> event.matches("halted the disk of .* is full: .*")));
            assertThatThrownBy(one::restartAfterClose)
                    .isInstanceOf(DiskFullException.class)
                    .hasMessageMatching("the disk of .* is full: .* MiB free, the swarm's log needs 48 MiB");

            Files.delete(other);
            one.restart();
            Cluster.await("the lead", one.consensus::isLeader);
            assertThat(one.state.all()).containsExactly("x");
            cluster.write("y");
            cluster.stop(one);
        } finally {
            runCommand("umount", "-l", disk.toString());
        }
    }

    private static void runCommand(String... command) throws Exception {
        assertThat(new ProcessBuilder(command).inheritIO().start().waitFor()).isZero();
    }

    @Test
    void entriesAreEncryptedOnDisk() throws Exception {
        MemberUnderTest one = cluster.bootstrap("a");
        cluster.write("very-secret-password");
        cluster.stop(one);
        try (Stream<Path> files = Files.walk(one.directory)) {
            for (Path file : files.filter(Files::isRegularFile).toList()) {
                assertThat(new String(Files.readAllBytes(file), StandardCharsets.ISO_8859_1))
                        .doesNotContain("very-secret");
            }
        }
    }

    @Test
    void anEntryOfAnotherTermIsRefused() throws Exception {
        MemberUnderTest one = cluster.bootstrap("a");
        assertThat(one.consensus.submit(one.term + 1, bytes("x"))).isInstanceOf(Submission.NotLeader.class);
        assertThat(one.consensus.submit(one.term, new byte[Consensus.ENTRY_BYTES_MAX + 1]))
                .isEqualTo(new Submission.TooLarge(Consensus.ENTRY_BYTES_MAX + 1));
        assertThat(one.consensus.submit(one.term, new byte[Consensus.ENTRY_BYTES_MAX]))
                .isInstanceOf(Submission.Committed.class);
    }

    @Test
    void aKilledLeaderIsReplacedAndReturnsWithAnotherPort() throws Exception {
        MemberUnderTest a = cluster.bootstrap("a");
        cluster.write("1");
        MemberUnderTest b = cluster.join("b");
        MemberUnderTest c = cluster.join("c");
        cluster.write("2");
        for (MemberUnderTest member : List.of(a, b, c)) {
            Cluster.await("the entries", () -> member.state.all().equals(List.of("1", "2")));
            Cluster.await("the members", () -> member.consensus.members().size() == 3);
            Cluster.await("the leader", () -> member.consensus.leaderAddress().isPresent());
        }
        assertThat(b.consensus.submit(1, bytes("no"))).isInstanceOf(Submission.NotLeader.class);

        cluster.stop(a);
        Instant killed = Instant.now();
        cluster.write("3");
        System.getLogger("test")
                .log(System.Logger.Level.INFO, "leader replaced in " + Duration.between(killed, Instant.now()));
        assertThat(cluster.awaitLeader()).isNotSameAs(a);

        a.port = Cluster.freePort();
        a.restart();
        for (MemberUnderTest other : List.of(b, c)) {
            other.consensus.updateAddress(a.nodeId, "127.0.0.1:" + a.port);
        }
        Cluster.await("the moved member", () -> a.state.all().equals(List.of("1", "2", "3")));
    }

    @Test
    void aLeadershipTransferToADecliningMemberFails() throws Exception {
        MemberUnderTest a = cluster.bootstrap("a");
        MemberUnderTest b = cluster.join("b");
        b.consensus.declineLeadership(true);

        assertThat(a.consensus.transferLeadership(b.nodeId)).isInstanceOf(ChangeResult.Failed.class);
        cluster.write("after");
        assertThat(a.consensus.isLeader()).isTrue();

        b.consensus.declineLeadership(false);
        a.consensus.transferLeadership(b.nodeId);
        Cluster.await("the new leader", b.consensus::isLeader);
    }

    @Test
    void leadershipCanBeTransferredAndTheLeaderCanBeRemoved() throws Exception {
        MemberUnderTest a = cluster.bootstrap("a");
        MemberUnderTest b = cluster.join("b");
        MemberUnderTest c = cluster.join("c");

        a.consensus.transferLeadership(b.nodeId);
        Cluster.await("the new leader", b.consensus::isLeader);
        Cluster.await("the news", () -> a.events.contains("lost"));

        assertThat(b.consensus.removeMember(b.nodeId)).isEqualTo(new ChangeResult.Done());
        Cluster.await("the removal", () -> b.events.contains("removed"));
        cluster.stop(b);
        cluster.write("after");
        assertThat(cluster.awaitLeader().consensus.members()).hasSize(2);

        LogDirectories.erase(b.directory);
        MemberUnderTest leader = cluster.awaitLeader();
        b.consensus = Consensus.join(
                b.settings(), leader.consensus.joiningInformation(), b.newStateAndListener(), b.securePort());
        assertThat(leader.consensus.addMember(b.consensus.self(), b.consensus.newestKey()))
                .isEqualTo(new ChangeResult.Done());
        Cluster.await("the entries", () -> b.state.all().equals(List.of("after")));
        assertThat(c.consensus.members()).hasSize(3);
    }

    /// Verifies that a member's removal is reported only after the commit. A member that is notified of its
    /// removal erases the local log, which the other members may need until the removal is committed.
    @Test
    void aMembersRemovalIsReportedOnlyAfterTheCommit() throws Exception {
        MemberUnderTest a = cluster.bootstrap("a");
        MemberUnderTest b = cluster.join("b");
        MemberUnderTest c = cluster.join("c");
        cluster.stop(c);
        Thread.ofVirtual().start(new FutureTask<>(() -> a.consensus.removeMember(b.nodeId)));
        Cluster.await("the change", () -> a.consensus.membership().isEmpty());

        // Without the third member nothing is committed, and the leader finally steps down.
        assertThat(a.consensus.removeMember(b.nodeId)).isNotEqualTo(new ChangeResult.Done());

        c.restart();
        Cluster.await(
                "the removal",
                () -> cluster.awaitLeader()
                        .consensus
                        .membership()
                        .filter(settled -> !settled.containsNode(b.nodeId))
                        .isPresent());
        cluster.stop(b);
        cluster.write("after");
    }

    @Test
    void aMemberThatLacksManyEntriesReceivesASnapshot() throws Exception {
        MemberUnderTest a = cluster.bootstrap("a");
        MemberUnderTest b = cluster.join("b");
        cluster.join("c");
        cluster.stop(b);
        var last = new CountDownLatch(1);
        int entries = (int) Cluster.SNAPSHOT_ENTRIES + 1000;
        var window = new Semaphore(256);
        for (int i = 0; i < entries; i++) {
            window.acquire();
            int number = i;
            a.consensus.submit(a.term, bytes("entry " + number), outcome -> {
                window.release();
                if (number == entries - 1) {
                    last.countDown();
                }
            });
        }
        last.await();
        Cluster.await("a snapshot", () -> hasSnapshot(a.directory));

        b.restart();
        Cluster.await("the entries", () -> b.state.all().size() == entries);
        assertThat(b.state.all()).isEqualTo(a.state.all());
        b.restartAfterClose();
        Cluster.await("the entries again", () -> b.state.all().size() == entries);
    }

    private static boolean hasSnapshot(Path directory) {
        try (Stream<Path> files = Files.walk(directory)) {
            return files.anyMatch(file -> file.getFileName().toString().matches("snapshot\\.\\d+_\\d+\\.md5"));
        } catch (IOException e) {
            return false;
        }
    }

    @Test
    void aMemberThatCannotApplyAnEntryStops() throws Exception {
        MemberUnderTest a = cluster.bootstrap("a");
        a.state.failsToApply = true;
        a.consensus.submit(a.term, bytes("x"), _ -> {});
        Cluster.await("the failure", () -> a.events.stream().anyMatch(event -> event.startsWith("failed")));
        assertThat(a.events).contains("lost");
    }

    @Test
    void aMemberClosesAlthoughItsLastEntryFailsMeanwhile() throws Exception {
        MemberUnderTest a = cluster.bootstrap("a");
        var applying = new Semaphore(0);
        var closing = new Semaphore(0);
        a.state.beforeFailure = () -> {
            applying.release();
            closing.acquireUninterruptibly();
        };
        a.state.failsToApply = true;
        a.consensus.submit(a.term, bytes("x"), _ -> {});
        applying.acquire();

        Thread closer = Thread.ofPlatform().daemon().start(a.consensus::close);
        Cluster.await(
                "Ratis's wait for the entry",
                () -> Thread.getAllStackTraces().values().stream()
                        .flatMap(Arrays::stream)
                        .anyMatch(frame -> frame.getMethodName().equals("stopAndJoin")));
        closing.release();

        Cluster.await("the end", () -> !closer.isAlive());
    }

    @Test
    void aSwarmRecreatedFromOneMemberIsIsolatedFromThePreviousMajority() throws Exception {
        cluster.bootstrap("a");
        cluster.join("b");
        cluster.join("c");
        cluster.write("before");
        var a = cluster.members.get("a");
        var b = cluster.members.get("b");
        var survivor = cluster.members.get("c");
        Cluster.await("the entry", () -> survivor.state.all().contains("before"));
        cluster.stop(a);
        cluster.stop(b);

        survivor.consensus.removeOthers();
        survivor.restart();
        Cluster.await("the survivor to lead", survivor.consensus::isLeader);
        cluster.write("after");
        assertThat(survivor.consensus.members()).extracting(Member::nodeId).containsExactly(survivor.nodeId);
        assertThat(survivor.state.all()).containsExactly("before", "after");

        a.restart();
        b.restart();
        Cluster.await("the former majority", () -> a.consensus.isLeader() || b.consensus.isLeader());
        assertThat(survivor.consensus.submit(survivor.term, "still".getBytes(StandardCharsets.UTF_8)))
                .isInstanceOf(Submission.Committed.class);
        assertThat(survivor.consensus.generation()).isEqualTo(2);
        assertThat(a.consensus.generation()).isEqualTo(1);

        cluster.stop(a);
        cluster.stop(b);
        survivor.restartAfterClose();
        Cluster.await("the survivor to lead again", survivor.consensus::isLeader);
        cluster.join("d");
        cluster.write("grown");
        var fresh = cluster.members.get("d");
        Cluster.await("the new member", () -> fresh.state.all().equals(List.of("before", "after", "still", "grown")));
    }

    @Test
    void withoutAMajorityThereIsNoLeader() throws Exception {
        MemberUnderTest a = cluster.bootstrap("a");
        MemberUnderTest b = cluster.join("b");
        cluster.stop(b);
        Cluster.await(
                "the loss",
                () -> a.events.contains("lost") && a.consensus.leader().isEmpty());
        assertThat(a.consensus.submit(a.term, bytes("x"))).isNotInstanceOf(Submission.Committed.class);
        b.restart();
        cluster.write("again");
    }

    @Test
    void aPortInUseDoesNotTerminateTheProcess() throws Exception {
        MemberUnderTest node = cluster.createNode("a", NodeRole.MANAGER);
        try (var socket = new ServerSocket()) {
            socket.bind(new InetSocketAddress(InetAddress.getByName("127.0.0.1"), node.port));
            assertThatThrownBy(
                            () -> Consensus.bootstrap(node.settings(), node.newStateAndListener(), node.securePort()))
                    .isInstanceOf(IOException.class)
                    .hasMessageContaining(node.port + " cannot be opened");
        }
    }

    @Test
    void workersAndNodesOfOtherSwarmsCannotUseTheLog() throws Exception {
        MemberUnderTest a = cluster.bootstrap("a");
        for (Identity intruder : List.of(
                Cluster.identity(cluster.ca, "w", NodeRole.WORKER),
                Cluster.identity(CertificateAuthority.create(Instant.now()), "f", NodeRole.MANAGER))) {
            var node = new MemberUnderTest("intruder", directory.resolve("intruder"), intruder);
            node.port = Cluster.freePort();
            LogDirectories.erase(node.directory);
            node.consensus = Consensus.join(
                    node.settings(), a.consensus.joiningInformation(), node.newStateAndListener(), node.securePort());
            try {
                var change = new FutureTask<>(
                        () -> a.consensus.addMember(node.consensus.self(), node.consensus.newestKey()));
                Thread.ofVirtual().start(change);
                assertThatThrownBy(() -> change.get(2, TimeUnit.SECONDS)).isInstanceOf(TimeoutException.class);
                assertThat(node.consensus.members()).isEmpty();
                assertThat(node.events).noneMatch(event -> event.startsWith("failed"));
            } finally {
                node.consensus.close();
            }
        }
    }

    @Test
    void aJoinerWhosePortIsInUseLeavesNoPartialLog() throws Exception {
        MemberUnderTest a = cluster.bootstrap("a");
        MemberUnderTest b = cluster.createNode("b", NodeRole.MANAGER);
        b.port = a.port;

        assertThatThrownBy(() -> Consensus.join(
                        b.settings(), a.consensus.joiningInformation(), b.newStateAndListener(), b.securePort()))
                .hasMessageContaining("cannot be opened");
        assertThat(b.directory).doesNotExist();
    }

    @Test
    void aSelfReportedAddressOverridesAnAddressReportedByPeers() throws Exception {
        Consensus a = cluster.bootstrap("a").consensus;

        a.onMemberAnnounced("b", "127.0.0.2:2377");
        a.updateAddressFromPeer("b", "127.0.0.1:2377");

        assertThat(a.addresses()).containsEntry("b", "127.0.0.2:2377");
    }

    @Test
    void aNewLeaderNeverOverstatesTheAgeOfItsPredecessorsLastEntry() throws Exception {
        MemberUnderTest first = cluster.bootstrap("a");
        cluster.join("b");
        cluster.join("c");
        Stopwatch sinceProposal = Stopwatch.start();
        cluster.write("x");

        cluster.stop(first);

        MemberUnderTest next = cluster.awaitLeader();
        assertThat(next.consensus.idleTimeBefore(next.term)).isLessThanOrEqualTo(sinceProposal.elapsed());
        assertThat(next.consensus.idleTimeBefore(next.term + 1)).isZero();
    }
}
