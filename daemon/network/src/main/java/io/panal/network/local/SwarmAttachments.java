package io.panal.network.local;

import io.panal.api.model.Guest;
import io.panal.api.model.Id;
import io.panal.api.model.Network;
import io.panal.core.agent.Downward;
import io.panal.core.agent.NetworkOrders;
import io.panal.core.agent.Upward;
import io.panal.kernel.system.HeldLock;
import io.panal.kernel.system.Interrupts;
import io.panal.network.dataplane.Dataplane;
import io.panal.network.plan.Cidr;
import io.panal.network.plan.TaskNetwork;
import java.io.IOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.BooleanSupplier;

/// Attaches this host's standalone containers to the swarm's overlay networks. The leader allocates the addresses,
/// and sends these address leases and the network with the node's orders (desired state).
///
/// New orders are reconciled with the attached containers: leases without a container are released, and containers
/// without a lease request a new lease.
public final class SwarmAttachments {
    private static final Logger LOG = System.getLogger(SwarmAttachments.class.getName());
    /// The longest wait for a container's overlay address from the leader, including the network's setup on this
    /// node.
    private static final Duration TIMEOUT = Duration.ofSeconds(20);

    /// Connects containers to networks in the kernel; empty if this daemon cannot configure networks.
    private final Optional<Dataplane> dataplane;
    /// The host-local networks, whose containers need no address from the leader.
    private final LocalNetworks local;
    /// Indicates that a comparison of overlay addresses with attached containers is queued. The queued run reads
    /// the newest state, so a second run is not needed.
    private final AtomicBoolean isReconcilePending = new AtomicBoolean();
    /// Releases unused overlay addresses and requests missing addresses in the background.
    private final ExecutorService reconcileExecutor = Executors.newSingleThreadExecutor(
            Thread.ofPlatform().name("swarm-attachments").daemon().factory());
    /// Guards the state received from the leader, and the pending address requests.
    private final ReentrantLock lock = new ReentrantLock();
    /// Wakes the threads that wait for a response or a new desired state from the leader.
    private final Condition changed = lock.newCondition();
    /// Stays true during startup, while the daemon may still rejoin a swarm.
    private boolean isStarting = true;
    /// The channel for messages to the swarm's leader; empty outside a swarm.
    private Optional<Leader> leader = Optional.empty();
    /// The overlay networks and container addresses that the leader last assigned to this node.
    private NetworkOrders orders = NetworkOrders.NONE;
    /// Indicates that the leader has sent the desired network state since this node joined or restarted.
    private boolean hasOrders;
    /// Indicates that this node is connected to the leader.
    private boolean hasSession;
    /// The overlay addresses that this node has released but the leader still lists, by attachment ID.
    private final Set<Id<Guest>> releasedLeases = new HashSet<>();
    /// The unanswered requests to the leader for containers' overlay IP addresses, by attachment ID. The requests
    /// are resent whenever this node reconnects to the leader.
    private final Map<Id<Guest>, Upward.Hosts> pendingRequests = new LinkedHashMap<>();
    /// The leader's responses to overlay address requests, by attachment ID, until the requesting thread takes the
    /// response.
    private final Map<Id<Guest>, Downward.Hosted> responses = new HashMap<>();
    /// The containers whose attachment is in progress, with an entry for each concurrent call.
    private final List<String> attaching = new ArrayList<>();

    /// Sends messages to the current leader of the swarm.
    public interface Leader {
        /// Generates the ID for a new attachment of a standalone container.
        Id<Guest> newId();
        /// Sends a message to the leader. Without an open session, the message is dropped.
        void send(Upward message);
    }

    /// The addresses that the leader has allocated to a standalone container in an overlay network.
    ///
    /// @param addresses the addresses with prefix lengths, IPv4 first
    /// @param onLinkSubnets the other subnets of the network
    public record Lease(
            String networkId, String network, boolean internal, List<String> addresses, List<String> onLinkSubnets) {
        public Lease {
            addresses = List.copyOf(addresses);
            onLinkSubnets = List.copyOf(onLinkSubnets);
        }
    }

    /// Identifies the attachment of a standalone container to a network.
    private record AttachmentKey(String owner, String networkId) {}

    private SwarmAttachments(Optional<Dataplane> dataplane, LocalNetworks local) {
        this.dataplane = dataplane;
        this.local = local;
    }

    /// Creates an instance without a swarm. Requests for overlay addresses wait until [#onStartupComplete] is
    /// called.
    public SwarmAttachments(Dataplane dataplane, LocalNetworks local) {
        this(Optional.of(dataplane), local);
    }

    /// Creates an instance for a host without a data plane, where containers cannot be attached to overlays.
    public static SwarmAttachments withoutDataplane(LocalNetworks local) {
        return new SwarmAttachments(Optional.empty(), local);
    }

