/// Manages pinned volumes on the leader: applies the nodes' reports, moves and restores volumes, and starts
/// backups. Start at [VolumeSteps].
///
/// **Invariant:** a volume has at most one owner node. A move changes the owner in one Raft log entry, after the
/// volume's tasks have ended and the target has verified the copy. All progress is in the cluster state, so a new
/// leader can continue.
@NullMarked
package io.panal.core.manager.volumes;

import org.jspecify.annotations.NullMarked;
