/// Determines which nodes may hold a moving address, and computes the
/// orders for these nodes. See `design/proxy.md#moving-addresses` for the reasons.
///
/// **Invariant:** nothing here chooses the holder, and only a candidate's orders contain the hook.
@NullMarked
package io.panal.core.manager.addresses;

import org.jspecify.annotations.NullMarked;
