/// Decisions of a manager as a member of the replicated log: when it stands for election, which nodes may call it,
/// how members and data keys change, and how it sends requests to the leader. Start at [Candidacy] for elections,
/// at [LeaderRequest] for requests, and at [NodeReconciler] for what any node does about its role.
///
/// **Invariant:** this package does not know the Raft engine, connections or a clock, so that the daemon and the
/// simulator make the same decisions.
@NullMarked
package io.panal.core.member;

import org.jspecify.annotations.NullMarked;