    /// Sets the channel to the leader and discards the previous desired network state, after this node has joined
    /// or rejoined a swarm.
    public void onSwarmJoined(Leader newLeader) {
        updateAndSignal(() -> {
            leader = Optional.of(newLeader);
            hasSession = false;
            orders = NetworkOrders.NONE;
            hasOrders = false;
        });
    }

    /// Unblocks containers' requests for overlay addresses, once the daemon has determined whether this node is
    /// still in a swarm.
    public void onStartupComplete() {
        updateAndSignal(() -> isStarting = false);
    }

    /// Discards the channel to the leader and the desired network state, when this node leaves the swarm or the
    /// daemon stops.
    public void onSwarmLeft() {
        updateAndSignal(() -> {
            leader = Optional.empty();
            hasSession = false;
            orders = NetworkOrders.NONE;
            hasOrders = false;
        });
    }

    /// Resends all pending requests for overlay addresses on a new session with the leader, because messages of
    /// the previous session may have been lost.
    public void onSessionOpened() {
        updateAndSignal(() -> {
            hasSession = true;
            leader.ifPresent(channel -> pendingRequests.values().forEach(channel::send));
        });
    }

    /// Records that the session with the leader has ended, so that messages no longer count as delivered.
    public void onSessionClosed() {
        updateAndSignal(() -> hasSession = false);
    }
    /// Passes the leader's response to the thread that requested a container's overlay address. Ignores responses
    /// to requests that are no longer pending.
    public void onResponse(Downward.Hosted response) {
        updateAndSignal(() -> {
            if (pendingRequests.remove(response.guest()) != null) {
                responses.put(response.guest(), response);
            }
        });
    }

    /// Stores the desired network state from the leader, and schedules a comparison of the allocated overlay
    /// addresses with the attached containers.
    public void onOrders(NetworkOrders next) {
        updateAndSignal(() -> {
            orders = next;
            hasOrders = true;
            releasedLeases.retainAll(next.guests().stream().map(Guest::id).toList());
        });
        if (!isReconcilePending.getAndSet(true)) {
            reconcileExecutor.execute(() -> {
                isReconcilePending.set(false);
                reconcileLeases();
            });
        }
    }

    /// Runs a state change under the lock, and wakes the threads that wait for the leader.
    private void updateAndSignal(Runnable change) {
        try (var _ = HeldLock.lock(lock)) {
            change.run();
            changed.signalAll();
        }
    }

    /// Returns the overlays that the leader has assigned to this node.
    public List<NetworkOrders.Overlay> networks() {
        try (var _ = HeldLock.lock(lock)) {
            return orders.overlays();
        }
    }

    /// Returns the swarm networks that the leader has sent to this node, in the form that users see.
    public List<Network> swarmNetworks() {
        try (var _ = HeldLock.lock(lock)) {
            return orders.known();
        }
    }

    /// Finds an overlay on this node by exact name or ID.
    public Optional<NetworkOrders.Overlay> network(String text) {
        return networks().stream()
                .filter(overlay ->
                        overlay.name().equals(text) || overlay.id().value().equals(text))
                .findFirst();
    }

    /// Obtains a container's overlay addresses from the leader, and waits up to 20 seconds until the network
    /// exists on this node. The caller must call [#onAttachFinished] afterwards.
    ///
    /// @param owner the ID of the container's sandbox; see [TaskNetwork#standaloneId]
    /// @param network the network's name or ID
    /// @param names the container's DNS names in the network, the container name first
    /// @param hasIpv6 whether IPv6 is enabled on the interface
    /// @throws InvalidNetworkException on rejection or timeout, with a message for the user
    public Lease lease(String owner, String network, RequestedAddresses requested, List<String> names, boolean hasIpv6)
            throws IOException {
        long deadline = System.nanoTime() + TIMEOUT.toNanos();
        Lease lease;
        lock.lock();
        try {
            attaching.add(owner);
            lease = leaseFromLeader(owner, network, requested, names, hasIpv6, deadline);
        } catch (InterruptedException _) {
            throw Interrupts.failure("context canceled");
        } finally {
            lock.unlock();
        }
        Dataplane plane = dataplane.orElseThrow();
        if (!plane.awaitOverlay(lease.networkId(), Duration.ofNanos(deadline - System.nanoTime()))) {
            throw timeoutError(network);
        }
        return lease;
    }

