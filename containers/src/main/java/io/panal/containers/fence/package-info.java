/// Ends fenced tasks with their leases. Start at [TaskFences].
///
/// **Invariant:** the end of a lease needs neither the daemon nor containerd.
@NullMarked
package io.panal.containers.fence;

import org.jspecify.annotations.NullMarked;
