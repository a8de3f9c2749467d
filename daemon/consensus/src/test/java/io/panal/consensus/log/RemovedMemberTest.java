package io.panal.consensus.log;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.panal.consensus.identity.NodeRole;
import io.panal.consensus.log.Cluster.MemberUnderTest;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotReplyProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.proto.RaftProtos.RaftClientReplyProto;
import org.apache.ratis.proto.RaftProtos.RaftClientRequestProto;
import org.apache.ratis.proto.RaftProtos.RaftGroupIdProto;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.proto.RaftProtos.ReadIndexRequestProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.proto.RaftProtos.StartLeaderElectionRequestProto;
import org.apache.ratis.proto.RaftProtos.TermIndexProto;
import org.apache.ratis.proto.grpc.RaftClientProtocolServiceGrpc;
import org.apache.ratis.proto.grpc.RaftServerProtocolServiceGrpc;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.apache.ratis.thirdparty.io.grpc.ManagedChannel;
import org.apache.ratis.thirdparty.io.grpc.Status;
import org.apache.ratis.thirdparty.io.grpc.netty.GrpcSslContexts;
import org.apache.ratis.thirdparty.io.grpc.netty.NettyChannelBuilder;
import org.apache.ratis.thirdparty.io.grpc.stub.StreamObserver;
import org.apache.ratis.thirdparty.io.netty.handler.ssl.SslContextBuilder;
import org.apache.ratis.thirdparty.io.netty.handler.ssl.SslProvider;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Verifies that a removed manager cannot disrupt the Raft group, even if the manager keeps running with a
/// certificate that is valid for months.
class RemovedMemberTest {
    private static final long FUTURE_TERM = 1000;

    @TempDir
    private Path directory;

    private Cluster cluster;
    private MemberUnderTest a;
    private MemberUnderTest b;
    private MemberUnderTest c;
    private MemberUnderTest removed;

    @BeforeEach
    void makeClusterOfFour() throws Exception {
        cluster = new Cluster(directory);
        a = cluster.bootstrap("a");
        b = cluster.join("b");
        c = cluster.join("c");
        removed = cluster.join("x");
        cluster.write("before");
        Cluster.await("the entry", () -> removed.state.all().contains("before"));
    }

    @AfterEach
    void closeCluster() {
        cluster.close();
    }

    private static long term(MemberUnderTest member) {
        return member.consensus.info().orElseThrow().getCurrentTerm();
    }

    /// Waits until the member has a final Raft configuration of three members.
    ///
    /// The plain member list is already shorter in the joint configuration, in which the removed member still
    /// votes.
    private static void awaitRemoval(MemberUnderTest member) throws InterruptedException {
        Cluster.await(
                "the news",
                () -> member.consensus
                        .membership()
                        .filter(settled -> settled.members().size() == 3)
                        .isPresent());
    }

    @Test
    void aRemovedMemberThatKeepsRunningDoesNotDisruptTheGroup() throws Exception {
        long term = term(a);
        assertThat(a.consensus.removeMember(removed.nodeId)).isEqualTo(new ChangeResult.Done());
        Cluster.await("its candidacy", () -> removed.consensus.leader().isEmpty());
        Cluster.await("the word of it", () -> removed.events.contains("removed"));

        cluster.write("after");

        for (MemberUnderTest member : List.of(a, b, c)) {
            Cluster.await("the entry", () -> member.state.all().contains("after"));
            assertThat(term(member)).isEqualTo(term);
            assertThat(member.consensus.leader()).contains(a.nodeId);
        }
        assertThat(removed.state.all()).containsExactly("before");
    }

    @Test
    void aLeaderElectedDuringARemovalCompletesItAndStopsReplicatingToTheMember() throws Exception {
        cluster.stop(c);
        cluster.stop(removed);
        assertThat(a.consensus.removeMember(removed.nodeId)).isNotEqualTo(new ChangeResult.Done());
        removed.restart();
        Cluster.await(
                "the end of the change",
                () -> Stream.of(a, b)
                        .map(member -> member.consensus.voters())
                        .anyMatch(
                                voters -> voters.isSettled() && voters.members().size() == 3));
        cluster.write("after");
        Cluster.await("the word of it", () -> removed.events.contains("removed"));
        assertThat(removed.state.all()).containsExactly("before");
    }

