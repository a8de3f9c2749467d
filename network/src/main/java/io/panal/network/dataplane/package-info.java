/// Configures the host's network in the kernel: overlays, bridges, published ports and the tasks' namespaces. It
/// receives the whole wanted state as records of `network/plan`, and makes the kernel match it as often as asked.
///
/// Start at [Dataplane#apply]. A packet for a published port first meets the rules of [HostRules], which redirect it
/// by the maps of [HostTable], which [NodePorts] fills. The interface `panal_ingress` then leads it into the overlay of
/// [OverlayBridge], and so to the task, whose side is in `network/task`.
///
/// **Invariant:** only packets of encrypted networks, and IPv6 connections that the kernel cannot redirect, pass
/// through this process. This package does not choose addresses, ports or hosts.
@NullMarked
package io.panal.network.dataplane;

import org.jspecify.annotations.NullMarked;
