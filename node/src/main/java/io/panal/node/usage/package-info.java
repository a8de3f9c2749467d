/// Processor and memory in use over the last hour: each node measures its own, and a manager adds them up on request.
///
/// **Invariant:** measurements stay in the memory of the node that took them; a time without one is a gap, never zero.
@NullMarked
package io.panal.node.usage;

import org.jspecify.annotations.NullMarked;
