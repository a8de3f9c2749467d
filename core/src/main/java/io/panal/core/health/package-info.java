/// Says what is wrong with a swarm, and when to tell whom. Start at [Problems].
///
/// **Invariant:** only this package judges. Commands, pages, metrics and alerts show its list.
@NullMarked
package io.panal.core.health;

import org.jspecify.annotations.NullMarked;
