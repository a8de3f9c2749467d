/// This host's containers: creates them from requests, and gives them their mounts, volumes, ports, networks and
/// restarts. Start at [ContainerCreation]. [ContainerEventPublisher] publishes their events.
///
/// **Invariant:** knows no HTTP; every container of the daemon comes from a create request, through
/// [ContainerCreation].
@NullMarked
package io.panal.node.host;

import org.jspecify.annotations.NullMarked;
