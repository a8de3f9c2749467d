/// Turns labels and Traefik's files into routes, and describes a route's status.
///
/// **Invariant:** a client's preview and the leader get the same routes from the same labels and settings.
@NullMarked
package io.panal.api.route;

import org.jspecify.annotations.NullMarked;
