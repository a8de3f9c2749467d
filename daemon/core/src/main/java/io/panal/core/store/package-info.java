/// Holds the cluster state: an immutable view, the batches of changes that produce the next view, and snapshots.
/// Start at [View].
///
/// **Invariant:** applying a batch never fails, and gives the same result on every manager.
@NullMarked
package io.panal.core.store;

import org.jspecify.annotations.NullMarked;
