/// Accepts and relays connections within a budget. Start reading at [Budget].
///
/// **Invariant:** a client can evict only clients whose source address holds at least as much of the budget as the
/// client's own source.
@NullMarked
package io.panal.kernel.listener;

import org.jspecify.annotations.NullMarked;