    @Test
    void addingAMemberCanBeRetriedAfterItsLogAppenderFails() throws Exception {
        MemberUnderTest late = cluster.createNode("y", NodeRole.MANAGER);
        late.consensus = Consensus.join(
                late.settings(), a.consensus.joiningInformation(), late.newStateAndListener(), late.securePort());
        Member member = late.consensus.self();
        int key = late.consensus.newestKey();
        cluster.stop(late);
        var addition = new FutureTask<>(() -> a.consensus.addMember(member, key));
        Thread.startVirtualThread(addition);
        Cluster.await("its sender", () -> a.consensus.joinerSenders().findAny().isPresent());
        cluster.write("meanwhile");

        // Ratis does this when a sender has thrown.
        a.consensus
                .joinerSenders()
                .toList()
                .forEach(sender -> sender.getLeaderState().restart(sender));
        late.restart();
        var _ = addition.get();
        assertThat(a.consensus.addMember(member, key)).isEqualTo(new ChangeResult.Done());
        Cluster.await("the log", () -> late.state.all().contains("meanwhile"));
    }

    @Test
    void aRestartedMemberDiscoversItsRemovalFromItsPeers() throws Exception {
        cluster.stop(removed);
        long term = term(a);
        assertThat(a.consensus.removeMember(removed.nodeId)).isEqualTo(new ChangeResult.Done());

        removed.restart();
        Cluster.await(
                "its candidacy", () -> removed.consensus.info().orElseThrow().isCandidate());
        cluster.sendMemberships(removed);

        Cluster.await("the word of it", () -> removed.events.contains("removed"));
        cluster.write("after");
        for (MemberUnderTest member : List.of(a, b, c)) {
            assertThat(term(member)).isEqualTo(term);
        }
        assertThat(removed.events).noneMatch(event -> event.startsWith("failed"));
    }

    @Test
    void directRaftCallsOfARemovedMemberAreRejected() throws Exception {
        long term = term(a);
        assertThat(a.consensus.removeMember(removed.nodeId)).isEqualTo(new ChangeResult.Done());

        for (MemberUnderTest member : List.of(a, b, c)) {
            awaitRemoval(member);
            var calls = new RawRaftClient(removed, member);
            try {
                calls.assertAllCallsRejected();
            } finally {
                calls.channel.shutdownNow();
            }
            assertThat(term(member)).isEqualTo(term);
            assertThat(member.state.all()).containsExactly("before");
        }
        cluster.write("after");
        assertThat(cluster.awaitLeader()).isSameAs(a);
    }

    @Test
    void aRemovedMembersOpenStreamEndsAtTheNextMessage() throws Exception {
        var calls = new RawRaftClient(removed, b);
        try {
            var responses = new Responses<AppendEntriesReplyProto>();
            StreamObserver<AppendEntriesRequestProto> stream = calls.stub().appendEntries(responses);
            stream.onNext(calls.appendEntriesRequest(0));
            assertThat(responses.next()).isInstanceOf(AppendEntriesReplyProto.class);

            assertThat(a.consensus.removeMember(removed.nodeId)).isEqualTo(new ChangeResult.Done());
            awaitRemoval(b);
            long term = term(b);
            stream.onNext(calls.appendEntriesRequest(FUTURE_TERM));

            assertThat(responses.next()).isEqualTo(Status.Code.PERMISSION_DENIED);
            assertThat(term(b)).isEqualTo(term);
        } finally {
            calls.channel.shutdownNow();
        }
    }

    @Test
    void anAbsentMemberFollowsANewLeaderThatItDoesNotKnow() throws Exception {
        cluster.stop(c);
        MemberUnderTest fresh = cluster.join("d");
        assertThat(a.consensus.removeMember(removed.nodeId)).isEqualTo(new ChangeResult.Done());
        cluster.stop(removed);
        assertThat(a.consensus.transferLeadership(fresh.nodeId)).isEqualTo(new ChangeResult.Done());
        Cluster.await("the lead", fresh.consensus::isLeader);
        cluster.write("of a stranger");

        c.restart();

        Cluster.await("the entry", () -> c.state.all().contains("of a stranger"));
        assertThat(c.events).contains("stranger");
        assertThat(c.consensus.leader()).contains(fresh.nodeId);
    }

    /// Collects the messages and the final status code of a gRPC stream.
    private static final class Responses<T> implements StreamObserver<T> {
        private final BlockingQueue<Object> all = new ArrayBlockingQueue<>(100);

