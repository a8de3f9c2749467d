/// What the labels and the state say about pinned volumes. Start at [VolumeClaims].
///
/// **Invariant:** this package only reads; `manager/volumes` changes volumes, and `manager/scheduler` pins them.
@NullMarked
package io.panal.core.volume;

import org.jspecify.annotations.NullMarked;
