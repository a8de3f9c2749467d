/// `panal user`, `whoami` and `audit`.
///
/// **Invariant:** a user's private key is made here, and never sent to the swarm.
@NullMarked
package io.panal.cli.user;

import org.jspecify.annotations.NullMarked;
