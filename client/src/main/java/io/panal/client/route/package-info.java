/// The state of the swarm's routes.
///
/// **Invariant:** only reads.
@NullMarked
package io.panal.client.route;

import org.jspecify.annotations.NullMarked;
