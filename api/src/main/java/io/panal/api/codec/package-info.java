/// Serializes and deserializes records: as the Engine API's JSON, and in a compact binary format for the Raft log,
/// snapshots and links between nodes. Start at [Codec].
///
/// **Invariant:** this package has no code for any particular record; annotations on the records describe the
/// exceptions.
@NullMarked
package io.panal.api.codec;

import org.jspecify.annotations.NullMarked;
