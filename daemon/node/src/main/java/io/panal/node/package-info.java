/// Implements the node's daemon, which reads the configuration, then creates and wires all components. Start at
/// [Daemon].
///
/// **Invariant:** the daemon makes no decisions about the cluster, and only executes the effects that `core`
/// returns.
@NullMarked
package io.panal.node;

import org.jspecify.annotations.NullMarked;
