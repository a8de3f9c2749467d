package io.panal.api.model;

import java.time.Duration;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/// The voting Raft members, according to the leader's Raft engine.
///
/// @param generation the generation of the Raft log
/// @param members the member id of each node
/// @param answering the leader, and the members that have responded to the leader's last messages
/// @param isSettled whether this list is committed, with no member being added or removed
public record Voters(long generation, Map<Id<Node>, String> members, Set<Id<Node>> answering, boolean isSettled) {
    /// An empty placeholder for when the voting Raft members are not known.
    public static final Voters UNKNOWN = new Voters(0, Map.of(), Set.of(), false);

    /// The time after which a silent Raft member counts as unresponsive, which corresponds to two missed
    /// heartbeats.
    public static final Duration SILENCE_LIMIT = Duration.ofMillis(5_500);

    public Voters {
        members = Collections.unmodifiableMap(new TreeMap<>(members));
        answering = Collections.unmodifiableSet(new TreeSet<>(answering));
    }

    /// Creates the voter list of a healthy swarm that was never recreated. All members respond, no membership
    /// change is in progress, and each member id equals the node id.
    public static Voters of(Collection<Id<Node>> nodes) {
        Map<Id<Node>, String> members = new TreeMap<>();
        nodes.forEach(node -> members.put(node, node.value()));
        return new Voters(1, members, members.keySet(), true);
    }

    /// Returns the id of a node's voting Raft log; empty if the node is not a member.
    public Optional<Membership.LogId> logOf(Id<Node> node) {
        return Optional.ofNullable(members.get(node)).map(member -> new Membership.LogId(member, generation));
    }

    /// Returns the voting nodes other than `node`.
    public List<Id<Node>> nodesExcept(Id<Node> node) {
        return members.keySet().stream().filter(other -> !other.equals(node)).toList();
    }

    /// Returns whether `some` contains more than half of `all`; false if `all` is empty.
    public static boolean isMajority(Collection<Id<Node>> some, Collection<Id<Node>> all) {
        return all.stream().filter(some::contains).count() * 2 > all.size();
    }
}
