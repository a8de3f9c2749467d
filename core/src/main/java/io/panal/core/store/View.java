package io.panal.core.store;

import io.panal.core.codec.Release;
import io.panal.core.decision.DecisionHistory;
import io.panal.core.model.Certificate;
import io.panal.core.model.Cluster;
import io.panal.core.model.Config;
import io.panal.core.model.ContainerSpec;
import io.panal.core.model.Deployment;
import io.panal.core.model.Guest;
import io.panal.core.model.HttpsSettings;
import io.panal.core.model.Id;
import io.panal.core.model.Issuer;
import io.panal.core.model.Meta;
import io.panal.core.model.MovingAddress;
import io.panal.core.model.Network;
import io.panal.core.model.Node;
import io.panal.core.model.PortConfig;
import io.panal.core.model.Revision;
import io.panal.core.model.RouteLink;
import io.panal.core.model.Secret;
import io.panal.core.model.Service;
import io.panal.core.model.Settings;
import io.panal.core.model.Stored;
import io.panal.core.model.Task;
import io.panal.core.model.User;
import io.panal.core.model.UserAuthority;
import io.panal.core.model.Volume;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;

/// The cluster's state at one version. Immutable; the next version shares the unchanged parts.
public final class View {
    public static final View EMPTY =
            new View(0, Indexes.emptyTables(), Aggregates.NONE, RecentlyRemovedIds.NONE, DecisionHistory.EMPTY, Optional.empty());

    private final long version;
    private final List<Table<?>> tables;
    private final Aggregates tallies;
    private final RecentlyRemovedIds removed;
    private final DecisionHistory decisions;
    private final Optional<Instant> committedAt;
    private final Memo memo = new Memo();

    private View(
            long version,
            List<Table<?>> tables,
            Aggregates tallies,
            RecentlyRemovedIds removed,
            DecisionHistory decisions,
            Optional<Instant> committedAt) {
        this.committedAt = committedAt;
        this.version = version;
        this.tables = tables;
        this.tallies = tallies;
        this.removed = removed;
        this.decisions = decisions;
    }

    /// All [DerivedIndex] values, except the tables' indexes.
    private record Aggregates(AddressLeases leases, Slots slots, Loads loads, Mounts mounts, Footprints footprints) {
        static final Aggregates NONE = new Aggregates(AddressLeases.NONE, Slots.NONE, Loads.NONE, Mounts.NONE, Footprints.NONE);

        <T extends Stored<T>> Aggregates after(List<ObjectChange<T>> moves) {
            return new Aggregates(
                    leases.after(moves), slots.after(moves), loads.after(moves), mounts.after(moves), footprints);
        }
    }

    /// How many changes the cluster has had so far.
    public long version() {
        return version;
    }

    @SuppressWarnings("unchecked") // emptyTables and with put only objects of its kind into a table
    public <T extends Stored<T>> Table<T> table(Kind<T> kind) {
        return (Table<T>) tables.get(kind.position());
    }

    /// Finds any object of the state.
    ///
    /// @param kind the name of a [Kind]
    public Optional<? extends Stored<?>> find(String kind, String id) {
        return findInTable(Kind.of(kind), id);
    }

    private <T extends Stored<T>> Optional<T> findInTable(Kind<T> kind, String id) {
        return table(kind).find(new Id<>(id));
    }

    /// @return empty before `swarm init`
    public Optional<Cluster> cluster() {
        return table(Kind.CLUSTER).last();
    }

    public Table<Node> nodes() {
        return table(Kind.NODE);
    }

    public Table<Network> networks() {
        return table(Kind.NETWORK);
    }

    public Table<Service> services() {
        return table(Kind.SERVICE);
    }

    public Table<Revision> revisions() {
        return table(Kind.REVISION);
    }

    public Table<Task> tasks() {
        return table(Kind.TASK);
    }

    public Table<Secret> secrets() {
        return table(Kind.SECRET);
    }

    public Table<Config> configs() {
        return table(Kind.CONFIG);
    }

    public Table<Guest> guests() {
        return table(Kind.GUEST);
    }

