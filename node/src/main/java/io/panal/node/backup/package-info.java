/// Backups by restic.
///
/// **Invariant:** a snapshot exists only if its data is whole.
@NullMarked
package io.panal.node.backup;

import org.jspecify.annotations.NullMarked;
