/// Finds out whether this host's disks and processors serve its containers.
///
/// **Invariant:** a look changes no file of a user, and waits for a disk for a moment at most.
@NullMarked
package io.panal.containers.watch;

import org.jspecify.annotations.NullMarked;
