/// Manages the configuration, subnets and addresses of host-local networks. Start at [LocalNetworks#create].
///
/// This package decides and stores; the data plane applies the result to the kernel.
///
/// **Invariant:** an address is in use exactly as long as the owning container or task is attached.
@NullMarked
package io.panal.network.local;

import org.jspecify.annotations.NullMarked;
