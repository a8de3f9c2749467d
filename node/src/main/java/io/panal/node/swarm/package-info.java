/// This node in a swarm: as a manager with a copy of the log, and as a worker that runs tasks. Start at
/// [SwarmNode], then [WorkerRole] and `ManagerRole`. A command goes through `LeaderRequests` to the leader's
/// `ManagerRuntime`, which runs core's `Manager`.
///
/// **Invariant:** core decides what the cluster should be; this package only passes orders between core, the log
/// and the links.
@NullMarked
package io.panal.node.swarm;

import org.jspecify.annotations.NullMarked;
