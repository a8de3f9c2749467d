/// Implements `panal volume`, which manages the swarm's pinned volumes.
///
/// **Invariant:** a command that waits exits with status 0 only if the operation has succeeded.
@NullMarked
package io.panal.cli.volume;

import org.jspecify.annotations.NullMarked;
