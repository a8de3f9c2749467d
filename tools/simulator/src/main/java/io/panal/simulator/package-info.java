/// Runs a whole cluster in a single thread, with virtual time and injected faults. The same seed always gives the
/// same history.
///
/// 1. [World] holds the virtual clock, the seeded random generator and the queue of future events. Every delay is
///    an event in that queue.
/// 2. [SimulatedSwarm] forms a swarm of [SimulatedMachine]s on a [SimulatedNetwork], and offers the faults:
///    crashes, partitions, packet loss and failing disks.
/// 3. A test submits commands to the swarm, directly or through the real command line and [SimulatedEngine].
///    [PendingRequest] forwards each command to the leader.
/// 4. [SimulatedManagerRole] passes events to the real `Manager` of `core`, and executes the returned effects.
/// 5. A [SimulatedLog] commits the leader's batches. [SharedLog] provides only the guarantees of Raft. [RaftGroup]
///    simulates elections and replication with a [Replica] for each manager, while [SimulatedMember] promotes and
///    demotes nodes.
/// 6. The leader's orders travel over a [SimulatedLink] to each [SimulatedAgent], which runs the real `Agent`.
///    [SimulatedContainers] and [SimulatedVolumes] execute the orders, as [ImageBehaviour] scripts them, and the
///    results are reported to the leader.
/// 7. [Invariants] checks every committed batch. [FenceInvariant] and [VolumeInvariants] check the running tasks
///    and their writes, and [AcknowledgedWrites] checks that no acknowledged change is lost. A failed check throws
///    [InvariantViolation].
/// 8. [Chaos] and [RoleChaos] drive the swarm with random commands and faults, and then require that the healed
///    cluster converges. [Transcript] runs a written script instead, and records the output.
///
/// **Invariant:** runs the same core as the daemon; never reads the real clock, network or disk.
@NullMarked
package io.panal.simulator;

import org.jspecify.annotations.NullMarked;