    public Table<Volume> volumes() {
        return table(Kind.VOLUME);
    }

    public Table<User> users() {
        return table(Kind.USER);
    }

    /// The user with this key, also one that was removed.
    public Optional<User> userWithKey(String fingerprint) {
        return users().lookUp(Indexes.BY_KEY, fingerprint).stream().findFirst();
    }

    public Optional<User> userNamed(String name) {
        return users().lookUp(Indexes.BY_NAME, name).stream().findFirst();
    }

    /// Present from the first user on.
    public Optional<UserAuthority> userCa() {
        return table(Kind.USER_CA).find(UserAuthority.ID);
    }

    public Collection<Service> servicesOfStack(String stack) {
        return services().lookUp(Indexes.BY_STACK, stack);
    }

    /// Returns a stack's services, networks, secrets, configs or volumes; for users, those who may deploy it.
    public <T extends Stored<T>> Collection<T> inStack(Kind<T> kind, String stack) {
        return table(kind).lookUp(Indexes.BY_STACK, stack);
    }

    /// Returns the services or volumes with a label that may mean a secret of this name, also after a rollback.
    public <T extends Stored<T>> Collection<T> findSecretReferrers(Kind<T> kind, String secret) {
        return table(kind).lookUp(Indexes.BY_SECRET_NAME, secret);
    }

    /// Returns the names of the stacks that have a deployer.
    public Stream<String> stacksWithDeployers() {
        return users().keys(Indexes.BY_STACK);
    }

    public Table<Certificate> certificates() {
        return table(Kind.CERTIFICATE);
    }

    /// @return empty until the swarm has had a route
    public Optional<Issuer> issuer() {
        return table(Kind.ISSUER).last();
    }

    /// The settings of the swarm itself.
    public Settings settings() {
        return httpsSettings().settings();
    }

    public HttpsSettings httpsSettings() {
        return new HttpsSettings(
                cluster().map(cluster -> cluster.spec().labels()).orElse(Map.of()));
    }

    public List<MovingAddress> movingAddresses() {
        return cluster().map(Cluster::movingAddresses).orElse(List.of());
    }

    /// The services whose labels ask for routes, also with Traefik's labels that the swarm does not read.
    public Collection<Service> servicesClaimingRoutes() {
        return services().lookUp(Indexes.BY_HOST, Indexes.ANY_HOST);
    }

    /// Those among them that name a host, or would after the rollback of their present update.
    public Collection<Service> servicesClaimingHost(String host) {
        return services().lookUp(Indexes.BY_HOST, host);
    }

    public Collection<Service> servicesLinked(RouteLink link, String name) {
        return services().lookUp(Indexes.BY_LINK, Indexes.linkKey(link, name));
    }

    public Optional<Volume> volumeNamed(String name) {
        return volumes().lookUp(Indexes.BY_NAME, name).stream().findFirst();
    }

    /// The volumes that a node owns, has owned or is receiving; see [Volume#nodes].
    public Collection<Volume> volumesOn(Id<Node> node) {
        return volumes().lookUp(Indexes.BY_NODE, node.value());
    }

    /// The ids of the moves and restores that are under way.
    public Stream<String> transfers() {
        return volumes().keys(Indexes.BY_TRANSFER);
    }

    public Collection<Volume> volumesInTransfer(String transfer) {
        return volumes().lookUp(Indexes.BY_TRANSFER, transfer);
    }

    /// The services that mount a named local volume, pinned or not.
    public Collection<Service> servicesMounting(String volume) {
        List<Service> found = new ArrayList<>();
        mounts().usersOf(volume).forEach(user -> found.add(services().require(user.service())));
        return found;
    }

    /// See [Node#isImpaired].
    public Collection<Node> impairedNodes() {
        return nodes().lookUp(Indexes.BY_PROPERTY, Indexes.IMPAIRED);
    }

    /// The secrets with the label `Label.ALERT_FORMAT`.
    public Collection<Secret> alertSecrets() {
        return secrets().lookUp(Indexes.BY_PROPERTY, Indexes.ALERT_RECEIVER);
    }

