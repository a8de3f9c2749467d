/// Routes for the swarm: membership, requests that go to core, and containers of tasks on other nodes.
///
/// **Invariant:** decides nothing about the cluster.
@NullMarked
package io.panal.node.engine.cluster;

import org.jspecify.annotations.NullMarked;
