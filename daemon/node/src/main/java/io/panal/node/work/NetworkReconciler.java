package io.panal.node.work;

import static java.lang.System.Logger.Level.WARNING;

import io.panal.api.model.Id;
import io.panal.api.model.Network;
import io.panal.api.model.Service;
import io.panal.api.model.Task;
import io.panal.api.text.ExposedPorts;
import io.panal.containers.plan.Container;
import io.panal.containers.plan.Owner;
import io.panal.containers.store.ImageStore;
import io.panal.core.agent.Assignment;
import io.panal.core.agent.NetworkOrders;
import io.panal.kernel.system.NetworkNamespace;
import io.panal.network.dataplane.Dataplane;
import io.panal.network.dataplane.Sandbox;
import io.panal.network.local.LocalNetworks;
import io.panal.network.plan.TaskNetwork;
import io.panal.proxy.haproxy.HttpsProxy;
import io.panal.proxy.haproxy.OpenRequests;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Collectors;

/// Applies the desired network state from the leader to this host, and attaches tasks to the networks.
///
/// A failure is retried until success or until the desired state changes. A task that needs the failed part
/// receives the reason.
final class NetworkReconciler implements AutoCloseable {
    private static final System.Logger LOG = System.getLogger(NetworkReconciler.class.getName());
    private static final Duration INITIAL_BACKOFF = Duration.ofSeconds(2);
    private static final Duration BACKOFF_MAX = Duration.ofMinutes(1);

    /// Configures the kernel's overlay networks and task namespaces.
    private final Dataplane dataplane;
    /// The node-local networks, such as bridges, that tasks may join.
    private final LocalNetworks networks;
    /// The HTTPS reverse proxy, which is updated after the kernel.
    private final HttpsProxy proxy;
    /// Runs all network changes on a single thread, so that a task is attached only after the task's networks
    /// exist.
    private final SerialExecutor executor = new SerialExecutor("network");

    /// A desired network state from the leader that is not yet applied.
    ///
    /// @param done the callback for when the kernel matches that state
    private record PendingOrders(NetworkOrders orders, Runnable done) {}

    /// The newest desired network state that awaits the network thread.
    private final AtomicReference<Optional<PendingOrders>> pending = new AtomicReference<>(Optional.empty());
    /// Caches the services converted to the data plane's format; used only on the network thread.
    private final TranslatedServiceCache serviceCache = new TranslatedServiceCache();

    /// The leader's desired network state that was applied last; written only on the network thread.
    private volatile NetworkOrders currentOrders = NetworkOrders.NONE;

    NetworkReconciler(Dataplane dataplane, LocalNetworks networks, HttpsProxy proxy) {
        this.proxy = proxy;
        this.dataplane = dataplane;
        this.networks = networks;
    }

    /// Queues a desired network state from the leader. Of several states that arrive during an update, only the
    /// last is applied.
    ///
    /// @param done the callback for when the kernel and the proxy match this state or a later state
    void submitOrders(NetworkOrders orders, Runnable done) {
        if (pending.getAndSet(Optional.of(new PendingOrders(orders, done))).isEmpty()) {
            executor.execute(
                    () -> pending.getAndSet(Optional.empty()).ifPresent(newest -> apply(newest, INITIAL_BACKOFF)));
        }
    }

    /// Applies a desired network state, and schedules a retry after `pause` on failure.
    private void apply(PendingOrders desired, Duration pause) {
        currentOrders = desired.orders();
        if (!tryApply(desired)) {
            executor.schedule(pause, () -> retry(desired, pause));
        }
    }

    /// Applies a desired network state to the kernel and the proxy, and returns false if a retry is needed.
    ///
    /// A port that another program holds is retried later, but does not delay the completion callback.
    private boolean tryApply(PendingOrders desired) {
        try {
            boolean isWhole = dataplane
                    .apply(NetworkPlans.state(desired.orders(), serviceCache))
                    .isEmpty();
            // The proxy is updated after the kernel, because a task must be reachable before receiving requests.
            proxy.submitOrders(desired.orders(), desired.done());
            return isWhole;
        } catch (IOException | RuntimeException failed) {
            LOG.log(WARNING, "could not apply the ordered network state, trying again", failed);
            return false;
        }
    }

    /// Reapplies a failed network state with a longer backoff, unless a newer state has replaced that state.
    private void retry(PendingOrders desired, Duration pause) {
        if (currentOrders.equals(desired.orders())) {
            apply(desired, pause.compareTo(BACKOFF_MAX) < 0 ? pause.multipliedBy(2) : pause);
        }
    }

