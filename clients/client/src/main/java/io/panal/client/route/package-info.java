/// Reads and describes the status of the swarm's HTTPS routes.
///
/// **Invariant:** this package only reads from the daemon.
@NullMarked
package io.panal.client.route;

import org.jspecify.annotations.NullMarked;