    public Memo memo() {
        return memo;
    }

    public Footprints footprints() {
        return tallies.footprints();
    }

    public Mounts mounts() {
        return tallies.mounts();
    }

    /// The names of all named local volumes that services mount.
    public Stream<String> volumesMounted() {
        return mounts().names();
    }

    /// The addresses in use.
    public AddressLeases leases() {
        return tallies.leases();
    }

    /// Returns whether a node could not read what only this release and later ones write.
    public boolean hasNodeOlderThan(String release) {
        return nodes().all().stream().anyMatch(node -> Release.isOlder(node.release(), release));
    }

    /// The tasks and reserved resources of each node.
    public Loads loads() {
        return tallies.loads();
    }

    /// How many tasks a service has, and in which slots.
    public Slots.Count countOf(Id<Service> service) {
        return tallies.slots().of(service);
    }

    /// Returns the leader's latest decisions. They do not count as changes of the version.
    public DecisionHistory decisions() {
        return decisions;
    }

    RecentlyRemovedIds recentlyRemovedIds() {
        return removed;
    }

    /// Whether a service, network, secret or config with this id was removed recently.
    public <T extends Stored<T>> boolean isRemoved(Kind<T> kind, Id<T> id) {
        return removed.contains(id) && table(kind).find(id).isEmpty();
    }

    /// The nodes whose role is manager, in the order of their ids.
    public Collection<Node> managers() {
        return nodes().lookUp(Indexes.BY_PROPERTY, Indexes.MANAGER);
    }

    /// The nodes that have a copy of the log or should get one, in the order of their ids.
    public Collection<Node> nodesWithRaftLog() {
        return nodes().lookUp(Indexes.BY_PROPERTY, Indexes.WITH_LOG);
    }

    /// The nodes that have a manager's address, in the order of their ids.
    public Collection<Node> nodesWithManagerAddress() {
        return nodes().lookUp(Indexes.BY_PROPERTY, Indexes.WITH_MANAGER_ADDRESS);
    }

    /// The nodes that have an address of their own in a network, in the order of their ids.
    public Collection<Node> nodesIn(Id<Network> network) {
        return nodes().lookUp(Indexes.BY_NETWORK, network.value());
    }

    /// The networks in which any node has an address of its own.
    public Stream<Id<Network>> networksOfNodes() {
        return nodes().keys(Indexes.BY_NETWORK).map(Id::new);
    }

    /// The containers on a node that belong to no service and are attached to networks of the swarm.
    public Collection<Guest> guestsOn(Id<Node> node) {
        return guests().lookUp(Indexes.BY_NODE, node.value());
    }

    public Collection<Guest> guestsIn(Id<Network> network) {
        return guests().lookUp(Indexes.BY_NETWORK, network.value());
    }

    /// All services that have tasks, including removed ones.
    public Stream<Id<Service>> servicesWithTasks() {
        return tasks().keys(Indexes.BY_SERVICE).map(Id::new);
    }

    /// In the order of their slots, then of their ids.
    public Collection<Task> tasksOf(Id<Service> service) {
        return tasks().lookUp(Indexes.BY_SERVICE, service.value());
    }

    /// The tasks of one slot, in the order of their ids.
    ///
    /// @param node the node's id for a global service, whose slot is [Task.Origin#GLOBAL]; empty for all others
    public Collection<Task> tasksIn(Id<Service> service, int slot, String node) {
        return tasks().lookUp(Indexes.BY_SERVICE, service.value(), Indexes.slotRange(slot, node));
    }

    public Collection<Task> tasksOn(Id<Node> node) {
        return tasks().lookUp(Indexes.BY_NODE, node.value());
    }

    /// The tasks with an address in a network, in the order of their ids.
    public Collection<Task> tasksIn(Id<Network> network) {
        return tasks().lookUp(Indexes.BY_NETWORK, network.value());
    }

