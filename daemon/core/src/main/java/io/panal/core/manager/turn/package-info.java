/// Provides the context that all steps of a turn (one pass of the leader's reconciliation loop) share: the draft
/// of the next state, the time, new IDs, and the queue of services to reconcile. Start at [Turn].
///
/// **Invariant:** this package makes no decisions about services or nodes, and holds no state beyond the leader's
/// term.
@NullMarked
package io.panal.core.manager.turn;

import org.jspecify.annotations.NullMarked;
