package io.panal.consensus.log;

import io.panal.api.model.Id;
import io.panal.api.model.Node;
import io.panal.core.member.MemberId;
import io.panal.core.member.MembershipChange;
import io.panal.kernel.time.Stopwatch;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.apache.ratis.proto.RaftProtos.RaftPeerRole;
import org.apache.ratis.protocol.ClientId;
import org.apache.ratis.protocol.RaftClientReply;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.protocol.SetConfigurationRequest;
import org.apache.ratis.protocol.TransferLeadershipRequest;
import org.apache.ratis.protocol.exceptions.NotLeaderException;
import org.apache.ratis.rpc.CallId;
import org.apache.ratis.server.DivisionInfo;
import org.apache.ratis.server.RaftConfiguration;
import org.apache.ratis.server.RaftServer;

/// Executes Raft membership changes and leadership transfers, one at a time.
final class MemberChanges {
    /// The longest wait for Ratis's response to a membership change or leadership transfer.
    private static final Duration CHANGE_TIMEOUT = Duration.ofSeconds(60);
    /// Ratis's timeout for a leadership transfer.
    private static final long TRANSFER_MILLIS = 5000;

    /// The local Ratis server, which executes the changes.
    private final RaftServer server;
    /// This member's ID in Ratis.
    private final RaftPeerId self;
    /// The ID of the swarm's Raft group.
    private final RaftGroupId group;
    /// The ID under which requests are sent to the local Ratis server.
    private final ClientId client;
    /// The rotation of the log's encryption key, which must wait while a node is being added.
    private final KeyProposals rotation;

    MemberChanges(RaftServer server, RaftPeerId self, RaftGroupId group, ClientId client, KeyProposals rotation) {
        this.server = server;
        this.self = self;
        this.group = group;
        this.client = client;
        this.rotation = rotation;
    }

    /// A node that is being added to the Raft members.
    ///
    /// @param newestKey the ID of the node's newest data key
    private record Joiner(RaftPeer peer, int newestKey) {}

    /// Converts a member to a Ratis peer. The `host:port` is stored as the admin address, because Ratis's own
    /// address field holds the member's resolvable name.
    static RaftPeer toRaftPeer(Member member) {
        return RaftPeer.newBuilder()
                .setId(member.id())
                .setAddress(MemberNames.target(member.id()))
                .setAdminAddress(member.address())
                .build();
    }

    /// Returns the voting members of a Raft configuration, sorted by ID.
    static List<Member> members(RaftConfiguration configuration) {
        return configuration.getCurrentPeers(RaftPeerRole.FOLLOWER).stream()
                .map(peer -> new Member(peer.getId().toString(), String.valueOf(peer.getAdminAddress())))
                .sorted(Comparator.comparing(Member::id))
                .toList();
    }

    // Adds the node as a voter, not first as a listener: in Ratis 3.3.0, a promoted listener has no vote until the
    // leader changes. A new voter counts only once it has received the log.
    /// Adds a voting Raft member, and blocks until the change has a result.
    ///
    /// @param newestKey the ID of the joiner's newest log encryption key
    ChangeResult add(Member joiner, int newestKey) throws InterruptedException {
        return execute(
                MembershipChange.forAddition(MemberId.parse(joiner.id())),
                Optional.of(new Joiner(toRaftPeer(joiner), newestKey)));
    }

    /// Removes a node from the Raft members, and blocks until the change has a result.
    ChangeResult remove(String nodeId) throws InterruptedException {
        return execute(MembershipChange.forRemoval(new Id<>(nodeId)), Optional.empty());
    }

    /// Runs the steps of a membership change, and blocks until the change has a result.
    ///
    /// @param joining the node to add to the current members; empty for a removal
    private ChangeResult execute(MembershipChange change, Optional<Joiner> joining) throws InterruptedException {
        Stopwatch since = Stopwatch.start();
        MembershipChange.Event event = readMembership();
        while (true) {
            switch (change.on(event, Instant.EPOCH.plus(since.elapsed())).getFirst()) {
                case MembershipChange.ListMembers _ -> event = readMembership();
                case MembershipChange.Replace(var present, var desired) ->
                    event = compareAndSetMembers(present, desired, joining);
                case MembershipChange.Pause(Duration pause) -> {
                    Thread.sleep(pause);
                    event = new MembershipChange.PauseEnded();
                }
                case MembershipChange.End(MembershipChange.Event outcome) -> {
                    return toResult(outcome);
                }
            }
        }
    }

    /// Returns the committed Raft members as an event. During another change, the event is a failure or a redirect
    /// to the leader.
    private MembershipChange.Event readMembership() {
        RaftServer.Division division = division();
        Optional<MemberSet> settled = MemberList.membership(division);
        if (settled.isPresent()) {
            return new MembershipChange.MembersListed(
                    settled.get().members().stream().map(MemberId::parse).toList());
        }
        DivisionInfo info = division.getInfo();
        return info.isLeader()
                ? new MembershipChange.Failed("another change is under way")
                : new MembershipChange.NotLeader(
                        Optional.ofNullable(info.getLeaderId()).map(id -> new Id<>(Member.nodeOf(id.toString()))));
    }

