/// Runs the swarm's built-in registry: 127.0.0.1:5000 on every node forwards to the one node that stores the
/// images. Start at [SwarmRegistry].
///
/// **Invariant:** the registry listens only on the host's loopback address; traffic between nodes uses mutual TLS;
/// only a manager's daemon can change the content.
@NullMarked
package io.panal.node.registry;

import org.jspecify.annotations.NullMarked;
