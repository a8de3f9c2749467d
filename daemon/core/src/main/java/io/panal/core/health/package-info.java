/// Detects the problems of a swarm, and decides when to alert which receiver. Start at [Problems].
///
/// **Invariant:** only this package decides what counts as a problem. Commands, dashboard pages, metrics and
/// alerts display this package's list.
@NullMarked
package io.panal.core.health;

import org.jspecify.annotations.NullMarked;
