/// Signs browsers in with links and passkeys, and serves the routes for sessions and credentials.
///
/// **Invariant:** a command reaches the leader only for a client that has proved to be a user, and has no
/// token.
@NullMarked
package io.panal.manager.signin;

import org.jspecify.annotations.NullMarked;
