/// Runs keepalived on this node for the swarm's moving addresses, which are floating IPs that fail over by VRRP.
/// `docs/decisions/addresses.md` explains the design.
///
/// **Invariant:** keepalived runs only if this host has applied a leader's orders since booting, so that the host
/// can serve requests.
@NullMarked
package io.panal.proxy.keepalived;

import org.jspecify.annotations.NullMarked;
