package io.panal.core.member;

import io.panal.core.Actor;
import io.panal.core.model.Id;
import io.panal.core.model.Node;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/// Adds or removes a member of the log: repeats the request to the leader's Raft engine until it succeeds or takes
/// too long.
///
/// A request can fail because another change is in progress, or because a new member has not received the whole
/// log yet. Each effect is answered by one event.
public final class MembershipChange implements Actor<MembershipChange.Event, MembershipChange.Effect> {
    /// Short, because other changes wait meanwhile, and the leader tries again.
    private static final Duration TIMEOUT = Duration.ofSeconds(5);

    private static final Duration RETRY_DELAY = Duration.ofMillis(200);

    private final Optional<MemberId> joiner;
    private final Id<Node> node;
    private Instant deadline = Instant.MAX;
    /// The node's memberships at the first look, which must end. The node may have joined again since then.
    private Optional<List<MemberId>> previousMemberships = Optional.empty();

    public sealed interface Event {}

    /// The committed members, when no change is in progress. During a change, the members that it removes may
    /// still be needed, and they delete their logs when they hear that they are removed.
    public record MembersListed(List<MemberId> members) implements Event {
        public MembersListed {
            members = List.copyOf(members);
        }
    }

    public record Done() implements Event {}

    /// @param leader the present leader, if known
    public record NotLeader(Optional<Id<Node>> leader) implements Event {}

    public record Failed(String reason) implements Event {}

    /// The joining node must first learn the newest data key, see [KeyRotation#mayJoin].
    public record KeyMissing() implements Event {}

    /// The pause has ended.
    public record PauseEnded() implements Event {}

    public sealed interface Effect {}

    /// Ask the Raft engine for the members. During a change, the answer is [Failed].
    public record ListMembers() implements Effect {}

    /// Ask the Raft engine to replace the present members, if they are still the same.
    public record Replace(List<MemberId> present, List<MemberId> desired) implements Effect {}

    public record Pause(Duration duration) implements Effect {}

    /// The change has ended.
    ///
    /// @param outcome the last event; [Done] if the change succeeded
    public record End(Event outcome) implements Effect {}

    private MembershipChange(Optional<MemberId> joiner, Id<Node> node) {
        this.joiner = joiner;
        this.node = node;
    }

    /// Adds a member, and removes earlier memberships of its node.
    public static MembershipChange forAddition(MemberId joiner) {
        return new MembershipChange(Optional.of(joiner), joiner.node());
    }

    public static MembershipChange forRemoval(Id<Node> node) {
        return new MembershipChange(Optional.empty(), node);
    }

    @Override
    public Optional<Instant> wakeAt() {
        return Optional.empty();
    }

    /// The first event, a [MembersListed], starts the time limit.
    @Override
    public List<Effect> on(Event event, Instant now) {
        deadline = deadline.equals(Instant.MAX) ? now.plus(TIMEOUT) : deadline;
        return List.of(
                switch (event) {
                    case MembersListed(List<MemberId> members) -> onMembersListed(members);
                    case Done _ -> new ListMembers();
                    case PauseEnded _ ->
                        now.isBefore(deadline) ? new ListMembers() : new End(new Failed("the change took too long"));
                    case NotLeader _, KeyMissing _ -> new End(event);
                    case Failed _ -> now.isBefore(deadline) ? new Pause(RETRY_DELAY) : new End(event);
                });
    }

    private Effect onMembersListed(List<MemberId> members) {
        List<MemberId> ofNode =
                members.stream().filter(member -> member.node().equals(node)).toList();
        List<MemberId> obsolete = previousMemberships.orElse(ofNode);
        previousMemberships = Optional.of(obsolete);
        if (joiner.map(ofNode::contains).orElse(Collections.disjoint(ofNode, obsolete))) {
            return new End(new Done());
        }
        if (!obsolete.containsAll(ofNode)) {
            return new End(new Failed("the node has joined again since"));
        }
        // Removes an earlier membership first, because the log can undo only one change at a time.
        List<MemberId> desired = ofNode.isEmpty()
                ? Stream.concat(members.stream(), joiner.stream()).toList()
                : members.stream().filter(member -> !obsolete.contains(member)).toList();
        // A log without members could never have a leader again.
        return desired.isEmpty() ? new End(new Failed("it is the log's last member")) : new Replace(members, desired);
    }
}
