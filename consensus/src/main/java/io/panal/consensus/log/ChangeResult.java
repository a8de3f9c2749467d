package io.panal.consensus.log;

import java.util.Optional;

/// The result of changing the members or the leader.
public sealed interface ChangeResult {
    /// The change is in force.
    record Done() implements ChangeResult {}

    /// Nothing was changed, because this member does not lead.
    ///
    /// @param leader the leader's node, if known
    record NotLeader(Optional<String> leader) implements ChangeResult {}

    /// The change has not happened, or not yet; repeating it is safe.
    ///
    /// @param reason reason for the log and the user
    record Failed(String reason) implements ChangeResult {}
}
