package io.panal.core.manager.endpoints;

import io.panal.api.codec.Feature;
import io.panal.api.model.ContainerSpec;
import io.panal.api.model.Deployment;
import io.panal.api.model.Guest;
import io.panal.api.model.Id;
import io.panal.api.model.Network;
import io.panal.api.model.Node;
import io.panal.api.model.PortConfig;
import io.panal.api.model.Route;
import io.panal.api.model.ScalePolicy;
import io.panal.api.model.Service;
import io.panal.api.model.Task;
import io.panal.api.model.TaskState;
import io.panal.api.model.TaskStatus;
import io.panal.api.model.TaskTemplate;
import io.panal.api.model.VolumeUse;
import io.panal.core.agent.NameScope;
import io.panal.core.agent.NetworkOrders;
import io.panal.core.agent.NetworkOrders.Backend;
import io.panal.core.agent.NetworkOrders.BalancedService;
import io.panal.core.agent.NetworkOrders.NamedAddress;
import io.panal.core.agent.NetworkOrders.Overlay;
import io.panal.core.agent.NetworkOrders.Peer;
import io.panal.core.agent.PagedList;
import io.panal.core.agent.SharedList;
import io.panal.core.manager.allocator.Attachments;
import io.panal.core.manager.turn.Quarantine;
import io.panal.core.route.RoutedTasks;
import io.panal.core.route.Routes;
import io.panal.core.store.View;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Maintains the configuration of one overlay network that all attached nodes share: peers, load-balanced services
/// and DNS names. The cost of an update depends on the size of the change, not of the network.
final class Mesh {
    /// The length of Docker's abbreviated container ID, which is also a DNS name.
    private static final int SHORT_ID_LENGTH = 12;
    /// The key of Docker's network driver option that sets the MTU.
    private static final String MTU_OPTION = "com.docker.network.driver.mtu";
    /// The [SharedList] filter that keeps every service.
    private static final Function<BalancedService, Optional<BalancedService>> ALL_SERVICES = Optional::of;
    /// The [SharedList] filter that keeps every backend.
    private static final Function<Backend, Optional<Backend>> ALL_BACKENDS = Optional::of;

    /// An overlay IP address, and the node that hosts the address.
    ///
    /// @param succession the value that orders an old task and a replacement task with the same address; the
    ///     replacement has the higher value
    private record AddressLocation(Id<Node> node, Peer peer, Instant succession) {}

    /// Selects a node's peers: the overlay addresses that are hosted on other nodes.
    private record RemotePeerFilter(Id<Node> node) implements Function<AddressLocation, Optional<Peer>> {
        @Override
        public Optional<Peer> apply(AddressLocation place) {
            return place.node().equals(node) ? Optional.empty() : Optional.of(place.peer());
        }
    }

    /// The node and addresses of one participant in the network: a task, a standalone container or a node.
    private record Member(Id<Node> node, List<AddressLocation> places) {}

    /// The version of the overlay network from which this configuration was computed.
    private final Network network;
    /// The network without encryption keys, as one instance that the messages to all nodes share.
    private final Network networkWithoutKeys;
    /// The MTU from the network's driver options, in bytes; 0 if not set.
    private final int mtu;
    /// Isolates a service whose computation throws an exception, so that other services are unaffected.
    private final Quarantine quarantine;
    /// The location of each task, standalone container and node in the network, by that object's ID.
    private final Map<Id<?>, Member> members = new LinkedHashMap<>();

    /// The number of network participants on each node.
    private final NavigableMap<Id<Node>, Integer> memberCountByNode = new TreeMap<>();

    /// The assigned tasks of each service, with a load balancer backend for each task that accepts connections.
    private final Map<Id<Service>, Backends> backends = new LinkedHashMap<>();

    /// The service of each task in the network, for removing the backend of a deleted task.
    private final Map<Id<Task>, Id<Service>> serviceByTask = new LinkedHashMap<>();
    /// The hosting node of each overlay IP address, sorted by address.
    private PagedList<AddressLocation> locations =
            PagedList.empty(place -> place.peer().ip());

    /// Lists where each overlay IP address is in use. An address can have several locations, because a task and
    /// the task's replacement may share the address.
    private final Map<String, List<AddressLocation>> claims = new LinkedHashMap<>();

