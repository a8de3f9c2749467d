/// Implements `panal secret` and `panal config`, for files that the swarm stores for services.
///
/// **Invariant:** a secret's content is sent to the daemon, and is never read back.
@NullMarked
package io.panal.cli.secret;

import org.jspecify.annotations.NullMarked;
