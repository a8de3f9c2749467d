package io.panal.consensus.log;

import static org.assertj.core.api.Assertions.assertThat;

import io.panal.consensus.log.Cluster.MemberUnderTest;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Verifies the [Retention] settings for Raft snapshots and log entries, which may change while the members run.
class RetentionTest {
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

    private static List<String> files(MemberUnderTest member, String pattern) {
        try (Stream<Path> all = Files.walk(member.directory.resolve("log"))) {
            return all.map(path -> path.getFileName().toString())
                    .filter(name -> name.matches(pattern))
                    .sorted()
                    .toList();
        } catch (IOException e) {
            return List.of("gone: " + e.getMessage());
        }
    }

    private static List<String> snapshots(MemberUnderTest member) {
        return files(member, "snapshot\\.\\d+_\\d+");
    }

    private static boolean hasFirstSegment(MemberUnderTest member) {
        return !files(member, "log_0-\\d+").isEmpty()
                || files(member, "log_inprogress_0").size() == 1;
    }

    private void write(int entries, int bytes) throws InterruptedException {
        for (int i = 0; i < entries; i++) {
            cluster.write("%06d %s".formatted(i, "x".repeat(bytes)));
        }
    }

    @Test
    void snapshotsAreTakenAndKeptAccordingToTheSettings() throws Exception {
        MemberUnderTest one = cluster.bootstrap("a");
        write(40, 10);
        assertThat(snapshots(one)).isEmpty();

        one.consensus.setRetention(new Retention(20, 2, 0));
        for (int round = 0; round < 5; round++) {
            List<String> previous = snapshots(one);
            write(20, 10);
            Cluster.await("another snapshot", () -> !previous.containsAll(snapshots(one)));
        }
        Cluster.await("three snapshots", () -> snapshots(one).size() == 3);

        one.consensus.setRetention(new Retention(20, 0, 0));
        write(25, 10);
        Cluster.await("one snapshot", () -> snapshots(one).size() == 1);
        // One more snapshot may be in progress until its member ends.
        one.restartAfterClose();
        one.consensus.setRetention(new Retention(10_000, 0, 0));
        List<String> before = snapshots(one);
        write(50, 10);
        assertThat(snapshots(one)).isEqualTo(before);

        one.restartAfterClose();
        Cluster.await("the state", () -> one.state.all().size() == 40 + 100 + 25 + 50);
    }

    @Test
    void entriesInASnapshotAreDeletedAndASlowMemberReceivesTheSnapshot() throws Exception {
        MemberUnderTest a = cluster.bootstrap("a");
        cluster.join("b");
        MemberUnderTest slow = cluster.join("c");
        cluster.write("first");
        Cluster.await("the first", () -> slow.state.all().equals(List.of("first")));
        cluster.stop(slow);
        for (MemberUnderTest member : List.of(a, cluster.members.get("b"))) {
            member.consensus.setRetention(new Retention(40, 0, 2));
        }

        write(170, 60_000);
        Cluster.await("the purge", () -> !hasFirstSegment(a));
        assertThat(snapshots(a)).hasSize(1);

        slow.restart();
        Cluster.await("the state", () -> slow.state.all().size() == 171);
        assertThat(snapshots(slow)).isNotEmpty();
        cluster.write("last");
        Cluster.await("the last", () -> slow.state.all().contains("last"));
    }

    @Test
    void entriesAreRetainedForSlowMembers() throws Exception {
        MemberUnderTest a = cluster.bootstrap("a");
        a.consensus.setRetention(new Retention(40, 0, 1000));
        MemberUnderTest slow = cluster.join("b");
        cluster.join("c");
        cluster.stop(slow);

        write(170, 60_000);
        Cluster.await("a snapshot", () -> !snapshots(a).isEmpty());
        assertThat(hasFirstSegment(a)).isTrue();

        slow.restart();
        Cluster.await("the state", () -> slow.state.all().size() == 170);
    }

    @Test
    void entriesAreAppliedWhileASnapshotIsWrittenAndAreKeptBesideIt() throws Exception {
        MemberUnderTest one = cluster.bootstrap("a");
        beginBlockedSnapshot(one);

        write(5, 10);
        List<String> acknowledged = one.state.all();
        assertThat(snapshots(one)).isEmpty();
        one.state.snapshotPermit.release();
        Cluster.await("the snapshot", () -> snapshots(one).size() == 1);

        one.restartAfterClose();
        Cluster.await("the state", () -> one.state.all().equals(acknowledged));
    }

    @Test
    void anUnfinishedSnapshotLeavesNoFileAndLosesNoEntry() throws Exception {
        MemberUnderTest one = cluster.bootstrap("a");
        Cluster.EntryListState previous = one.state;
        beginBlockedSnapshot(one);
        assertThat(files(one, ".*draft")).hasSize(1);

        one.restartAfterClose();
        previous.snapshotPermit.release();

        assertThat(files(one, ".*draft|snapshot.*")).isEmpty();
        Cluster.await("the state", () -> one.state.all().equals(previous.all()));
    }

    private void beginBlockedSnapshot(MemberUnderTest member) throws InterruptedException {
        write(10, 10);
        member.state.snapshotPermit.acquire();
        member.consensus.setRetention(new Retention(5, 0, 0));
        write(1, 10);
        Cluster.await("the writer", member.state.snapshotPermit::hasQueuedThreads);
        member.consensus.setRetention(new Retention(10_000, 0, 0));
    }
}
