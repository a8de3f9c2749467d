/// Implements `panal context` and `panal install`, which connect a computer to a server.
///
/// **Invariant:** the docker client can read every context, and the current context changes only on request.
@NullMarked
package io.panal.cli.context;

import org.jspecify.annotations.NullMarked;
