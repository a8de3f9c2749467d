package io.panal.manager.runtime;

import io.panal.api.reason.MembershipText;
import io.panal.consensus.log.DamagedLogException;
import io.panal.consensus.log.DiskFullException;
import java.io.IOException;

/// Describes why a manager is running without the Raft log. The node still runs tasks, and resumes the manager
/// when possible.
///
/// @param reason the explanation for a user
/// @param alone whether the state is loaded and there is no other manager, so that no newer state can exist
public record Halt(Cause cause, String reason, boolean alone) {
    /// The kind of failure that keeps a manager from using the Raft log.
    public enum Cause {
        /// The disk is full, or rejects writes for another reason.
        FULL_DISK,
        /// The stored log is corrupt.
        DAMAGE,
        /// Any other failure to start, such as a port in use.
        OTHER
    }

    /// Classifies a failure to open the Raft log at startup.
    static Halt atStart(IOException failed) {
        String what = String.valueOf(failed.getMessage());
        return switch (failed) {
            case DiskFullException _ -> new Halt(Cause.FULL_DISK, what, false);
            case DamagedLogException _ -> new Halt(Cause.DAMAGE, repairInstructions(what), false);
            default -> new Halt(Cause.OTHER, MembershipText.MANAGER_CANNOT_START.format(what), false);
        };
    }

    /// Builds the message that explains to an operator how to recover from a corrupt Raft log.
    private static String repairInstructions(String damage) {
        return MembershipText.MANAGER_LOG_UNUSABLE.format(damage);
    }
}
