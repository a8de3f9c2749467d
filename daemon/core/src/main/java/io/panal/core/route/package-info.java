/// Resolves HTTPS routing by host name: which service has which route, and which certificate the leader must
/// obtain next.
///
/// **Invariant:** everything here is derived from the cluster state, so a new leader reaches the same results and
/// keeps the previous leader's retry delays.
@NullMarked
package io.panal.core.route;

import org.jspecify.annotations.NullMarked;