    /// Returns a container's existing overlay addresses, or requests addresses from the leader and waits until
    /// `deadline` (`System.nanoTime()`).
    private Lease leaseFromLeader(
            String owner,
            String network,
            RequestedAddresses requested,
            List<String> names,
            boolean hasIpv6,
            long deadline)
            throws IOException, InterruptedException {
        var _ = await(() -> !isStarting, deadline);
        Optional<Lease> existing = find(owner, network, names);
        if (existing.isPresent()) {
            return existing.get();
        }
        if (leader.isEmpty() || dataplane.isEmpty()) {
            throw notFoundError(network);
        }
        if (!requested.ipv6().isEmpty()) {
            throw InvalidNetworkException.invalid(
                    "cannot choose an IPv6 address in network %s: it is derived from the IPv4 address, which --ip chooses"
                            .formatted(network));
        }
        Id<Guest> id = leader.get().newId();
        Upward.Hosts request = new Upward.Hosts(id, owner, network, names, requested.ipv4(), !hasIpv6);
        pendingRequests.put(id, request);
        leader.get().send(request);
        try {
            var _ = await(() -> !pendingRequests.containsKey(id), deadline);
            Downward.Hosted response = responses.remove(id);
            if (response == null) {
                throw timeoutError(network);
            }
            requireSuccess(response);
            var _ = await(() -> find(id).isPresent(), deadline);
            return find(id).orElseThrow(() -> timeoutError(network));
        } finally {
            pendingRequests.remove(id);
        }
    }

    /// Waits for state changes until a condition holds. The caller must hold the lock.
    ///
    /// @return false if the condition is still false at the `System.nanoTime()` deadline
    private boolean await(BooleanSupplier condition, long deadline) throws InterruptedException {
        while (!condition.getAsBoolean()) {
            if (changed.awaitNanos(deadline - System.nanoTime()) <= 0) {
                return condition.getAsBoolean();
            }
        }
        return true;
    }

    private static InvalidNetworkException notFoundError(String network) {
        return new InvalidNetworkException(
                InvalidNetworkException.Reason.MISSING, "network %s not found".formatted(network));
    }

    /// Creates the error for a network attachment to which no manager responded in time.
    private static InvalidNetworkException timeoutError(String network) {
        return new InvalidNetworkException(
                InvalidNetworkException.Reason.FAILED,
                "Could not attach to network %s: no manager of the swarm responded within %d s; try again"
                        .formatted(network, TIMEOUT.toSeconds()));
    }

    /// Throws if the leader has rejected the request to attach a container to an overlay.
    private static void requireSuccess(Downward.Hosted response) throws InvalidNetworkException {
        InvalidNetworkException.Reason reason = switch (response.status()) {
            case 200 -> InvalidNetworkException.Reason.CONFLICT;
            case 400 -> InvalidNetworkException.Reason.INVALID;
            case 403 -> InvalidNetworkException.Reason.FORBIDDEN;
            case 404 -> InvalidNetworkException.Reason.MISSING;
            default -> InvalidNetworkException.Reason.FAILED;
        };
        if (response.status() != 200) {
            throw new InvalidNetworkException(reason, response.why());
        }
    }

    /// Returns the overlay addresses that the leader has allocated to the attachment with this ID, if any.
    private Optional<Lease> find(Id<Guest> id) {
        return orders.guests().stream()
                .filter(guest -> guest.id().equals(id))
                .findFirst()
                .flatMap(this::toLease);
    }

    /// Returns a container's unreleased addresses in an overlay, if allocated with the same DNS names.
    private Optional<Lease> find(String owner, String network, List<String> names) {
        return orders.guests().stream()
                .filter(guest -> !releasedLeases.contains(guest.id())
                        && guest.container().equals(owner)
                        && guest.attachment().aliases().equals(names))
                .flatMap(guest -> toLease(guest).stream())
                .filter(lease ->
                        lease.network().equals(network) || lease.networkId().equals(network))
                .findFirst();
    }

    /// Extracts the addresses and subnets of a standalone container's attachment; empty if the overlay is not on
    /// this node.
    private Optional<Lease> toLease(Guest guest) {
        List<String> addresses = guest.attachment().addresses();
        return orders.overlays().stream()
                .filter(overlay -> overlay.id().equals(guest.network()))
                .findFirst()
                .map(overlay -> new Lease(
                        overlay.id().value(),
                        overlay.name(),
                        overlay.internal(),
                        addresses,
                        otherSubnets(addresses.getFirst(), overlay)));
    }

    /// Returns the overlay's IPv4 subnets other than the subnet of the given address.
    private static List<String> otherSubnets(String addressCidr, NetworkOrders.Overlay overlay) {
        Cidr ofAddress = Cidr.of(addressCidr).network();
        return overlay.subnets().stream()
                .map(Network.Subnet::subnet)
                .map(Cidr::of)
                .filter(subnet -> !subnet.isIpv6() && !subnet.equals(ofAddress))
                .map(Cidr::toString)
                .toList();
    }

