/// Tracks the CPU and memory usage of the last hour: each node measures locally, and a manager aggregates on
/// request.
///
/// **Invariant:** measurements stay in the memory of the measuring node; a time without a measurement is a gap,
/// never zero.
@NullMarked
package io.panal.node.usage;

import org.jspecify.annotations.NullMarked;
