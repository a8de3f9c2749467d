/// The swarm's own registry: 127.0.0.1:5000 on every node leads to images that one node stores. Start at
/// [SwarmRegistry].
///
/// **Invariant:** it listens only on the host's loopback address; between nodes its data uses mutual TLS;
/// only a manager's daemon can change its content.
@NullMarked
package io.panal.node.registry;

import org.jspecify.annotations.NullMarked;
