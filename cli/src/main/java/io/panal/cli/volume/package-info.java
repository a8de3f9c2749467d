/// `panal volume`: the swarm's pinned volumes.
///
/// **Invariant:** a command that waits ends with status 0 only if its work has succeeded.
@NullMarked
package io.panal.cli.volume;

import org.jspecify.annotations.NullMarked;
