package io.panal.core.store;

import io.panal.core.model.Cluster;
import io.panal.core.model.Config;
import io.panal.core.model.Guest;
import io.panal.core.model.Id;
import io.panal.core.model.Meta;
import io.panal.core.model.Network;
import io.panal.core.model.Node;
import io.panal.core.model.PortConfig;
import io.panal.core.model.Revision;
import io.panal.core.model.Secret;
import io.panal.core.model.Service;
import io.panal.core.model.Stored;
import io.panal.core.model.Task;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;

/// The cluster's state at one version. Immutable; the next version shares the unchanged parts.
public final class View {
    public static final View EMPTY = new View(0, Indexes.emptyTables(), Tallies.NONE, Removed.NONE);

    private final long version;
    private final List<Table<?>> tables;
    private final Tallies tallies;
    private final Removed removed;

    private View(long version, List<Table<?>> tables, Tallies tallies, Removed removed) {
        this.version = version;
        this.tables = tables;
        this.tallies = tallies;
        this.removed = removed;
    }

    /// All [Derived] values, except the tables' indexes.
    private record Tallies(Leases leases, Slots slots, Loads loads) {
        static final Tallies NONE = new Tallies(Leases.NONE, Slots.NONE, Loads.NONE);

        Tallies after(Optional<? extends Stored<?>> former, Optional<? extends Stored<?>> next) {
            return new Tallies(leases.after(former, next), slots.after(former, next), loads.after(former, next));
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
        return found(Kind.of(kind), id);
    }

    private <T extends Stored<T>> Optional<T> found(Kind<T> kind, String id) {
        return table(kind).find(new Id<>(id));
    }

