package io.panal.manager.runtime;

import io.panal.consensus.log.DamagedLogException;
import io.panal.consensus.log.DiskFullException;
import java.io.IOException;

/// Why a manager runs without its log. Its node still runs tasks, and ends the halt when it can.
///
/// @param reason sentences for a user
/// @param alone whether the state is loaded and there is no other manager, so that no newer state can exist
public record Halt(Cause cause, String reason, boolean alone) {
    public enum Cause {
        /// The disk is full, or takes no writes for another reason.
        FULL_DISK,
        DAMAGE,
        /// Such as a port in use.
        OTHER
    }

    /// @param failed why the log could not be opened
    static Halt atStart(IOException failed) {
        String what = String.valueOf(failed.getMessage());
        return switch (failed) {
            case DiskFullException _ -> new Halt(Cause.FULL_DISK, what, false);
            case DamagedLogException _ -> new Halt(Cause.DAMAGE, repairInstructions(what), false);
            default -> new Halt(Cause.OTHER, "This manager cannot start, and keeps trying: " + what, false);
        };
    }

    private static String repairInstructions(String damage) {
        return """
            This manager's copy of the swarm is unusable: %s. Containers keep running. If the other managers have a \
            quorum, this one fetches the state from them by itself. If they have none, run "docker swarm init \
            --force-new-cluster" on an undamaged manager. If there is no other manager, restore a backup; \
            without one, run "docker swarm leave --force" here, which removes the swarm and its tasks.""".formatted(damage);
    }
}
