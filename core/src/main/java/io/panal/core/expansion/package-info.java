/// What the templates of services become on the managers, and how much of that a swarm takes.
///
/// **Invariant:** no text is made before it is known to fit into a budget.
@NullMarked
package io.panal.core.expansion;

import org.jspecify.annotations.NullMarked;
