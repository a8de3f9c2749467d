/// Follows the leader's orders about pinned volumes on this node. Start at [VolumeKeeper].
///
/// **Invariant:** a task gets a pinned volume only if the copy here has the order's epoch. No copy is deleted unless a
/// user has removed the volume, or a day has passed since another node confirmed a verified copy of it.
@NullMarked
package io.panal.volumes.keeper;

import org.jspecify.annotations.NullMarked;
