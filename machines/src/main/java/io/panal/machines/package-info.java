/// Hosts for nodes.
///
/// **Invariant:** this module knows only how to install and start the daemon in a machine; it never changes
/// a swarm.
@NullMarked
package io.panal.machines;

import org.jspecify.annotations.NullMarked;