    /// Marks a container's overlay attachment, begun with [#lease], as finished, successfully or not. From then
    /// on, the address stays allocated only while the container is attached.
    public void onAttachFinished(String owner) {
        updateAndSignal(() -> attaching.remove(owner));
    }

    /// Releases a container's address leases in all overlay networks except `keptNetworks`.
    public void release(String owner, Set<String> keptNetworks) {
        updateAndSignal(() -> releaseLeases(orders.guests().stream()
                .filter(guest -> guest.container().equals(owner)
                        && !keptNetworks.contains(guest.network().value()))
                .map(Guest::id)
                .toList()));
    }

    /// Requests that the leader free the overlay addresses of these container attachments.
    private void releaseLeases(List<Id<Guest>> ids) {
        if (hasSession) {
            releasedLeases.addAll(ids);
        }
        if (!ids.isEmpty()) {
            leader.ifPresent(channel -> channel.send(new Upward.Drops(ids)));
        }
    }

    /// Releases overlay addresses that have no attached container, and requests an allocation for attached
    /// containers that the leader does not list.
    private void reconcileLeases() {
        if (dataplane.isEmpty()) {
            return;
        }
        List<Guest> settled = new ArrayList<>();
        try (var _ = HeldLock.lock(lock)) {
            orders.guests().stream()
                    .filter(guest -> !attaching.contains(guest.container()))
                    .forEach(settled::add);
        }
        Map<AttachmentKey, TaskNetwork.Attachment> attachments = standaloneOverlayAttachments(dataplane.get());
        updateAndSignal(() -> releaseLeases(settled.stream()
                .filter(guest -> releasedLeases.contains(guest.id())
                        || !attachments.containsKey(new AttachmentKey(
                                guest.container(), guest.network().value())))
                .map(Guest::id)
                .toList()));
        attachments.forEach((key, attachment) -> {
            if (isWithoutLease(key)) {
                renew(key, attachment, dataplane.get());
            }
        });
    }

    /// Returns the current overlay interfaces of containers that belong to no service, by container and network.
    private Map<AttachmentKey, TaskNetwork.Attachment> standaloneOverlayAttachments(Dataplane plane) {
        Map<AttachmentKey, TaskNetwork.Attachment> attachments = new LinkedHashMap<>();
        for (TaskNetwork task : plane.tasks()) {
            for (TaskNetwork.Attachment attachment : task.attachments()) {
                if (task.isStandalone() && !local.isLocal(attachment.networkId())) {
                    attachments.put(new AttachmentKey(task.taskId(), attachment.networkId()), attachment);
                }
            }
        }
        return attachments;
    }

    /// Returns whether a container has lost its address allocation in an overlay network, according to the
    /// leader's latest desired state.
    private boolean isWithoutLease(AttachmentKey key) {
        try (var _ = HeldLock.lock(lock)) {
            return hasOrders
                    && !attaching.contains(key.owner())
                    && orders.guests().stream()
                            .noneMatch(guest -> guest.container().equals(key.owner())
                                    && guest.network().value().equals(key.networkId()));
        }
    }

    /// Requests a container's overlay address again, after the leader has freed the address during a long
    /// disconnection of this node. The container keeps the address if still free, and is detached if the leader
    /// rejects the request.
    private void renew(AttachmentKey key, TaskNetwork.Attachment attachment, Dataplane plane) {
        String address = Cidr.formatAddress(Cidr.of(attachment.addressCidr()).address());
        try {
            var requested = new RequestedAddresses(address, "", List.of());
            Lease lease = lease(key.owner(), key.networkId(), requested, attachment.aliases(), attachment.hasIpv6());
            LOG.log(Level.INFO, () -> "lease renewed owner=%s network=%s".formatted(key.owner(), lease.network()));
        } catch (InvalidNetworkException refused) {
            LOG.log(
                    Level.WARNING,
                    () -> "could not renew a lease owner=%s network=%s reason=%s"
                            .formatted(key.owner(), key.networkId(), refused.getMessage()));
            if (refused.reason() != InvalidNetworkException.Reason.FAILED) {
                detach(key, plane);
            }
        } catch (IOException failed) {
            LOG.log(Level.WARNING, "could not renew a lease owner=" + key.owner(), failed);
        } finally {
            onAttachFinished(key.owner());
        }
    }

    /// Disconnects a running container from one overlay network, and only logs a failure.
    private static void detach(AttachmentKey key, Dataplane plane) {
        for (TaskNetwork task : plane.tasks()) {
            if (task.taskId().equals(key.owner())) {
                try {
                    var _ = plane.attach(task.withoutNetworks(Set.of(key.networkId())));
                } catch (IOException failed) {
                    LOG.log(
                            Level.WARNING,
                            "could not detach a container from its network owner=" + key.owner(),
                            failed);
                }
            }
        }
    }
}