    /// The tasks that should run but have no node yet, in the order of their ids.
    ///
    /// @param retried tasks that have found no address or no node are included only for these revisions
    public Collection<Task> tasksWaiting(Collection<Id<Revision>> retried) {
        Collection<Task> untried = tasks().lookUp(Indexes.BY_PROPERTY, Indexes.WAITING);
        if (retried.isEmpty()) {
            return untried;
        }
        List<Task> all = new ArrayList<>(untried);
        for (Id<Revision> revision : retried) {
            all.addAll(tasks().lookUp(Indexes.BY_UNADDRESSED, revision.value()));
            all.addAll(tasks().lookUp(Indexes.BY_UNPLACED, revision.value()));
        }
        all.sort(Comparator.comparing(Task::id));
        return all;
    }

    /// The revisions with tasks that have found no address.
    public Stream<Id<Revision>> revisionsUnaddressed() {
        return tasks().keys(Indexes.BY_UNADDRESSED).map(Id::new);
    }

    /// The revisions with tasks that have found no node.
    public Stream<Id<Revision>> revisionsUnplaced() {
        return tasks().keys(Indexes.BY_UNPLACED).map(Id::new);
    }

    /// Of a revision's tasks that have found no address, the one with the highest id.
    public Optional<Task> lastUnaddressed(Id<Revision> revision) {
        return tasks().last(Indexes.BY_UNADDRESSED, revision.value());
    }

    /// Of a revision's tasks that have found no node, the one with the highest id.
    public Optional<Task> lastUnplaced(Id<Revision> revision) {
        return tasks().last(Indexes.BY_UNPLACED, revision.value());
    }

    /// The tasks created from a revision. Searches all tasks of its service.
    public Collection<Task> tasksFrom(Id<Revision> revision) {
        return revisions().find(revision).stream()
                .flatMap(stored -> tasksOf(stored.serviceId()).stream())
                .filter(task -> task.origin().revision().equals(revision))
                .toList();
    }

    /// The tasks of a revision that failed on their nodes or were rejected by them.
    public Collection<Task> failuresOf(Id<Revision> revision) {
        return tasks().lookUp(Indexes.BY_FAILURE, revision.value());
    }

    /// The services that run a task on every suitable node.
    public Collection<Service> globalServices() {
        return services().lookUp(Indexes.BY_PROPERTY, Indexes.GLOBAL_MODE);
    }

    public Collection<Service> servicesFenced() {
        return services().lookUp(Indexes.BY_PROPERTY, Indexes.FENCED);
    }

    /// The tasks that have a fence and have not ended.
    public Collection<Task> tasksFenced() {
        return tasks().lookUp(Indexes.BY_PROPERTY, Indexes.FENCED);
    }

    /// Those among them whose service has or had this name.
    public Collection<Task> fencedTasksOfService(String service) {
        return tasks().lookUp(Indexes.BY_PROPERTY, Indexes.fencedServiceKey(service));
    }

    /// Those among these that have the same slot as a task.
    public Collection<Task> fencedTasksInSlot(String service, Task task) {
        return tasks().lookUp(Indexes.BY_PROPERTY, Indexes.fencedSlotKey(service, task));
    }

    /// The services that scale by load, and are awake.
    public Collection<Service> activeAutoscaledServices() {
        return services().lookUp(Indexes.BY_PROPERTY, Indexes.SCALING);
    }

    /// The services that have or request this published port.
    public Collection<Service> servicesPublishing(PortConfig.Protocol protocol, int publishedPort) {
        return services().lookUp(Indexes.BY_PORT, Indexes.portKey(protocol, publishedPort));
    }

    /// The services that use a secret or config.
    public Collection<Service> servicesUsingFile(Id<?> file) {
        return services().lookUp(Indexes.BY_FILE, file.value());
    }

    /// The services whose tasks restart after each update of the service with this name.
    public Collection<Service> servicesRestartedBy(String name) {
        return services().lookUp(Indexes.BY_RESTART_TRIGGER, name);
    }

    /// The services that use a network, in the order of their ids: their specs name it, or they have an address in
    /// it. For the ingress network, also those that publish a port through it.
    public Collection<Service> servicesIn(Network network) {
        NavigableMap<Id<Service>, Service> found = new TreeMap<>();
        List<String> keys = List.of(
                network.id().value(), network.spec().name(), network.spec().ingress() ? Indexes.INGRESS : "");
        for (String key : keys) {
            services().lookUp(Indexes.BY_NETWORK, key).forEach(service -> found.put(service.id(), service));
        }
        return found.values();
    }