    /// Changes the Raft members to `desired`, provided that the members still equal `present`. Fails if the joiner
    /// lacks the newest encryption key.
    private MembershipChange.Event compareAndSetMembers(
            List<MemberId> present, List<MemberId> desired, Optional<Joiner> joining) throws InterruptedException {
        var known = new ArrayList<>(configuration().getCurrentPeers(RaftPeerRole.FOLLOWER));
        List<RaftPeer> replaced = selectPeers(present, known);
        joining.map(Joiner::peer).ifPresent(known::add);
        var arguments = SetConfigurationRequest.Arguments.newBuilder()
                .setMode(SetConfigurationRequest.Mode.COMPARE_AND_SET)
                .setServersInCurrentConf(replaced)
                .setServersInNewConf(selectPeers(desired, known))
                .build();
        var request = new SetConfigurationRequest(client, self, group, CallId.getAndIncrement(), arguments);
        DivisionInfo info = division().getInfo();
        if (info.isLeader() && !info.isLeaderReady()) {
            // The leader itself may not have received the newest key.
            return new MembershipChange.Failed("the leader is not ready yet");
        }
        int newestKey = joining.map(Joiner::newestKey).orElse(Integer.MAX_VALUE);
        if (!rotation.holdForJoiner(newestKey)) {
            return new MembershipChange.KeyMissing();
        }
        try {
            CompletableFuture<RaftClientReply> reply = server.setConfigurationAsync(request);
            // Ratis may continue after the caller has stopped waiting.
            var _ = reply.whenComplete((_, _) -> rotation.release(newestKey));
            return toEvent(awaitResult(reply));
        } catch (IOException e) {
            rotation.release(newestKey);
            return new MembershipChange.Failed(String.valueOf(e.getMessage()));
        }
    }

    /// Returns the peers in `known` whose IDs are in `members`.
    private static List<RaftPeer> selectPeers(List<MemberId> members, List<RaftPeer> known) {
        return known.stream()
                .filter(peer -> members.contains(MemberId.parse(peer.getId().toString())))
                .toList();
    }

    /// Converts the result of a Ratis request to an input of the [MembershipChange] state machine.
    private static MembershipChange.Event toEvent(ChangeResult change) {
        return switch (change) {
            case ChangeResult.Done _ -> new MembershipChange.Done();
            case ChangeResult.NotLeader(Optional<String> leader) -> new MembershipChange.NotLeader(leader.map(Id::new));
            case ChangeResult.Failed(String reason) -> new MembershipChange.Failed(reason);
        };
    }

    /// Converts the final event of the [MembershipChange] state machine to the caller's result.
    private static ChangeResult toResult(MembershipChange.Event outcome) {
        return switch (outcome) {
            case MembershipChange.Done _ -> new ChangeResult.Done();
            case MembershipChange.NotLeader(Optional<Id<Node>> leader) ->
                new ChangeResult.NotLeader(leader.map(Id::value));
            case MembershipChange.Failed(String reason) -> new ChangeResult.Failed(reason);
            case MembershipChange.KeyMissing _ ->
                new ChangeResult.Failed("the node must receive the newest data key first");
            case MembershipChange.MembersListed _, MembershipChange.PauseEnded _ ->
                throw new IllegalStateException("no outcome: " + outcome);
        };
    }

    /// Transfers the leadership to the given node, or steps down if no node is given.
    ChangeResult transferLeadership(Optional<String> nodeId) throws InterruptedException {
        Optional<RaftPeerId> target = Optional.empty();
        if (nodeId.isPresent()) {
            target = members(configuration()).stream()
                    .filter(member -> member.nodeId().equals(nodeId.get()))
                    .map(member -> RaftPeerId.valueOf(member.id()))
                    .findFirst();
            if (target.isEmpty()) {
                return new ChangeResult.Failed("node " + nodeId.get() + " is no member");
            }
        }
        try {
            return awaitResult(server.transferLeadershipAsync(new TransferLeadershipRequest(
                    client, self, group, CallId.getAndIncrement(), target.orElse(null), TRANSFER_MILLIS)));
        } catch (IOException e) {
            return new ChangeResult.Failed(String.valueOf(e.getMessage()));
        }
    }

    /// Waits up to a minute for Ratis's response to a membership change or leadership transfer.
    private static ChangeResult awaitResult(CompletableFuture<RaftClientReply> future) throws InterruptedException {
        try {
            RaftClientReply reply = future.get(CHANGE_TIMEOUT.toSeconds(), TimeUnit.SECONDS);
            if (reply.isSuccess()) {
                return new ChangeResult.Done();
            }
            NotLeaderException notLeader = reply.getNotLeaderException();
            if (notLeader != null) {
                return new ChangeResult.NotLeader(Optional.ofNullable(notLeader.getSuggestedLeader())
                        .map(peer -> Member.nodeOf(peer.getId().toString())));
            }
            return new ChangeResult.Failed(String.valueOf(reply.getException().getMessage()));
        } catch (ExecutionException e) {
            return new ChangeResult.Failed(String.valueOf(e.getCause()));
        } catch (TimeoutException _) {
            return new ChangeResult.Failed("no response within " + CHANGE_TIMEOUT.toSeconds() + " s");
        }
    }

    /// Returns this member's copy of the Raft member list.
    private RaftConfiguration configuration() {
        return division().getRaftConf();
    }

    /// Returns the local Ratis server's state for the swarm's Raft group.
    private RaftServer.Division division() {
        try {
            return server.getDivision(group);
        } catch (IOException e) {
            throw new IllegalStateException("a member holds its log", e);
        }
    }
}
