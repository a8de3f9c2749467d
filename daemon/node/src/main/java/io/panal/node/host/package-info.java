/// Creates this host's containers from requests, and provides the containers' mounts, volumes, ports, networks,
/// restarts and events. Start at [ContainerCreation]; [ContainerServices] bundles the shared components.
///
/// 1. The Engine API, a task, a hook or a build ([BuildCommandRunner]) passes a create request to
///    [ContainerCreation].
/// 2. [RequestRules] validates the request with dockerd's messages, helped by [MountRules], [RestartPolicies] and
///    [UnsupportedCombinations].
/// 3. [ImageNames] resolves the image, and [ContainerLookup] resolves other containers that the request names.
/// 4. [SecurityOptions] and [IsolationOptions] convert `HostConfig` to parts of the container's plan.
///    [ContainerMounts] plans the mounts, and creates missing volumes through [ContainerVolumes].
/// 5. The `containers` module creates the container from the plan. The request is stored with the container, and
///    [ContainerDetails] reads the request back.
/// 6. At each start of a user's container, [ContainerStarts] has [HostPortAllocator] allocate host ports, and has
///    [ContainerNetworks] lease addresses and attach the networks. [DefaultLinks] supplies the entries of
///    `/etc/hosts` for `--link`. For a task, the agent sets up the networks instead.
/// 7. [ContainerEventPublisher] converts each change of a container's state to an [EngineEvent], and [EventFeed]
///    delivers the event to the clients of `docker events`.
/// 8. When a user's container exits, [ContainerStarts] detaches the networks and supplies the restart policy.
/// 9. When the host shuts down, [ContainerShutdown] stops all containers in parallel.
///
/// **Invariant:** this package does not depend on HTTP; every container of the daemon comes from a create request,
/// through [ContainerCreation].
@NullMarked
package io.panal.node.host;

import org.jspecify.annotations.NullMarked;
