package io.panal.core.model;

import java.time.Duration;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/// The members of the log, as the leader's Raft engine has them.
///
/// @param generation the generation of the log
/// @param members each node's name as a member
/// @param answering the leader, and the members that have answered its last messages
/// @param isSettled whether this list is committed, and nobody is being added or removed
public record Voters(long generation, Map<Id<Node>, String> members, Set<Id<Node>> answering, boolean isSettled) {
    public static final Voters UNKNOWN = new Voters(0, Map.of(), Set.of(), false);

    /// A member that is silent for so long has missed two heartbeats.
    public static final Duration SILENCE_LIMIT = Duration.ofMillis(5_500);

    public Voters {
        members = Collections.unmodifiableMap(new TreeMap<>(members));
        answering = Collections.unmodifiableSet(new TreeSet<>(answering));
    }

    /// The first generation's members, which all answer and are named as their nodes.
    public static Voters of(Collection<Id<Node>> nodes) {
        Map<Id<Node>, String> members = new TreeMap<>();
        nodes.forEach(node -> members.put(node, node.value()));
        return new Voters(1, members, members.keySet(), true);
    }

    public Optional<Membership.LogId> logOf(Id<Node> node) {
        return Optional.ofNullable(members.get(node)).map(member -> new Membership.LogId(member, generation));
    }

    public List<Id<Node>> nodesExcept(Id<Node> node) {
        return members.keySet().stream().filter(other -> !other.equals(node)).toList();
    }

    /// Whether `some` include more than half of `all`; false if there are none.
    public static boolean isMajority(Collection<Id<Node>> some, Collection<Id<Node>> all) {
        return all.stream().filter(some::contains).count() * 2 > all.size();
    }
}
