package io.panal.consensus.log;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.panal.consensus.log.Cluster.MemberUnderTest;
import java.io.IOException;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto.AppendResult;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.proto.RaftProtos.StateMachineLogEntryProto;
import org.apache.ratis.protocol.ClientId;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.raftlog.RaftLog;
import org.apache.ratis.util.ProtoUtils;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Sends a real follower the batches of a leader that has reconnected, and checks the follower's log.
class SerialAppendsTest {
    private static final long TERM = 34;
    private static final int ROUNDS = 500;

    @TempDir
    private Path directory;

    private Cluster cluster;
    private RaftServer server;
    private RaftLog log;
    private RaftRpcRequestProto header;

    @BeforeEach
    void replaceTheLeader() throws Exception {
        cluster = new Cluster(directory);
        MemberUnderTest leader = cluster.bootstrap("a");
        RaftServer.Division follower = cluster.join("b").consensus.division().orElseThrow();
        header = RaftRpcRequestProto.newBuilder()
                .setRequestorId(
                        leader.consensus.division().orElseThrow().getId().toByteString())
                .setReplyId(follower.getId().toByteString())
                .setRaftGroupId(
                        ProtoUtils.toRaftGroupIdProtoBuilder(follower.getGroup().getGroupId()))
                .build();
        cluster.stop(leader);
        server = SerialAppends.wrap(follower.getRaftServer());
        log = follower.getRaftLog();
        assertFlushed(send(log.getLastEntryTermIndex(), TERM, 1).get());
    }

    @AfterEach
    void closeCluster() {
        cluster.close();
    }

    @Test
    void aResentBatchIsAcknowledgedOnlyWhenAllItsEntriesAreFlushed() throws Exception {
        for (int round = 0; round < ROUNDS; round++) {
            TermIndex last = log.getLastEntryTermIndex();
            var first = send(last, TERM, 2);
            assertFlushed(send(last, TERM, 2 + round % 2).get());
            assertFlushed(first.get());
        }
    }

    @Test
    void batchesOnTwoStreamsAreAppendedInOrder() throws Exception {
        try (var otherStream = Executors.newSingleThreadExecutor()) {
            for (int round = 0; round < ROUNDS; round++) {
                TermIndex last = log.getLastEntryTermIndex();
                var first = otherStream.submit(() -> send(last, TERM, 3).get());
                AppendEntriesReplyProto second;
                boolean wasFirstDone;
                do {
                    wasFirstDone = first.isDone();
                    second = send(TermIndex.valueOf(TERM, last.getIndex() + 3), TERM, 1)
                            .get();
                } while (second.getResult() == AppendResult.INCONSISTENCY && !wasFirstDone);
                assertFlushed(first.get());
                assertFlushed(second);
            }
        }
    }

    @Test
    void aFailedAppendDoesNotFailLaterAppends() throws Exception {
        TermIndex last = log.getLastEntryTermIndex();
        assertThatThrownBy(() -> send(last, TERM - 1, 1).get()).hasMessageContaining("Entry term less than");

        assertFlushed(send(last, TERM, 1).get());
    }

    @Test
    void aSnapshotIsRefusedWhileABatchHangsAndLaterBatchesKeepTheirOrder() throws Exception {
        RaftServer follower = server;
        var flush = new CompletableFuture<Boolean>();
        InvocationHandler delayResponses =
                (_, _, arguments) -> follower.appendEntriesAsync((AppendEntriesRequestProto) arguments[0])
                        .thenCombine(flush, (response, _) -> response);
        server = SerialAppends.wrap((RaftServer)
                Proxy.newProxyInstance(getClass().getClassLoader(), new Class<?>[] {RaftServer.class}, delayResponses));
        var first = send(log.getLastEntryTermIndex(), TERM, 1);

        assertThatThrownBy(() -> server.installSnapshot(InstallSnapshotRequestProto.getDefaultInstance()))
                .hasMessageContaining("not flushed yet");

        TermIndex last = log.getLastEntryTermIndex();
        var second = send(last, TERM, 1);
        assertThat(log.getLastEntryTermIndex()).isEqualTo(last);
        flush.complete(true);
        assertFlushed(first.get());
        assertFlushed(second.get());
    }

    private void assertFlushed(AppendEntriesReplyProto response) {
        assertThat(log.getFlushIndex()).as("the flushed index").isGreaterThanOrEqualTo(response.getMatchIndex());
        assertThat(response.getResult()).isEqualTo(AppendResult.SUCCESS);
    }

    /// Sends a batch of empty, uncommitted entries that follow `previous`.
    private CompletableFuture<AppendEntriesReplyProto> send(TermIndex previous, long entryTerm, int entries)
            throws IOException {
        var request = AppendEntriesRequestProto.newBuilder()
                .setServerRequest(header)
                .setLeaderTerm(TERM)
                .setPreviousLog(previous.toProto());
        for (int i = 1; i <= entries; i++) {
            request.addEntries(LogEntryProto.newBuilder()
                    .setTerm(entryTerm)
                    .setIndex(previous.getIndex() + i)
                    .setStateMachineLogEntry(StateMachineLogEntryProto.newBuilder()
                            .setClientId(ClientId.randomId().toByteString())));
        }
        return server.appendEntriesAsync(request.build());
    }
}
