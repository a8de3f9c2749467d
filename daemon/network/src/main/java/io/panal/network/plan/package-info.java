/// Defines the records for the desired networking of a node and the node's tasks: overlays, host-local networks,
/// addresses and ports. Start at [NetworkState] for the cluster's networks, and at [TaskNetwork] for a single
/// task.
///
/// **Invariant:** this package does not read or change the kernel.
@NullMarked
package io.panal.network.plan;

import org.jspecify.annotations.NullMarked;
