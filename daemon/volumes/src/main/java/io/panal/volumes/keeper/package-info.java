/// Executes the leader's orders for the pinned volumes on this node. Start at [VolumeKeeper].
///
/// **Invariant:** a task gets a pinned volume only if the local copy has the order's epoch. No copy is deleted
/// unless a user has removed the volume, or a day has passed since another node confirmed a verified copy.
@NullMarked
package io.panal.volumes.keeper;

import org.jspecify.annotations.NullMarked;
