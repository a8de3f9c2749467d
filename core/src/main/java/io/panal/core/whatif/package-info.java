/// Says what the death or the drain of a node would do. Start at [Forecast].
///
/// **Invariant:** where tasks and volumes go is read from a [io.panal.core.manager.Projection], never decided
/// here.
@NullMarked
package io.panal.core.whatif;

import org.jspecify.annotations.NullMarked;