    public Collection<Revision> revisionsOf(Id<Service> service) {
        return revisions().lookUp(Indexes.BY_SERVICE, service.value());
    }

    /// The carriers of the releases whose verdict may still change.
    public Collection<Revision> openReleases() {
        return revisions().lookUp(Indexes.BY_PROPERTY, Indexes.MONITORED_RELEASE);
    }

    public Optional<Service> serviceNamed(String name) {
        return services().lookUp(Indexes.BY_NAME, name).stream().findFirst();
    }

    public Optional<Network> networkNamed(String name) {
        return networks().lookUp(Indexes.BY_NAME, name).stream().findFirst();
    }

    public Optional<Network> ingress() {
        return networks().lookUp(Indexes.BY_PROPERTY, Indexes.INGRESS).stream().findFirst();
    }

    public Optional<Secret> secretNamed(String name) {
        return secrets().lookUp(Indexes.BY_NAME, name).stream().findFirst();
    }

    /// Finds the secret that a label names: first that of the stack in these labels, as in a compose file.
    public Optional<Secret> secretOfLabel(String name, Map<String, String> labels) {
        return Optional.ofNullable(labels.get(Deployment.STACK))
                .flatMap(stack -> secretNamed(stack + "_" + name)
                        // `shop` could name a secret as if it were of `shop_eu`.
                        .filter(secret -> stack.equals(secret.spec().labels().getOrDefault(Deployment.STACK, stack))))
                .or(() -> secretNamed(name));
    }

    /// Finds a repository as [#secretOfLabel] does. A deployer's is none: it could name a host's directory.
    public Optional<Secret> repositoryNamed(String name, Map<String, String> labels) {
        return secretOfLabel(name, labels)
                .flatMap(secret -> secret.isOfDeployer() ? secretNamed(name) : Optional.of(secret))
                .filter(secret -> !secret.isOfDeployer());
    }

    public Optional<Config> configNamed(String name) {
        return configs().lookUp(Indexes.BY_NAME, name).stream().findFirst();
    }

    /// The revision from which a task was created.
    public Revision revisionOf(Task task) {
        return revisions().require(task.origin().revision());
    }

    public Optional<ContainerSpec> containerOf(Task task) {
        return revisions()
                .find(task.origin().revision())
                .flatMap(revision -> revision.spec().containerSpec());
    }

    /// Applies a batch. This never fails; each change increases the version by one.
    public View after(Batch batch) {
        View next = after(batch.changes(), batch.at());
        DecisionHistory history = batch.decisions().isEmpty() ? decisions : decisions.withEntries(batch.decisions());
        return new View(next.version, next.tables, next.tallies, next.removed, history, Optional.of(batch.at()));
    }

    /// Returns the time of the last batch, also of an empty one; empty after a snapshot of release 0.3.0.
    public Optional<Instant> committedAt() {
        return committedAt;
    }

    View withCommittedAt(Optional<Instant> at) {
        return new View(version, tables, tallies, removed, decisions, at);
    }

    View after(List<Change> changes, Instant at) {
        View next = this;
        for (int from = 0; from < changes.size(); from = (int) (next.version - version)) {
            next = next.applyLeadingChanges(kindOf(changes.get(from)), changes.subList(from, changes.size()), at);
        }
        return next.withFootprints(footprints().after(changes, this, next));
    }

    private View withFootprints(Footprints next) {
        var aggregates = new Aggregates(tallies.leases(), tallies.slots(), tallies.loads(), tallies.mounts(), next);
        return new View(version, tables, aggregates, removed, decisions, committedAt);
    }

    private static Kind<?> kindOf(Change change) {
        return switch (change) {
            case Change.Put(Stored<?> object) -> Kind.of(object);
            case Change.Delete(String kind, String _) -> Kind.of(kind);
        };
    }

