/// Implements the embedded DNS server of each task. The server resolves the services, tasks and containers on the
/// task's networks, and forwards other queries to the task's or the host's name servers. Start at [Resolver].
///
/// **Invariant:** a task can resolve only names in networks to which the task is attached.
@NullMarked
package io.panal.network.names;

import org.jspecify.annotations.NullMarked;
