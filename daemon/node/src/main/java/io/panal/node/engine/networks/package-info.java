/// Serves the Engine API's routes for local networks and for swarm networks.
///
/// **Invariant:** both kinds appear in one format; only the leader changes swarm networks.
@NullMarked
package io.panal.node.engine.networks;

import org.jspecify.annotations.NullMarked;