    /// Applies the first changes together, as long as they concern different objects of one kind.
    private <T extends Stored<T>> View applyLeadingChanges(Kind<T> kind, List<Change> changes, Instant at) {
        Table<T> table = table(kind);
        Set<String> ids = new LinkedHashSet<>();
        List<ObjectChange<T>> moves = new ArrayList<>();
        RecentlyRemovedIds gone = removed;
        for (Change change : changes) {
            if (change instanceof Change.Put(Stored<?> put)
                    && kind.type().isInstance(put)
                    && ids.add(put.id().value())) {
                T object = kind.type().cast(put);
                Optional<T> previous = table.find(object.id());
                Meta known = previous.isPresent() ? previous.get().meta() : object.meta();
                moves.add(toObjectChange(previous, object.withMeta(known.withVersion(version + ids.size(), at))));
            } else if (change instanceof Change.Delete(String name, String id)
                    && name.equals(kind.name())
                    && ids.add(id)) {
                gone = gone.with(kind, new Id<>(id));
                table.find(new Id<>(id))
                        .ifPresent(previous -> moves.add(new ObjectChange<>(Optional.of(previous), Optional.empty())));
            } else {
                break;
            }
        }
        return new View(
                version + ids.size(), tablesAfter(kind, moves), tallies.after(moves), gone, decisions, committedAt);
    }

    private <T extends Stored<T>> List<Table<?>> tablesAfter(Kind<T> kind, List<ObjectChange<T>> moves) {
        List<Table<?>> changed = new ArrayList<>(tables);
        changed.set(kind.position(), table(kind).after(moves));
        return changed;
    }

    @SuppressWarnings("unchecked") // the shared object has the same kind
    private <T extends Stored<T>> ObjectChange<T> toObjectChange(Optional<T> previous, T object) {
        return new ObjectChange<>(
                previous,
                Optional.of(object instanceof Task task ? (T) internIds(task, previous.map(Task.class::cast)) : object));
    }

    /// A task that was read from bytes has copies of the ids in it, a third of its size. Sharing them saves
    /// memory.
    private Task internIds(Task task, Optional<Task> previous) {
        boolean isSameOrigin = previous.isPresent() && previous.get().origin().equals(task.origin());
        boolean isSameNode = previous.isPresent() && previous.get().nodeId().equals(task.nodeId());
        return task.withInternedIds(
                isSameOrigin ? previous.get().origin() : internOrigin(task.origin()),
                isSameNode ? previous.get().nodeId() : task.nodeId().map(this::internNodeId));
    }

    private Task.Origin internOrigin(Task.Origin origin) {
        return revisions()
                .find(origin.revision())
                .filter(revision -> revision.serviceId().equals(origin.serviceId()))
                .map(revision ->
                        new Task.Origin(revision.serviceId(), origin.slot(), revision.id(), origin.jobIteration()))
                .orElse(origin);
    }

    private Id<Node> internNodeId(Id<Node> node) {
        return nodes().find(node).map(Node::id).orElse(node);
    }

    /// Completes a view to which [#withSnapshotObjects] has added a snapshot's objects.
    ///
    /// @param latest see [AddressLeases#lastAllocatedByNetwork()]
    View completeSnapshotLoad(long version, Map<String, Long> latest, RecentlyRemovedIds removed, DecisionHistory decisions) {
        return new View(
                version,
                tables,
                new Aggregates(
                        tallies.leases().withLastAllocated(latest),
                        tallies.slots(),
                        tallies.loads(),
                        tallies.mounts(),
                        Footprints.measure(this)),
                removed,
                decisions,
                committedAt);
    }

    /// Adds different objects of one kind from a snapshot. They keep their versions and times.
    <T extends Stored<T>> View withSnapshotObjects(Kind<T> kind, List<Stored<?>> objects) {
        List<ObjectChange<T>> moves = objects.stream()
                .map(object -> toObjectChange(Optional.empty(), kind.type().cast(object)))
                .toList();
        return new View(version, tablesAfter(kind, moves), tallies.after(moves), removed, decisions, committedAt);
    }
}
