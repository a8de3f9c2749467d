package io.panal.consensus.log;

import java.util.List;

/// The committed list of Raft members, when no change is in progress.
///
/// @param index the index of the log entry with this list; a higher index means a newer list
/// @param members the member IDs
public record MemberSet(long index, List<String> members) {
    public MemberSet {
        members = List.copyOf(members);
    }

    /// Returns whether any member in this list belongs to the given node.
    public boolean containsNode(String nodeId) {
        return members.stream().map(Member::nodeOf).anyMatch(nodeId::equals);
    }
}
