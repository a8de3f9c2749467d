/// Configures the host's networking in the kernel: overlays, bridges, published ports and the tasks' network
/// namespaces. The package receives the whole desired state as records of `network/plan`, and reconciles the
/// kernel with that state idempotently.
///
/// Start at [Dataplane#apply], which handles the leader's orders (the desired state for this node):
///
/// 1. [HostFirewall] opens the host's firewalls for the other nodes. Tasks on nodes that [PeerMonitor] finds
///    unresponsive are left out of load balancing.
/// 2. [DriftCheck] compares each part with the kernel. [Overlays] keeps an [OverlayBridge] per network, with
///    [ForwardingEntries] for remote tasks; [GatewayBridge], [Bridges] and [ParentInterfaces] keep the host-local
///    networks. The frames reach other nodes through `network/wireguard`; see [Underlay].
/// 3. [NodePorts] reserves the published ports through [PortReservations], and fills the maps of [HostTable].
/// 4. [LocalTasks] updates DNS names and each task's load balancing, and [StaleConnectionCleaner] terminates
///    connections to removed tasks.
/// 5. [PeriodicCheck] repeats the comparison whenever another program has changed the kernel's configuration.
///
/// [Dataplane#attach] connects a task: [TaskAttachments] creates the namespace, [VethPairs] adds the interfaces,
/// [TaskFilters] adds the anti-spoofing rules, and the caller receives a [Sandbox].
///
/// A packet for a published port first passes the rules of [HostRules], which apply DNAT from the maps of
/// [HostTable]. The interface `panal_ingress` then forwards the packet into the ingress [OverlayBridge], and so to
/// the task. The task's side is in `network/task`.
///
/// **Invariant:** only IPv6 connections that the kernel cannot redirect pass through this process. This
/// package does not choose addresses, ports or hosts.
@NullMarked
package io.panal.network.dataplane;

import org.jspecify.annotations.NullMarked;
