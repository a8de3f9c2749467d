/// Manages the leader's sessions with the nodes: receives heartbeats and reports, and sends orders (the desired
/// state). Start at [Dispatcher].
///
/// **Invariant:** a new leader needs none of this package's in-memory state, because nodes report everything again
/// on connecting.
@NullMarked
package io.panal.core.manager.dispatcher;

import org.jspecify.annotations.NullMarked;
