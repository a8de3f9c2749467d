/// Accounts for the heap that containers, users and clients cause the daemon to use. Start reading at
/// [MemoryAccount].
///
/// **Invariant:** a claim that grows never waits, and each wait for a new claim has a timeout.
@NullMarked
package io.panal.kernel.memory;

import org.jspecify.annotations.NullMarked;
