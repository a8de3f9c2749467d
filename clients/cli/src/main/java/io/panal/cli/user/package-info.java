/// Implements `panal user`, `panal whoami` and `panal audit`.
///
/// **Invariant:** a user's private key is generated on the client, and never sent to the swarm.
@NullMarked
package io.panal.cli.user;

import org.jspecify.annotations.NullMarked;
