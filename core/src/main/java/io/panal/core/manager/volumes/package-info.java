/// Changes pinned volumes: takes their nodes' reports, moves and restores them, and starts their backups. Start at
/// [VolumeSteps].
///
/// **Invariant:** a volume has at most one owner. A move changes it in one entry of the log, after its tasks have
/// ended and the target has verified its copy. All progress is in the state, so a new leader continues.
@NullMarked
package io.panal.core.manager.volumes;

import org.jspecify.annotations.NullMarked;