        @Override
        public void onNext(T message) {
            all.add(message);
        }

        @Override
        public void onError(Throwable problem) {
            all.add(Status.fromThrowable(problem).getCode());
        }

        @Override
        public void onCompleted() {
            all.add(Status.Code.OK);
        }

        Object next() throws InterruptedException {
            Object next = all.poll(20, TimeUnit.SECONDS);
            return next == null ? "nothing" : next;
        }
    }

    /// Calls Ratis's gRPC methods directly, with a member's certificate.
    private static final class RawRaftClient {
        private final RaftRpcRequestProto requestHeader;
        final ManagedChannel channel;

        RawRaftClient(MemberUnderTest from, MemberUnderTest to) throws Exception {
            RaftGroupId group = to.consensus.division().orElseThrow().getGroup().getGroupId();
            requestHeader = RaftRpcRequestProto.newBuilder()
                    .setRequestorId(id(from))
                    .setReplyId(id(to))
                    .setRaftGroupId(RaftGroupIdProto.newBuilder().setId(group.toByteString()))
                    .build();
            var tls = SslContextBuilder.forClient()
                    .keyManager(from.identity.keyManager())
                    .trustManager(from.identity.trustManagersOnly())
                    .protocols("TLSv1.3");
            channel = NettyChannelBuilder.forAddress(new InetSocketAddress("127.0.0.1", to.port))
                    .sslContext(GrpcSslContexts.configure(tls, SslProvider.JDK).build())
                    .build();
        }

        private static ByteString id(MemberUnderTest member) {
            return RaftPeerId.valueOf(member.consensus.self().id()).toByteString();
        }

        RaftServerProtocolServiceGrpc.RaftServerProtocolServiceStub stub() {
            return RaftServerProtocolServiceGrpc.newStub(channel);
        }

        AppendEntriesRequestProto appendEntriesRequest(long term) {
            return AppendEntriesRequestProto.newBuilder()
                    .setServerRequest(requestHeader)
                    .setLeaderTerm(term)
                    .setLeaderCommit(0)
                    .build();
        }

        void assertAllCallsRejected() throws InterruptedException {
            var asking = RaftServerProtocolServiceGrpc.newBlockingStub(channel);
            TermIndexProto last = TermIndexProto.newBuilder()
                    .setTerm(FUTURE_TERM)
                    .setIndex(1_000_000)
                    .build();
            assertPermissionDenied(() -> asking.requestVote(RequestVoteRequestProto.newBuilder()
                    .setServerRequest(requestHeader)
                    .setCandidateTerm(FUTURE_TERM)
                    .setCandidateLastEntry(last)
                    .build()));
            assertPermissionDenied(() -> asking.startLeaderElection(StartLeaderElectionRequestProto.newBuilder()
                    .setServerRequest(requestHeader)
                    .setLeaderLastEntry(last)
                    .build()));
            assertPermissionDenied(() -> asking.readIndex(ReadIndexRequestProto.newBuilder()
                    .setServerRequest(requestHeader)
                    .build()));

            var entries = new Responses<AppendEntriesReplyProto>();
            stub().appendEntries(entries).onNext(appendEntriesRequest(FUTURE_TERM));
            assertThat(entries.next()).isEqualTo(Status.Code.PERMISSION_DENIED);
            var snapshot = new Responses<InstallSnapshotReplyProto>();
            stub().installSnapshot(snapshot)
                    .onNext(InstallSnapshotRequestProto.newBuilder()
                            .setServerRequest(requestHeader)
                            .setLeaderTerm(FUTURE_TERM)
                            .build());
            assertThat(snapshot.next()).isEqualTo(Status.Code.PERMISSION_DENIED);
            var clients = new Responses<RaftClientReplyProto>();
            RaftClientProtocolServiceGrpc.newStub(channel)
                    .ordered(clients)
                    .onNext(RaftClientRequestProto.newBuilder()
                            .setRpcRequest(requestHeader)
                            .build());
            assertThat(clients.next()).isEqualTo(Status.Code.PERMISSION_DENIED);
        }

        private static void assertPermissionDenied(ThrowingCallable call) {
            assertThatThrownBy(call)
                    .satisfies(
                            problem -> assertThat(Status.fromThrowable(problem).getCode())
                                    .isEqualTo(Status.Code.PERMISSION_DENIED))
                    .hasMessageContaining("is not a member of this swarm's log");
        }
    }
}
