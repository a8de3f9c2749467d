/// Implements the leader's reconciliation loop. In each pass, called a turn, the leader processes requests and
/// node reports, changes the cluster state, and sends the nodes their orders (the desired state).
///
/// Start at [Manager]. [Leadership] holds the state of one Raft term, and [TurnSteps] runs the steps of a turn.
///
/// **Invariant:** all changes of a turn form one batch, and only one batch is proposed at a time. All other
/// actions of the leader are returned as effects.
@NullMarked
package io.panal.core.manager;

import org.jspecify.annotations.NullMarked;