    /// The load balancing and DNS entries of the network's services, sorted by service ID.
    private PagedList<BalancedService> services =
            PagedList.empty(service -> service.id().value());
    /// The DNS names of standalone containers, and of tasks that are not load balancer backends.
    private List<NamedAddress> dnsRecords = List.of();
    /// The DNS names of tasks that have started but are not ready yet, or are stopping.
    private final NavigableMap<Id<Task>, NamedAddress> unready = new TreeMap<>();

    /// Is true if the DNS names of starting or stopping tasks have changed, so that the DNS records must be
    /// rebuilt.
    private boolean hasUnreadyChanged;
    /// Caches each node's configuration of this overlay network until the next change.
    private final Map<Id<Node>, Overlay> overlays = new LinkedHashMap<>();

    /// Tracks the tasks that receive one service's load-balanced connections. Also counts the service's assigned
    /// tasks, and buffers changes until the backend list is next read.
    private static final class Backends {
        /// The number of the service's assigned tasks in the network, ready or not.
        int taskCount;
        /// The pending changes to a service's list of load balancer backends, by task ID. An empty value
        /// removes the backend.
        final NavigableMap<String, Optional<Backend>> changes = new TreeMap<>();
        /// The service's tasks that accept load-balanced connections. Changes that are still pending are not
        /// included.
        private PagedList<Backend> ready = PagedList.empty(Backend::task);

        /// Merges the pending changes, and returns the backends that accept connections.
        List<Backend> ready() {
            ready = ready.withChanges(changes);
            changes.clear();
            return new SharedList<>(ready, ALL_BACKENDS);
        }
    }

    Mesh(Network network, View view, Quarantine quarantine) {
        this.quarantine = quarantine;
        this.network = network;
        this.networkWithoutKeys = network.withoutEncryptionKeys();
        String text = network.spec().options().getOrDefault(MTU_OPTION, "");
        this.mtu = text.matches("\\d{1,5}") ? Integer.parseInt(text) : 0;
        NetworkChanges all = new NetworkChanges();
        view.nodesIn(network.id()).forEach(node -> all.nodes().add(node.id()));
        view.tasksIn(network.id()).forEach(task -> all.tasks().add(task.id()));
        view.guestsIn(network.id()).forEach(guest -> all.guests().add(guest.id()));
        view.servicesIn(network).forEach(service -> all.services().add(service.id()));
        if (network.spec().ingress()) {
            Routes.claimants(view).forEach(service -> all.services().add(service.id()));
        }
        var _ = update(all, view);
    }

    /// Returns the version of the network from which this configuration was computed.
    Network network() {
        return network;
    }

    /// Returns the network without encryption keys. The messages to all nodes share the same instance, which makes
    /// comparisons fast.
    Network networkWithoutKeys() {
        return networkWithoutKeys;
    }

    /// Returns the nodes that have an address in the network, or that run a task or standalone container with such
    /// an address.
    NavigableSet<Id<Node>> nodes() {
        return memberCountByNode.navigableKeySet();
    }

    /// Returns the overlay configuration for one node. Returns the same instance until the network changes, which
    /// makes comparisons fast for a node in many networks.
    Overlay overlay(Node node) {
        // The keys depend on the node's release, whose change leaves the network as it is.
        return network.sealing().isPresent()
                ? buildOverlay(node)
                : overlays.computeIfAbsent(node.id(), _ -> buildOverlay(node));
    }

    /// Builds one node's configuration of this overlay network: VXLAN ID, subnets, remote peers, services and DNS
    /// records.
    private Overlay buildOverlay(Node node) {
        Optional<Network.Allocation> allocation = network.allocation();
        Optional<Task.Attachment> ofNode = findAttachment(node.attachments());
        return new Overlay(
                network.id(),
                network.spec().name(),
                allocation.map(Network.Allocation::vxlanId).orElse(0),
                allocation.map(Network.Allocation::subnets).orElse(List.of()),
                mtu,
                network.spec().ingress(),
                network.spec().internal(),
                node.supports(Feature.WIREGUARD) ? Optional.empty() : network.sealing(),
                ofNode.isEmpty() || ofNode.get().addresses().isEmpty()
                        ? ""
                        : ofNode.get().addresses().getFirst(),
                new SharedList<>(locations, new RemotePeerFilter(node.id())),
                new SharedList<>(services, ALL_SERVICES),
                dnsRecords,
                network.isEncrypted());
    }

