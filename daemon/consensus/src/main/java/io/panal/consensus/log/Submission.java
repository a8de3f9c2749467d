package io.panal.consensus.log;

import java.util.Optional;

/// The result of submitting an entry to the Raft log.
public sealed interface Submission {
    /// The entry was committed at the given log index, and has been applied on this member.
    record Committed(long index) implements Submission {}

    /// The entry will never take effect, because this member was not the leader of the given term.
    ///
    /// @param leader the leader's node ID, if known
    record NotLeader(Optional<String> leader) implements Submission {}

    /// The entry was rejected for exceeding [Consensus#ENTRY_BYTES_MAX].
    record TooLarge(int bytes) implements Submission {}

    /// The entry was not appended, because too many entries are pending or the disk is full.
    record Busy(String reason) implements Submission {}

    /// The entry may or may not be in the log: the leadership was lost, or the timeout expired, before the result
    /// was known.
    record Unknown(String reason) implements Submission {}
}
