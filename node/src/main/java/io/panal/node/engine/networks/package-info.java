/// Routes for networks, of this host and of the swarm.
///
/// **Invariant:** shows both kinds in one format; the leader changes those of the swarm.
@NullMarked
package io.panal.node.engine.networks;

import org.jspecify.annotations.NullMarked;
