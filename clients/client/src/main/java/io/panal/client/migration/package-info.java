/// Migrates stacks and compose projects from Docker on the same servers to Panal, and back.
///
/// **Invariant:** nothing of Docker's is deleted, and secrets are held only in memory. The two swarms hold all
/// state, so each command is idempotent and can be rerun after a kill.
@NullMarked
package io.panal.client.migration;

import org.jspecify.annotations.NullMarked;
