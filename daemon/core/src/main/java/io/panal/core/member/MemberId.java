package io.panal.core.member;

import io.panal.api.model.Id;
import io.panal.api.model.Node;

/// Identifies a membership of a node in the Raft group, written `NODE.n`. A node that has lost the Raft log must
/// join under a new id.
///
/// @param life the incarnation, which distinguishes the memberships of the same node; contains no dot
public record MemberId(Id<Node> node, String life) implements Comparable<MemberId> {
    /// Parses the form `NODE.n`. A string without a dot gives a member id with an empty incarnation.
    public static MemberId parse(String text) {
        int dot = text.indexOf('.');
        return dot < 0
                ? new MemberId(new Id<>(text), "")
                : new MemberId(new Id<>(text.substring(0, dot)), text.substring(dot + 1));
    }

    @Override
    public int compareTo(MemberId other) {
        int byNode = node.compareTo(other.node);
        return byNode == 0 ? life.compareTo(other.life) : byNode;
    }

    @Override
    public String toString() {
        return life.isEmpty() ? node.value() : node + "." + life;
    }
}
