/// Creates, starts, stops and removes this host's containers through containerd. Start at [Containers].
/// [ContainerLife] makes the decisions for one container, and [Lifecycle] executes the effects.
///
/// The life of a container:
///
/// 1. [Containers#create] passes a plan to [ContainerCreator], which writes the host files, stores the record in
///    containerd ([ContainerRecords]) and prepares the writable layer. A [TrackedContainer] then represents the
///    container in memory.
/// 2. Each start, stop or removal becomes a [LifeRequest] in the mailbox of the container's [LifeLoop]. The caller
///    waits on a [Reply].
/// 3. [ContainerLife] turns each [LifeEvent] into a list of [LifeEffect]s, without IO.
/// 4. For a start, [Lifecycle] has the [Supervisor] connect the networks, mounts the volumes, and has
///    [ContainerTasks] create and start the containerd task. The [LifeRecord] is stored before the process runs.
/// 5. While the container runs, [ContainerOutput] copies stdout and stderr to the log and to each [Attachment],
///    [Executions] runs exec processes, and [HealthChecks] probes the container.
/// 6. [ContainerdEvents] receives the exit, which [Reconciliation] posts to the loop. The [LifePolicy] decides
///    between restart, removal and staying stopped.
/// 7. Each change reaches the [ContainerListener] as a [ContainerEvent], in order, through the [EventQueue].
/// 8. After a daemon restart, [Reconciliation] loads all records and compares the stored states with containerd's
///    tasks, and [Leftovers] cleans up interrupted creations and removals.
///
/// **Invariant:** containerd and the container's own directory contain all state that matters. After a crash at
/// any moment the next daemon finds all containers again, and no container stops because the daemon stops.
@NullMarked
package io.panal.containers.lifecycle;

import org.jspecify.annotations.NullMarked;
