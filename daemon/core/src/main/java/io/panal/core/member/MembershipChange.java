package io.panal.core.member;

import io.panal.api.model.Id;
import io.panal.api.model.Node;
import io.panal.api.reason.MembershipText;
import io.panal.core.Actor;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/// Adds or removes a Raft member, retrying the request to the leader's Raft engine until success or a timeout.
///
/// A request can fail because another change is in progress, or because a new member has not received the whole
/// log yet. Each effect results in exactly one event.
public final class MembershipChange implements Actor<MembershipChange.Event, MembershipChange.Effect> {
    /// Limits the duration of a membership change. The limit is short, because other changes wait meanwhile, and
    /// the leader retries.
    private static final Duration TIMEOUT = Duration.ofSeconds(5);

    /// The delay after a failed attempt to read or change the Raft member list.
    private static final Duration RETRY_DELAY = Duration.ofMillis(200);

    /// The member to add; empty for a removal.
    private final Optional<MemberId> joiner;
    /// The node that is added to or removed from the Raft group.
    private final Id<Node> node;
    /// The time at which retries stop; [Instant#MAX] until the first event.
    private Instant deadline = Instant.MAX;
    /// The node's obsolete Raft member IDs, which this change removes. The list is captured only once, so that a
    /// member ID from a later rejoin is not removed.
    private Optional<List<MemberId>> previousMemberships = Optional.empty();

    /// An input to the state machine that adds or removes a Raft member: the result of the last requested action.
    public sealed interface Event {}

    /// Reports the committed list of Raft members.
    ///
    /// The event is withheld while a membership change is in progress. A member deletes its log on learning of its
    /// removal, but may still be needed until the change has finished.
    public record MembersListed(List<MemberId> members) implements Event {
        public MembersListed {
            members = List.copyOf(members);
        }
    }

    /// Reports that the Raft engine has changed the member list as requested.
    public record Done() implements Event {}

    /// Reports that this node is not the leader, and so cannot change the members.
    ///
    /// @param leader the current leader, if known
    public record NotLeader(Optional<Id<Node>> leader) implements Event {}

    /// Reports a failed attempt to read or change the Raft members, which is retried until the timeout.
    public record Failed(String reason) implements Event {}

    /// Reports that a node cannot join the Raft group yet, because the node lacks the log's newest encryption key;
    /// see [KeyRotation#mayJoin].
    public record KeyMissing() implements Event {}

    /// Reports that the delay before a retry has elapsed.
    public record PauseEnded() implements Event {}

    /// The next action of a membership change: call the Raft engine, wait or finish.
    public sealed interface Effect {}

    /// Queries the Raft engine for the members. While another change is in progress, the result is [Failed].
    public record ListMembers() implements Effect {}

    /// Asks the Raft engine to set the member list to `desired` if the list still equals `present`
    /// (compare-and-set).
    public record Replace(List<MemberId> present, List<MemberId> desired) implements Effect {}

    /// Requests a delay before the Raft membership change is retried.
    public record Pause(Duration duration) implements Effect {}

    /// Finishes the membership change.
    ///
    /// @param outcome the last event; [Done] if the change succeeded
    public record End(Event outcome) implements Effect {}

    private MembershipChange(Optional<MemberId> joiner, Id<Node> node) {
        this.joiner = joiner;
        this.node = node;
    }

    /// Creates a change that adds a Raft member, after removing earlier memberships of the same node.
    public static MembershipChange forAddition(MemberId joiner) {
        return new MembershipChange(Optional.of(joiner), joiner.node());
    }

    /// Creates a change that removes all current Raft memberships of a node.
    public static MembershipChange forRemoval(Id<Node> node) {
        return new MembershipChange(Optional.empty(), node);
    }

    @Override
    public Optional<Instant> wakeAt() {
        return Optional.empty();
    }

    /// Advances the addition or removal of a Raft member by one event, and returns the next action. The first
    /// event, a [MembersListed], starts the timeout.
    @Override
    public List<Effect> on(Event event, Instant now) {
        deadline = deadline.equals(Instant.MAX) ? now.plus(TIMEOUT) : deadline;
        return List.of(
                switch (event) {
                    case MembersListed(List<MemberId> members) -> onMembersListed(members);
                    case Done _ -> new ListMembers();
                    case PauseEnded _ ->
                        now.isBefore(deadline)
                                ? new ListMembers()
                                : new End(new Failed(MembershipText.CHANGE_TOO_SLOW.format()));
                    case NotLeader _, KeyMissing _ -> new End(event);
                    case Failed _ -> now.isBefore(deadline) ? new Pause(RETRY_DELAY) : new End(event);
                });
    }

    /// Chooses the next step in adding or removing a Raft member, given the current member list. Requests one
    /// change at a time, or finishes if the change is complete or impossible.
    private Effect onMembersListed(List<MemberId> members) {
        List<MemberId> ofNode =
                members.stream().filter(member -> member.node().equals(node)).toList();
        List<MemberId> obsolete = previousMemberships.orElse(ofNode);
        previousMemberships = Optional.of(obsolete);
        if (joiner.map(ofNode::contains).orElse(Collections.disjoint(ofNode, obsolete))) {
            return new End(new Done());
        }
        if (!obsolete.containsAll(ofNode)) {
            return new End(new Failed(MembershipText.JOINED_AGAIN.format()));
        }
        // Removes an earlier membership first, because the log can undo only one change at a time.
        List<MemberId> desired = ofNode.isEmpty()
                ? Stream.concat(members.stream(), joiner.stream()).toList()
                : members.stream().filter(member -> !obsolete.contains(member)).toList();
        // A log without members could never have a leader again.
        return desired.isEmpty()
                ? new End(new Failed(MembershipText.LAST_MEMBER.format()))
                : new Replace(members, desired);
    }
}
