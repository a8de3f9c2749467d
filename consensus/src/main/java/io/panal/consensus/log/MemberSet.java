package io.panal.consensus.log;

import java.util.List;

/// The committed list of members, when no change is in progress.
///
/// @param index index of the log entry with this list; the highest is the newest
/// @param members ids of the members
public record MemberSet(long index, List<String> members) {
    public MemberSet {
        members = List.copyOf(members);
    }

    public boolean containsNode(String nodeId) {
        return members.stream().map(Member::nodeOf).anyMatch(nodeId::equals);
    }
}
