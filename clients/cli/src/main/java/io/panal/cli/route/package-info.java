/// Implements `panal route`, for the swarm's HTTPS routes, certificates and settings.
///
/// **Invariant:** no command here can show a private key, because the Engine API exposes none.
@NullMarked
package io.panal.cli.route;

import org.jspecify.annotations.NullMarked;
