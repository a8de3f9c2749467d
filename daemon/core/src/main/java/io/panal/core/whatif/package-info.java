/// Forecasts the consequences of losing or draining a node. Start at [Forecast].
///
/// **Invariant:** the new placement of tasks and volumes is read from a [io.panal.core.manager.Projection], never
/// decided here.
@NullMarked
package io.panal.core.whatif;

import org.jspecify.annotations.NullMarked;