    /// Updates the overlay network's peers, load balancing and DNS names after nodes, tasks, standalone containers
    /// or services have changed.
    ///
    /// @param view the new cluster state, in which the network must still equal [#network]
    /// @return the nodes whose desired state may have changed, possibly with duplicates
    @SuppressWarnings("ReferenceEquality") // unchanged pages are the same object
    List<Id<Node>> update(NetworkChanges touched, View view) {
        Map<Id<?>, Optional<Member>> next = new LinkedHashMap<>();
        Set<Id<Service>> affectedServices = new LinkedHashSet<>(touched.services());
        touched.nodes().forEach(id -> next.put(id, view.nodes().find(id).flatMap(this::member)));
        touched.guests().forEach(id -> next.put(id, view.guests().find(id).flatMap(guest -> member(guest, view))));
        touched.tasks()
                .forEach(id -> next.put(
                        id,
                        view.tasks()
                                .find(id)
                                .map(task -> quarantine.attempt(
                                        task.serviceId(), () -> updateTask(id, view, affectedServices)))
                                .orElseGet(() -> updateTask(id, view, affectedServices))));
        PagedList<AddressLocation> previousPlaces = locations;
        PagedList<BalancedService> previousServices = services;
        List<NamedAddress> previousNamed = dnsRecords;
        List<Id<Node>> affectedNodes = replaceMembers(next);
        NavigableMap<String, Optional<BalancedService>> balanced = new TreeMap<>();
        affectedServices.forEach(id ->
                balanced.put(id.value(), quarantine.attempt(id, () -> findServiceEntry(id, view))));
        services = services.withChanges(balanced);
        dnsRecords = touched.guests().isEmpty() && !hasUnreadyChanged ? dnsRecords : collectDnsRecords(view);
        hasUnreadyChanged = false;
        if (locations != previousPlaces || services != previousServices || !dnsRecords.equals(previousNamed)) {
            affectedNodes.addAll(memberCountByNode.keySet());
        }
        if (!affectedNodes.isEmpty()) {
            overlays.clear();
        }
        return affectedNodes;
    }

    /// Updates the tasks and other endpoints that are attached to the overlay network. Applies removals first,
    /// because a new endpoint may reuse a removed endpoint's address.
    ///
    /// @return the nodes of the changed endpoints
    private List<Id<Node>> replaceMembers(Map<Id<?>, Optional<Member>> next) {
        next.entrySet().removeIf(entry -> entry.getValue().equals(Optional.ofNullable(members.get(entry.getKey()))));
        List<Id<Node>> affectedNodes = new ArrayList<>();
        NavigableMap<String, Optional<AddressLocation>> changes = new TreeMap<>();
        for (Id<?> id : next.keySet()) {
            Optional.ofNullable(members.remove(id)).ifPresent(previous -> {
                previous.places().forEach(place -> changes.put(place.peer().ip(), withdraw(place)));
                memberCountByNode.computeIfPresent(previous.node(), (_, count) -> count == 1 ? null : count - 1);
                affectedNodes.add(previous.node());
            });
        }
        next.forEach((id, found) -> found.ifPresent(member -> {
            members.put(id, member);
            member.places().forEach(place -> changes.put(place.peer().ip(), claim(place)));
            memberCountByNode.merge(member.node(), 1, Integer::sum);
            affectedNodes.add(member.node());
        }));
        locations = locations.withChanges(changes);
        return affectedNodes;
    }

    /// Returns the entry that routes an overlay IP address to a node.
    private static AddressLocation locationOf(Node node, String address) {
        return new AddressLocation(node.id(), new Peer(address, node.status().addr()), Instant.EPOCH);
    }

    /// Returns the entry that routes a task's overlay IP address to a node. A task with a named local volume may
    /// share the address with a replacement, so that task's entry also gets a priority.
    private AddressLocation locationOf(Task task, Node node, String address, View view) {
        boolean mayShareAddress = !network.spec().ingress()
                && view.revisionOf(task).spec().mounts().stream().anyMatch(VolumeUse::isNamedAndLocal);
        if (!mayShareAddress) {
            return locationOf(node, address);
        }
        var peer = new Peer(address, node.status().addr(), task.id().value());
        return new AddressLocation(
                node.id(), peer, task.isDesired() ? Instant.MAX : task.meta().createdAt());
    }

    /// Registers a user of an overlay IP address, and returns where the address's traffic must now go. Several
    /// tasks may hold the same address, but only one gets the traffic.
    private Optional<AddressLocation> claim(AddressLocation place) {
        if (place.peer().task().isEmpty()) {
            return Optional.of(place);
        }
        List<AddressLocation> rivals = claims.computeIfAbsent(place.peer().ip(), _ -> new ArrayList<>());
        rivals.add(place);
        return chooseOwner(rivals);
    }

