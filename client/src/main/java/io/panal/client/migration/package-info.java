/// Moves stacks and compose projects from a Docker on the same servers, and back.
///
/// **Invariant:** nothing of Docker's is deleted, and a secret is only in memory. The two swarms hold all state, so
/// each command can be repeated after a kill.
@NullMarked
package io.panal.client.migration;

import org.jspecify.annotations.NullMarked;
