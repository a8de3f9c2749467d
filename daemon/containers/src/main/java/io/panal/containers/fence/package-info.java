/// Enforces fences: kills a fenced task and cuts the task's network when the lease from the leader expires. Start
/// at [TaskFences].
///
/// **Invariant:** enforcing the end of a lease needs neither the daemon nor containerd.
@NullMarked
package io.panal.containers.fence;

import org.jspecify.annotations.NullMarked;