    /// Unregisters one location of an overlay IP address that several endpoints may claim at once. Returns the
    /// location that now owns the address; empty if none remains.
    private Optional<AddressLocation> withdraw(AddressLocation place) {
        List<AddressLocation> rivals = claims.getOrDefault(place.peer().ip(), new ArrayList<>());
        rivals.remove(place);
        if (rivals.isEmpty()) {
            claims.remove(place.peer().ip());
        }
        return chooseOwner(rivals);
    }

    /// Decides which task receives the traffic for an IP address that an old task and its replacement share. If
    /// the tasks are on different nodes, the replacement gets the address. On the same node, the old task keeps
    /// the address until that task has ended.
    private static Optional<AddressLocation> chooseOwner(List<AddressLocation> rivals) {
        Comparator<AddressLocation> order = Comparator.comparing(AddressLocation::succession)
                .thenComparing(place -> place.peer().task());
        return rivals.stream()
                .max(order)
                .flatMap(successor -> rivals.stream()
                        .filter(place -> place.node().equals(successor.node()))
                        .min(order));
    }

    /// Returns a node's own addresses in this network; empty if the node is not attached.
    private Optional<Member> member(Node node) {
        return findAttachment(node.attachments())
                .map(attachment -> new Member(
                        node.id(),
                        attachment.addresses().stream()
                                .map(address -> locationOf(node, stripPrefixLength(address)))
                                .toList()));
    }

    /// Returns the node and address of a standalone container; empty if the container is in another network or the
    /// node is gone.
    private Optional<Member> member(Guest guest, View view) {
        if (!guest.network().equals(network.id())) {
            return Optional.empty();
        }
        return view.nodes()
                .find(guest.node())
                .map(node -> new Member(node.id(), List.of(locationOf(node, address(guest.attachment())))));
    }

    /// Returns the DNS records of standalone containers, and of starting or stopping tasks.
    private List<NamedAddress> collectDnsRecords(View view) {
        Stream<NamedAddress> guests = view.guestsIn(network.id()).stream()
                .filter(guest -> members.containsKey(guest.id()))
                .map(guest -> new NamedAddress(
                        address(guest.attachment()),
                        guest.attachment().aliases(),
                        lacksIpv6(guest.attachment()),
                        Optional.empty()));
        return Stream.concat(guests, unready.values().stream()).collect(Collectors.toUnmodifiableList());
    }

    /// Publishes the DNS names of a task that is not ready, except the service's name and aliases.
    ///
    /// A Galera or etcd member becomes ready only after the other members have reached the new member by host
    /// name. The service's names wait for readiness, even if the host name equals such a name.
    private void addUnreadyDnsNames(Service service, Task task, View view) {
        Task.Attachment attachment = findAttachment(task.networksAttachments()).orElseThrow();
        List<String> names = new ArrayList<>(additionalDnsNames(service, task, view));
        names.removeIf(name -> name.equalsIgnoreCase(service.spec().name())
                || attachment.aliases().stream().anyMatch(name::equalsIgnoreCase));
        names.addFirst(taskDnsName(service, task));
        names.add(NetworkOrders.ALL_TASKS + service.spec().name());
        Attachments.aliases(service.spec(), network).forEach(alias -> names.add(NetworkOrders.ALL_TASKS + alias));
        // Without a chosen host name, most tasks are ready with their next report, so that is awaited.
        if (task.status().hasProcess() || expandHostname(service, task, view).isPresent()) {
            unready.put(
                    task.id(), new NamedAddress(address(attachment), names, lacksIpv6(attachment), nameScope(service)));
            hasUnreadyChanged = true;
        }
    }

    /// Returns true if the network has IPv6 enabled, but the attachment has only an IPv4 address.
    private boolean lacksIpv6(Task.Attachment attachment) {
        return network.spec().enableIpv6() && attachment.addresses().size() == 1;
    }

