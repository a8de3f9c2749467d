/// Provides queries and checks for pinned volumes (local volumes tied to a node), based on labels and the cluster
/// state. Start at [VolumeClaims].
///
/// **Invariant:** this package only reads; `manager/volumes` changes volumes, and `manager/scheduler` pins
/// volumes.
@NullMarked
package io.panal.core.volume;

import org.jspecify.annotations.NullMarked;
