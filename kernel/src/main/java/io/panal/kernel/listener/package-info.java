/// Accepts and relays connections within a budget. Start at [Budget].
///
/// **Invariant:** a client can displace only clients whose source holds at least as much as its own.
@NullMarked
package io.panal.kernel.listener;

import org.jspecify.annotations.NullMarked;
