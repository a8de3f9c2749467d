/// Backs up and restores volumes and the swarm's state with restic.
///
/// **Invariant:** a snapshot in a repository is complete, no secret is in a command line or a message, and no
/// restic process outlives the daemon.
@NullMarked
package io.panal.volumes.backup;

import org.jspecify.annotations.NullMarked;
