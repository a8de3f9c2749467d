/// Allocates subnets, VXLAN IDs, IP addresses and published ports. Start at [Allocator].
///
/// **Invariant:** an address or port is in use exactly as long as an object in the cluster state holds that
/// address or port; there is no separate allocation table.
@NullMarked
package io.panal.core.manager.allocator;

import org.jspecify.annotations.NullMarked;
