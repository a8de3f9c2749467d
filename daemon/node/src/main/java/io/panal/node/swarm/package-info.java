/// Runs this node's membership in a swarm: as a manager with a copy of the Raft log, and as a worker that runs
/// tasks. Start at [SwarmNode], then [WorkerRole] and `ManagerRole`. A command passes through `LeaderRequests` to
/// the leader's `ManagerRuntime`, which runs the `Manager` of `core`.
///
/// **Invariant:** `core` decides the cluster's desired state; this package only passes orders between `core`, the
/// log and the links.
@NullMarked
package io.panal.node.swarm;

import org.jspecify.annotations.NullMarked;
