/// Runs this node as a manager: the copy of the cluster state, the membership in the Raft log, and the port for
/// other nodes. Start at [ManagerRole].
///
/// **Invariant:** this package executes the decisions of the manager in `core`, and changes the state only through
/// the log.
@NullMarked
package io.panal.manager.runtime;

import org.jspecify.annotations.NullMarked;
