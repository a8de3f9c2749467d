/// Implements the HTTP API of the playground and the dashboard. The handlers find the session for a path, and
/// convert to and from JSON.
///
/// **Invariant:** everything that an API call does is also possible with a command.
@NullMarked
package io.panal.web.server;

import org.jspecify.annotations.NullMarked;
