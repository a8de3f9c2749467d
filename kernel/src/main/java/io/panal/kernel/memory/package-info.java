/// Accounts for the heap that containers, users and clients make the daemon use. Start at [MemoryAccount].
///
/// **Invariant:** a claim that grows never waits, and each wait for a new claim has a timeout.
@NullMarked
package io.panal.kernel.memory;

import org.jspecify.annotations.NullMarked;