    /// @return empty before `swarm init`
    public Optional<Cluster> cluster() {
        return table(Kind.CLUSTER).all().stream().findFirst();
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

    /// The addresses in use.
    public Leases leases() {
        return tallies.leases();
    }

    /// The tasks and reserved resources of each node.
    public Loads loads() {
        return tallies.loads();
    }

    /// How many tasks a service has, and in which slots.
    public Slots.Count countOf(Id<Service> service) {
        return tallies.slots().of(service);
    }

    Removed removed() {
        return removed;
    }

    /// Whether a service, network, secret or config with this id was removed recently.
    public <T extends Stored<T>> boolean isRemoved(Kind<T> kind, Id<T> id) {
        return removed.holds(id) && table(kind).find(id).isEmpty();
    }

    /// The nodes whose role is manager, in the order of their ids.
    public Collection<Node> managers() {
        return nodes().under(Indexes.BY_STANDING, Indexes.MANAGER);
    }

    /// The nodes that have a manager's address, in the order of their ids.
    public Collection<Node> enlistedManagers() {
        return nodes().under(Indexes.BY_STANDING, Indexes.ENLISTED);
    }

    /// The nodes that have an address of their own in a network, in the order of their ids.
    public Collection<Node> nodesIn(Id<Network> network) {
        return nodes().under(Indexes.BY_NETWORK, network.value());
    }

    /// The containers on a node that belong to no service and are attached to networks of the swarm.
    public Collection<Guest> guestsOn(Id<Node> node) {
        return guests().under(Indexes.BY_NODE, node.value());
    }

    public Collection<Guest> guestsIn(Id<Network> network) {
        return guests().under(Indexes.BY_NETWORK, network.value());
    }

    /// All services that have tasks, including removed ones.
    public Stream<Id<Service>> servicesWithTasks() {
        return tasks().keys(Indexes.BY_SERVICE).map(Id::new);
    }

    /// In the order of their slots, then of their ids.
    public Collection<Task> tasksOf(Id<Service> service) {
        return tasks().under(Indexes.BY_SERVICE, service.value());
    }

    /// The tasks of one slot, in the order of their ids.
    ///
    /// @param node for a global service, whose slot is [Task.Origin#GLOBAL]; empty for all others
    public Collection<Task> tasksIn(Id<Service> service, int slot, String node) {
        return tasks().under(Indexes.BY_SERVICE, service.value(), Indexes.place(slot, node));
    }

    public Collection<Task> tasksOn(Id<Node> node) {
        return tasks().under(Indexes.BY_NODE, node.value());
    }

    /// The tasks with an address in a network, in the order of their ids.
    public Collection<Task> tasksIn(Id<Network> network) {
        return tasks().under(Indexes.BY_NETWORK, network.value());
    }

    /// The tasks that should run but have no node yet, in the order of their ids.
    public Collection<Task> tasksWaiting() {
        return tasks().under(Indexes.BY_STANDING, Indexes.WAITING);
    }

    /// The tasks created from a revision. Searches all tasks of its service.
    public Collection<Task> tasksFrom(Id<Revision> revision) {
        return revisions().find(revision).stream()
                .flatMap(own -> tasksOf(own.serviceId()).stream())
                .filter(task -> task.origin().revision().equals(revision))
                .toList();
    }

    /// The tasks of a revision that failed on their nodes or were rejected by them.
    public Collection<Task> failuresOf(Id<Revision> revision) {
        return tasks().under(Indexes.BY_FAILURE, revision.value());
    }

    /// The services that run a task on every suitable node.
    public Collection<Service> servicesEverywhere() {
        return services().under(Indexes.BY_STANDING, Indexes.EVERYWHERE);
    }

    /// The services that have or request this published port.
    public Collection<Service> servicesAt(PortConfig.Protocol protocol, int publishedPort) {
        return services().under(Indexes.BY_PORT, Indexes.port(protocol, publishedPort));
    }

    /// The services that use a secret or config.
    public Collection<Service> servicesWith(Id<?> file) {
        return services().under(Indexes.BY_FILE, file.value());
    }

    /// The services that use a network, in the order of their ids: their specs name it, or they have an address in
    /// it. For the ingress network, also those that publish a port through it.
    public Collection<Service> servicesIn(Network network) {
        NavigableMap<Id<Service>, Service> found = new TreeMap<>();
        List<String> keys = List.of(
                network.id().value(), network.spec().name(), network.spec().ingress() ? Indexes.INGRESS : "");
        for (String key : keys) {
            services().under(Indexes.BY_NETWORK, key).forEach(service -> found.put(service.id(), service));
        }
        return found.values();
    }

    public Collection<Revision> revisionsOf(Id<Service> service) {
        return revisions().under(Indexes.BY_SERVICE, service.value());
    }

    public Optional<Service> serviceNamed(String name) {
        return services().under(Indexes.BY_NAME, name).stream().findFirst();
    }

    public Optional<Network> networkNamed(String name) {
        return networks().under(Indexes.BY_NAME, name).stream().findFirst();
    }

    public Optional<Network> ingress() {
        return networks().under(Indexes.BY_STANDING, Indexes.INGRESS).stream().findFirst();
    }

    public Optional<Secret> secretNamed(String name) {
        return secrets().under(Indexes.BY_NAME, name).stream().findFirst();
    }

    public Optional<Config> configNamed(String name) {
        return configs().under(Indexes.BY_NAME, name).stream().findFirst();
    }

    /// The revision from which a task was created.
    public Revision revisionOf(Task task) {
        return revisions().require(task.origin().revision());
    }

    /// Applies a batch. This never fails; each change increases the version by one.
    public View after(Batch batch) {
        View next = this;
        for (Change change : batch.changes()) {
            next = next.after(change, batch.at());
        }
        return next;
    }

    View after(Change change, Instant at) {
        return switch (change) {
            case Change.Put(Stored<?> object) -> put(object, at);
            case Change.Delete(String kind, String id) -> deleted(Kind.of(kind), id);
        };
    }

    private <T extends Stored<T>> View put(Stored<T> object, Instant at) {
        @SuppressWarnings("unchecked") // Kind.of found it by the object's own class
        Kind<T> kind = (Kind<T>) Kind.of(object);
        Optional<T> former = table(kind).find(object.id());
        Meta known = former.map(Stored::meta).orElse(object.meta());
        return with(kind, former, object.stamped(known.stamped(version + 1, at)));
    }

    private <T extends Stored<T>> View with(Kind<T> kind, Optional<T> former, T object) {
        @SuppressWarnings("unchecked") // the shared object has the same kind
        Optional<T> next =
                Optional.of(object instanceof Task task ? (T) sharing(task, former.map(Task.class::cast)) : object);
        return replaced(kind, table(kind).after(former, next), tallies.after(former, next), removed);
    }

    /// A task that was read from bytes has copies of the ids in it, a third of its size. Sharing them saves
    /// memory.
    private Task sharing(Task task, Optional<Task> former) {
        Task.Origin origin = former.map(Task::origin)
                .filter(task.origin()::equals)
                .or(() -> revisions()
                        .find(task.origin().revision())
                        .filter(revision -> revision.serviceId().equals(task.serviceId()))
                        .map(revision -> new Task.Origin(
                                revision.serviceId(),
                                task.origin().slot(),
                                revision.id(),
                                task.origin().jobIteration())))
                .orElse(task.origin());
        Optional<Id<Node>> node = former.flatMap(Task::nodeId)
                .filter(own -> task.nodeId().filter(own::equals).isPresent())
                .or(() -> task.nodeId().flatMap(at -> nodes().find(at)).map(Node::id));
        return task.sharing(origin, node.isPresent() ? node : task.nodeId());
    }

    private <T extends Stored<T>> View deleted(Kind<T> kind, String id) {
        Id<T> gone = new Id<>(id);
        Optional<T> former = table(kind).find(gone);
        Removed more = removed.with(kind, gone);
        return former.isEmpty()
                ? replaced(kind, table(kind), tallies, more)
                : replaced(
                        kind,
                        table(kind).after(former, Optional.empty()),
                        tallies.after(former, Optional.empty()),
                        more);
    }

    private View replaced(Kind<?> kind, Table<?> table, Tallies next, Removed gone) {
        List<Table<?>> changed = new ArrayList<>(tables);
        changed.set(kind.position(), table);
        return new View(version + 1, changed, next, gone);
    }

    /// Completes a view to which [#kept] has added a snapshot's objects.
    ///
    /// @param latest see [Leases#latest()]
    View restored(long version, Map<String, Long> latest, Removed removed) {
        return new View(
                version,
                tables,
                new Tallies(tallies.leases().remembering(latest), tallies.slots(), tallies.loads()),
                removed);
    }

    /// Adds an object of a snapshot. It keeps its version and times.
    <T extends Stored<T>> View kept(Stored<T> object) {
        @SuppressWarnings("unchecked") // as in put
        Kind<T> kind = (Kind<T>) Kind.of(object);
        @SuppressWarnings("unchecked") // each Stored<T> is a T
        T row = (T) object;
        return with(kind, table(kind).find(row.id()), row);
    }
}
