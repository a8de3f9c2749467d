/// `panal route`: the swarm's HTTPS routes, their certificates and their settings.
///
/// **Invariant:** no command here can show a private key, because the Engine API has none to give.
@NullMarked
package io.panal.cli.route;

import org.jspecify.annotations.NullMarked;