    /// Updates a task's backend and DNS names, and returns the task's location; empty if the task is not in the
    /// network.
    ///
    /// @param affectedServices the set to which the task's service is added
    private Optional<Member> updateTask(Id<Task> id, View view, Set<Id<Service>> affectedServices) {
        hasUnreadyChanged |= unready.remove(id) != null;
        Optional.ofNullable(serviceByTask.remove(id)).ifPresent(service -> {
            affectedServices.add(service);
            backends.computeIfPresent(service, (_, serviceBackends) -> {
                serviceBackends.changes.put(id.value(), Optional.empty());
                return --serviceBackends.taskCount == 0 ? null : serviceBackends;
            });
        });
        Optional<Task> found = view.tasks().find(id).filter(task -> task.isAssigned() && !task.isReleased());
        Optional<String> address = found.flatMap(task -> findAttachment(task.networksAttachments()))
                .map(Mesh::address);
        Optional<Node> node = found.flatMap(Task::nodeId).flatMap(view.nodes()::find);
        if (found.isEmpty() || address.isEmpty() || node.isEmpty()) {
            return Optional.empty();
        }
        Task task = found.get();
        serviceByTask.put(id, task.serviceId());
        affectedServices.add(task.serviceId());
        Backends serviceBackends = backends.computeIfAbsent(task.serviceId(), _ -> new Backends());
        serviceBackends.taskCount++;
        boolean isUnready = task.isDesired()
                ? task.status().state() == TaskState.STARTING
                : !node.get().isDown() && keepsNamesWhileStopping(task, view);
        if (isUnready && !network.spec().ingress()) {
            view.services().find(task.serviceId()).ifPresent(service -> addUnreadyDnsNames(service, task, view));
        }
        if (task.isDesired() && task.status().state() == TaskState.RUNNING) {
            view.services()
                    .find(task.serviceId())
                    .ifPresent(service -> serviceBackends.changes.put(
                            id.value(),
                            Optional.of(new Backend(
                                    taskDnsName(service, task),
                                    address.get(),
                                    additionalDnsNames(service, task, view),
                                    network.spec().ingress()
                                            ? RoutedTasks.previousRoutes(service, task, view)
                                            : List.of(),
                                    findAttachment(task.networksAttachments())
                                                    .filter(Task.Attachment::forRoutes)
                                                    .isPresent()
                                            && !service.spec().ingressPorts().isEmpty(),
                                    findAttachment(task.networksAttachments())
                                            .filter(this::lacksIpv6)
                                            .isPresent()))));
        }
        return Optional.of(new Member(
                node.get().id(),
                isReplacedOnDownNode(task, node.get())
                        ? List.of()
                        : List.of(locationOf(task, node.get(), address.get(), view))));
    }

    /// Returns true if a stopping task keeps the DNS names, because peers may still need the task: the task has a
    /// per-slot host name or a `pre_stop` hook.
    ///
    /// Any other task loses the names first, as in Docker, because clients may use a host name that all replicas
    /// share.
    private static boolean keepsNamesWhileStopping(Task task, View view) {
        return task.status().state().compareTo(TaskState.STARTING) >= 0
                && view.revisions().find(task.origin().revision()).stream()
                        .anyMatch(revision -> revision.spec()
                                        .containerSpec()
                                        .filter(ContainerSpec::hasSlotHostname)
                                        .isPresent()
                                || revision.extensions().stream()
                                        .anyMatch(
                                                more -> !more.hooks().preStop().isEmpty()));
    }

    /// Returns true if the task's node is down and the task has been replaced.
    ///
    /// Nodes then cut all connections to the task, because a client that only reads would wait forever. A task
    /// that has not been replaced may still respond, because the node may merely have missed heartbeats.
    private static boolean isReplacedOnDownNode(Task task, Node node) {
        // On a host that is shutting down, tasks still finish requests and deregister from peers.
        return node.isDown() && !task.isDesired() && !node.status().hasReason(Node.Reason.SHUTTING_DOWN);
    }

    /// Returns a service's load balancing and DNS entry; empty if the service has no name, virtual IP, task or
    /// route in this network.
    private Optional<BalancedService> findServiceEntry(Id<Service> id, View view) {
        return view.services()
                .find(id)
                .map(service -> buildServiceEntry(
                        service,
                        network.spec().ingress()
                                ? Routes.resolve(service.spec(), view).routes()
                                : List.of(),
                        view))
                .filter(service -> backends.containsKey(id)
                        || !service.vip().isEmpty()
                        || !service.routes().isEmpty()
                        || isAttachedWithDnsRoundRobin(view.services().require(id), view));
    }

    /// Returns true if the service uses this network in endpoint mode `dnsrr`, without a virtual IP.
    private boolean isAttachedWithDnsRoundRobin(Service service, View view) {
        return !Attachments.hasVirtualIps(service.spec())
                && Attachments.namedBy(service.spec(), view).contains(network.id());
    }

