/// HTTPS by host name: which service has which route, and which certificate the leader must get next.
///
/// **Invariant:** everything here follows from the state, so a new leader comes to the same answers and waits as
/// long as the former one would have.
@NullMarked
package io.panal.core.route;

import org.jspecify.annotations.NullMarked;
