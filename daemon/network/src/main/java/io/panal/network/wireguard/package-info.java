/// Carries the overlays' VXLAN packets between nodes through WireGuard. Start at [WireGuardNamespace].
///
/// **Invariant:** a VXLAN socket in that namespace has no way to another host but the WireGuard interface. Without
/// the interface, a key or a handshake, its packets are dropped. No packet passes through this process.
@NullMarked
package io.panal.network.wireguard;

import org.jspecify.annotations.NullMarked;
