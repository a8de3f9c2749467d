/// Makes a manager's decisions as a Raft member: when to stand for election, which nodes may call the manager, how
/// members and data keys change, and how requests reach the leader.
///
/// Start at [Candidacy] for elections, at [LeaderRequest] for requests, and at [NodeReconciler] for how any node
/// reaches the desired role.
///
/// **Invariant:** this package has no access to the Raft engine, connections or a clock, so that the daemon and
/// the simulator make the same decisions.
@NullMarked
package io.panal.core.member;

import org.jspecify.annotations.NullMarked;
