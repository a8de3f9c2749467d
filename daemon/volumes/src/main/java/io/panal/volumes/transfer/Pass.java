package io.panal.volumes.transfer;

/// The two phases of copying a volume: a preliminary copy while the service runs, and a final copy without
/// writers. Each pass may be repeated, and the final pass is correct even without the first.
public enum Pass {
    /// Copies while the service runs. The result need not be consistent, and only shortens the last pass.
    FIRST,
    /// Copies while nothing writes to the volume. The result is verified and synced to disk.
    LAST
}
