/// Serves the swarm's API routes: membership, requests that `core` handles, and containers of tasks on other
/// nodes.
///
/// **Invariant:** decides nothing about the cluster.
@NullMarked
package io.panal.node.engine.cluster;

import org.jspecify.annotations.NullMarked;
