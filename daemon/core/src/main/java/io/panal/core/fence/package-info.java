/// Implements the rules for fenced services, whose tasks run only under a lease from the leader: which tasks need
/// a lease, and which must wait until another task's lease has expired.
///
/// **Invariant:** if a node enforces a task's fence, the cluster state shows the task as ended only after the task
/// has ended on the host.
@NullMarked
package io.panal.core.fence;

import org.jspecify.annotations.NullMarked;
