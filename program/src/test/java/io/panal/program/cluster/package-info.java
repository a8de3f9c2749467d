/// Contains end-to-end tests of Panal from a user's perspective, with real machines, real containers and the stock
/// Docker client.
///
/// **Invariant:** the tests use only the launcher, the Engine API and the state that the kernel exposes.
@NullMarked
package io.panal.program.cluster;

import org.jspecify.annotations.NullMarked;