    /// Builds a service's load balancing and DNS entry for this network: virtual IP, ready backends, aliases,
    /// published ports and routes.
    private BalancedService buildServiceEntry(Service service, List<Route> routes, View view) {
        String vip = service.endpoint().virtualIps().stream()
                .filter(virtual -> virtual.networkId().equals(network.id()))
                .map(virtual -> stripPrefixLength(virtual.addr()))
                .findFirst()
                .orElse("");
        List<Backend> ready = Optional.ofNullable(backends.get(service.id()))
                .map(Backends::ready)
                .orElse(List.of());
        List<PortConfig> ports = network.spec().ingress()
                ? service.endpoint().ports().stream()
                        .filter(port -> port.publishMode() == PortConfig.PublishMode.INGRESS)
                        .toList()
                : List.of();
        List<String> aliases = Attachments.aliases(service.spec(), network);
        List<Integer> authPorts = network.spec().ingress() ? Routes.authPorts(service.spec(), view) : List.of();
        boolean awaitsTask =
                !(routes.isEmpty() && authPorts.isEmpty()) && ready.isEmpty() && RoutedTasks.isReplacing(service, view);
        return new BalancedService(
                service.id(),
                service.spec().name(),
                aliases,
                vip,
                ready,
                ports,
                routes,
                authPorts,
                awaitsTask,
                routes.isEmpty()
                        ? Optional.empty()
                        : service.spec()
                                .scalePolicy()
                                .filter(ScalePolicy::countsRequests)
                                .map(policy ->
                                        new NetworkOrders.RequestCounting(policy.maySleep() && !service.isStopped())),
                nameScope(service),
                network.spec().ingress() ? List.of() : SlotNames.of(service, view));
    }

    /// Returns the stack scope that restricts the DNS names of a deployer's service; empty for an administrator's
    /// service.
    private Optional<NameScope> nameScope(Service service) {
        String stack = service.spec().labels().getOrDefault(Deployment.STACK, "");
        boolean ownsNetwork = stack.equals(network.spec().labels().get(Deployment.STACK));
        return service.deployment().filter(Deployment::isConfined).map(_ -> new NameScope(stack, ownsNetwork));
    }

    /// Returns the task's DNS name: `web.1.ID`, or `web.NODE.ID` for a global service.
    private static String taskDnsName(Service service, Task task) {
        return service.spec().name() + "." + task.slotName() + "." + task.id();
    }

    /// Returns a task's additional DNS names: the container's short ID, as in Docker, and the host name from the
    /// service's spec.
    private static List<String> additionalDnsNames(Service service, Task task, View view) {
        List<String> others = new ArrayList<>();
        task.status()
                .containerStatus()
                .map(TaskStatus.ContainerStatus::containerId)
                .filter(id -> id.length() > SHORT_ID_LENGTH)
                .ifPresent(id -> others.add(id.substring(0, SHORT_ID_LENGTH)));
        expandHostname(service, task, view).ifPresent(others::add);
        return others;
    }

    /// Returns the task's host name with templates such as `{{.Task.Slot}}` expanded; empty if the spec sets no
    /// host name.
    private static Optional<String> expandHostname(Service service, Task task, View view) {
        Optional<Node> node = task.nodeId().flatMap(at -> view.nodes().find(at));
        return view.revisions()
                .find(task.origin().revision())
                .flatMap(revision -> revision.spec().containerSpec())
                .map(ContainerSpec::hostname)
                .filter(name -> !name.isEmpty())
                .flatMap(name -> node.flatMap(at -> at.description()
                        .flatMap(description ->
                                new TaskTemplate(service, task, at.id(), description).expandHostname(name))));
    }

    /// Returns the attachment that belongs to this network, if any.
    private Optional<Task.Attachment> findAttachment(List<Task.Attachment> all) {
        for (Task.Attachment attachment : all) {
            if (attachment.network().equals(network.id())) {
                return Optional.of(attachment);
            }
        }
        return Optional.empty();
    }

    /// Returns the attachment's IPv4 address without the prefix length, or an empty string. The IPv6 addresses are
    /// derived from this address.
    private static String address(Task.Attachment attachment) {
        return attachment.addresses().stream()
                .findFirst()
                .map(Mesh::stripPrefixLength)
                .orElse("");
    }

    private static String stripPrefixLength(String cidr) {
        int slash = cidr.indexOf('/');
        return slash < 0 ? cidr : cidr.substring(0, slash);
    }
}
