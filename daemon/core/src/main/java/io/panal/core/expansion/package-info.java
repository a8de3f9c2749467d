/// Expands the templates of services on the managers, and limits the total size of the results in a swarm.
///
/// **Invariant:** no string is built before the string is known to fit into a budget.
@NullMarked
package io.panal.core.expansion;

import org.jspecify.annotations.NullMarked;
