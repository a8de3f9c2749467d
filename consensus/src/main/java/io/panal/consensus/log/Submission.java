package io.panal.consensus.log;

import java.util.Optional;

/// The result of submitting an entry.
public sealed interface Submission {
    /// The entry has been applied on this member.
    record Committed(long index) implements Submission {}

    /// The entry is not in the log and never will be: this member did not lead in the given term.
    ///
    /// @param leader the leader's node, if known
    record NotLeader(Optional<String> leader) implements Submission {}

    /// The entry is not in the log: it is larger than [Consensus#ENTRY_BYTES_MAX].
    record TooLarge(int bytes) implements Submission {}

    /// The entry is not in the log: too many are waiting.
    record Busy(String reason) implements Submission {}

    /// The entry may be in the log: the leadership was lost, or the time limit passed, before the answer.
    record Unknown(String reason) implements Submission {}
}
