package io.panal.consensus.log;

import java.util.Optional;

/// The result of a Raft membership change or leadership transfer.
public sealed interface ChangeResult {
    /// The membership change or leadership transfer has taken effect.
    record Done() implements ChangeResult {}

    /// Nothing was changed, because this member is not the leader.
    ///
    /// @param leader the leader's node ID, if known
    record NotLeader(Optional<String> leader) implements ChangeResult {}

    /// The change has not happened, or not yet. The request is idempotent and may be retried.
    ///
    /// @param reason the error message for the log and the user
    record Failed(String reason) implements ChangeResult {}
}
