/// The condition of a service, and the one set of rules that finds it. A manager applies the rules to its state, and
/// sends the result. Only for a Docker swarm does a client apply them, to what Docker lists.
///
/// **Invariant:** no other code decides whether a service runs, or whether its tasks are in a crash loop.
@NullMarked
package io.panal.api.condition;

import org.jspecify.annotations.NullMarked;
