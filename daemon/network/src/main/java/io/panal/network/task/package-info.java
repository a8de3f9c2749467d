/// Configures the inside of a task's network namespace: interfaces, routes, service load balancing, and the return
/// path for connections from other nodes. Start at [TaskNamespace#create].
///
/// [ServiceTable] selects a backend when the task connects to a service. [ConnectionMarks] and [ReplyRouting] send
/// replies back through the entry node, where the client's connection arrived.
///
/// **Invariant:** this package does not change the host's namespace, except through [KernelSettings].
@NullMarked
package io.panal.network.task;

import org.jspecify.annotations.NullMarked;
