/// Runs keepalived on this node for the swarm's moving addresses, which fail over by
/// VRRP. `design/proxy.md#moving-addresses` explains the design.
///
/// **Invariant:** keepalived runs only if this host has applied a leader's orders since booting, so that the host
/// can serve requests.
@NullMarked
package io.panal.proxy.keepalived;

import org.jspecify.annotations.NullMarked;
