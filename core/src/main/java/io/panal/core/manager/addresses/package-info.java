/// Determines which nodes may hold a moving address (a floating IP managed by keepalived), and computes the orders
/// for these nodes. See `docs/decisions/addresses.md` for the reasons.
///
/// **Invariant:** nothing here chooses the holder, and only a candidate's orders contain the hook.
@NullMarked
package io.panal.core.manager.addresses;

import org.jspecify.annotations.NullMarked;
