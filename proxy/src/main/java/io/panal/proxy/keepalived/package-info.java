/// Runs keepalived for the swarm's moving addresses on this node. `docs/decisions/addresses.md` says why and how.
///
/// **Invariant:** keepalived runs only if this host has applied a leader's orders since its boot, so that it
/// can serve.
@NullMarked
package io.panal.proxy.keepalived;

import org.jspecify.annotations.NullMarked;