    /// Returns the readiness check for a newly started task: the ports on which the task must listen before being
    /// reported as running. Empty if there is nothing to wait for.
    Optional<TaskReadiness> readiness(Id<Task> task, Container container, ImageStore images) throws IOException {
        Optional<Id<Service>> service = container.plan().origin().task().map(Owner.OfTask::service);
        if (service.isEmpty() || dataplane.findSandbox(task.value()).isEmpty()) {
            return Optional.empty();
        }
        Set<Integer> exposed = images.findIntact(container.plan().image()).stream()
                .flatMap(image -> image.configuration().ports().stream())
                .map(ExposedPorts::normalize)
                // An image that exposes a range does not say which of its ports the program uses.
                .filter(port -> port.matches("[0-9]{1,5}/tcp"))
                .map(port -> Integer.valueOf(port.substring(0, port.indexOf('/'))))
                .filter(port -> port <= 65_535)
                .collect(Collectors.toSet());
        NetworkNamespace namespace = new NetworkNamespace(dataplane.namespace(task.value()));
        TaskReadiness readiness = TaskReadiness.of(
                task,
                service.get(),
                namespace,
                currentOrders,
                exposed,
                port -> proxy.isHoldingRequests(service.get(), port));
        return readiness.isPending() ? Optional.of(readiness) : Optional.empty();
    }

    /// Returns a monitor of a task's in-flight requests, for draining before a stop.
    OpenRequests openRequests(Owner.OfTask owner) {
        return new OpenRequests(
                owner.service(),
                new NetworkNamespace(dataplane.namespace(owner.task().value())),
                () -> currentOrders);
    }

    /// Returns a task's networks with ID, name and address. A network whose name is unknown on this node gets the
    /// ID as the name.
    private List<Owner.OfTask.Network> taskNetworks(Assignment order) {
        Map<String, String> names = new TreeMap<>();
        currentOrders
                .known()
                .forEach(network ->
                        names.put(network.id().value(), network.spec().name()));
        currentOrders.overlays().forEach(overlay -> names.put(overlay.id().value(), overlay.name()));
        return order.attachments().stream()
                .filter(attachment -> !attachment.addresses().isEmpty())
                .map(attachment -> {
                    String id = attachment.network().value();
                    String address = attachment.addresses().getFirst().split("/", 2)[0];
                    return new Owner.OfTask.Network(id, names.getOrDefault(id, id), address);
                })
                .sorted(Comparator.comparing(Owner.OfTask.Network::name))
                .toList();
    }

    /// Attaches a task to the task's node-local networks, as opposed to overlays.
    private List<TaskNetwork.Attachment> attachLocal(Assignment order, String hostname) throws IOException {
        List<TaskNetwork.Attachment> joined = new ArrayList<>();
        for (Task.Attachment desired : order.attachments()) {
            Optional<Network> network = currentOrders.known().stream()
                    .filter(known -> known.id().equals(desired.network()) && known.isNodeLocal())
                    .findFirst();
            if (network.isPresent()) {
                Network.NetworkSpec spec = network.get().spec();
                List<String> names =
                        new ArrayList<>(List.of(hostname, order.service().name()));
                names.addAll(desired.aliases());
                var here = new LocalNetworks.SwarmNetwork(
                        network.get().id().value(),
                        spec.name(),
                        spec.driver(),
                        spec.internal(),
                        spec.configFrom().map(Network.Model::network).orElse(""));
                joined.add(networks.join(order.task().value(), here, names));
            }
        }
        return joined;
    }

    /// The result of attaching a task: the network sandbox, and the task's networks with addresses.
    record TaskAttachment(Sandbox sandbox, List<Owner.OfTask.Network> networks) {}

    /// Creates a task's network namespace with all endpoints, after the pending network changes are applied.
    ///
    /// @throws IOException with the reason for the user
    TaskAttachment attach(Assignment order, String hostname) throws IOException, InterruptedException {
        return executor.call(() -> new TaskAttachment(
                dataplane.attach(NetworkPlans.taskNetwork(order, hostname, currentOrders)
                        .attachedTo(attachLocal(order, hostname))),
                taskNetworks(order)));
    }

    /// Detaches a task from all networks. Idempotent.
    void detach(String task) throws IOException {
        dataplane.detach(task);
        networks.retainTasks(other -> !other.equals(task));
    }

    @Override
    public void close() {
        executor.close();
    }
}
