/// Configures the inside of a task's network namespace: interfaces, routes, load balancing of services, and replies
/// to connections from other nodes. Start at [TaskNamespace#create]. [ServiceTable] chooses a task when this one
/// connects to a service. [ConnectionMarks] and [ReplyRouting] return answers through the entry node.
///
/// **Invariant:** this package does not change the host's namespace, except for [KernelSettings].
@NullMarked
package io.panal.network.task;

import org.jspecify.annotations.NullMarked;
