package io.panal.core.store;

import io.panal.api.codec.Feature;
import io.panal.api.codec.Release;
import io.panal.api.model.Certificate;
import io.panal.api.model.Cluster;
import io.panal.api.model.Config;
import io.panal.api.model.ContainerSpec;
import io.panal.api.model.Dashboard;
import io.panal.api.model.Deployment;
import io.panal.api.model.Guest;
import io.panal.api.model.HttpsSettings;
import io.panal.api.model.Id;
import io.panal.api.model.IdentityProvider;
import io.panal.api.model.Issuer;
import io.panal.api.model.Meta;
import io.panal.api.model.MovingAddress;
import io.panal.api.model.Network;
import io.panal.api.model.Node;
import io.panal.api.model.PortConfig;
import io.panal.api.model.ProviderSettings;
import io.panal.api.model.Revision;
import io.panal.api.model.RouteLink;
import io.panal.api.model.Secret;
import io.panal.api.model.Service;
import io.panal.api.model.Settings;
import io.panal.api.model.StackSetting;
import io.panal.api.model.Stored;
import io.panal.api.model.Task;
import io.panal.api.model.User;
import io.panal.api.model.UserAuthority;
import io.panal.api.model.Volume;
import io.panal.api.text.StackPatterns;
import io.panal.core.decision.DecisionHistory;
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

/// The complete cluster state at a single version, with indexed queries. Immutable; the next version shares the
/// unchanged parts.
public final class View {
    /// The cluster state at version 0, without any objects.
    public static final View EMPTY = new View(
            0,
            Indexes.emptyTables(),
            Aggregates.NONE,
            RecentlyRemovedIds.NONE,
            DecisionHistory.EMPTY,
            Optional.empty());

    /// The number of changes applied to the cluster state since the cluster was created.
    private final long version;
    /// The stored objects, with a table for each kind in the order of [Kind#ALL].
    private final List<Table<?>> tables;
    /// The totals derived from the objects: used addresses, replica slots, node loads, mounts and heap estimates.
    private final Aggregates tallies;
    /// The tombstones of recently removed objects, for detecting late or retried create requests.
    private final RecentlyRemovedIds removed;
    /// The history of the leader's latest orchestration decisions.
    private final DecisionHistory decisions;
    /// The leader's timestamp of the last applied Raft entry; empty if unknown.
    private final Optional<Instant> committedAt;
    /// The cache for expensive queries on this version of the cluster state.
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

    /// The summaries that spare queries a scan of the cluster state: used addresses, task slots, node loads,
    /// volume mounts and heap estimates. Each summary is updated incrementally; see [DerivedIndex].
    private record Aggregates(AddressLeases leases, Slots slots, Loads loads, Mounts mounts, Footprints footprints) {
        /// The derived data of an empty cluster state: no used addresses, task slots, node loads, mounts or
        /// heap usage.
        static final Aggregates NONE =
                new Aggregates(AddressLeases.NONE, Slots.NONE, Loads.NONE, Mounts.NONE, Footprints.NONE);

        /// Returns the derived data, such as used addresses, node loads and volume mounts, updated for the
        /// changed objects. The heap estimates are updated separately.
        <T extends Stored<T>> Aggregates after(List<ObjectChange<T>> moves) {
            return new Aggregates(
                    leases.after(moves), slots.after(moves), loads.after(moves), mounts.after(moves), footprints);
        }
    }

    /// Returns the state's version, which is the number of changes applied since the cluster was created.
    public long version() {
        return version;
    }

    /// Returns the table with all objects of a kind.
    @SuppressWarnings("unchecked") // emptyTables and with put only objects of its kind into a table
    public <T extends Stored<T>> Table<T> table(Kind<T> kind) {
        return (Table<T>) tables.get(kind.position());
    }

    /// Returns the object with this kind and id; empty if there is none.
    ///
    /// @param kind the name of a [Kind]
    public Optional<? extends Stored<?>> find(String kind, String id) {
        return findInTable(Kind.of(kind), id);
    }

    /// Returns the stored object with this kind and id, if any.
    private <T extends Stored<T>> Optional<T> findInTable(Kind<T> kind, String id) {
        return table(kind).find(new Id<>(id));
    }

    /// Returns the object with the swarm-wide settings and CA; empty before `swarm init`.
    public Optional<Cluster> cluster() {
        return table(Kind.CLUSTER).last();
    }

    /// Returns the table of all managers and workers, including nodes that are down.
    public Table<Node> nodes() {
        return table(Kind.NODE);
    }

    /// Returns the table of swarm networks, including removed networks that still have tasks.
    public Table<Network> networks() {
        return table(Kind.NETWORK);
    }

    /// Returns the table of all services, including jobs.
    public Table<Service> services() {
        return table(Kind.SERVICE);
    }

    /// Returns the table of revisions, which hold the task settings of service specs and the entries of stack
    /// histories.
    public Table<Revision> revisions() {
        return table(Kind.REVISION);
    }

    /// Returns the table of all tasks, including the ended tasks kept as history.
    public Table<Task> tasks() {
        return table(Kind.TASK);
    }

    /// Returns the table of all secrets, with the contents.
    public Table<Secret> secrets() {
        return table(Kind.SECRET);
    }

    /// Returns the table of all configs (`docker config`).
    public Table<Config> configs() {
        return table(Kind.CONFIG);
    }

    /// Returns the table of standalone containers' attachments to swarm networks.
    public Table<Guest> guests() {
        return table(Kind.GUEST);
    }

    /// Returns the table of pinned volumes, which are local volumes tied to an owner node.
    public Table<Volume> volumes() {
        return table(Kind.VOLUME);
    }

    /// Returns the table of API users, including removed users whose record is still kept.
    public Table<User> users() {
        return table(Kind.USER);
    }

    /// Returns the queries by which a request finds its user.
    public SignIns signIns() {
        return new SignIns(this);
    }

    /// Returns the queries for tasks that wait.
    public TaskQueues queues() {
        return new TaskQueues(this);
    }

    /// Returns whether this swarm has users, with or without keys, or has opened the port for them.
    public boolean hasUsers() {
        return userCa().isPresent() || users().size() > 0;
    }

    /// Returns the user with this name; empty if the user is unknown or removed.
    public Optional<User> userNamed(String name) {
        return users().lookUp(Indexes.BY_NAME, name).stream().findFirst();
    }

    /// Returns the CA for the certificates that managers present to users; empty until the first user is created.
    public Optional<UserAuthority> userCa() {
        return table(Kind.USER_CA).find(UserAuthority.ID);
    }

    /// Returns the services whose stack label has this name, sorted by id.
    public Collection<Service> servicesOfStack(String stack) {
        return services().lookUp(Indexes.BY_STACK, stack);
    }

    /// Returns the one-off jobs of all stacks, which [#servicesOfStack] leaves out.
    public Collection<Service> oneOffJobs() {
        return services().lookUp(Indexes.BY_PROPERTY, Indexes.ONE_OFF);
    }

    /// Returns a stack's one-off jobs.
    public Collection<Service> oneOffJobsOf(String stack) {
        return services().lookUp(Indexes.BY_PROPERTY, Indexes.ONE_OFF + "/" + stack);
    }

    /// Returns the configs that hold a setting, of all stacks. A stack has two while its setting changes.
    public Collection<Config> stackSettings(StackSetting setting) {
        return configs().lookUp(Indexes.BY_PROPERTY, setting.word());
    }

    /// Returns the text of a stack's setting.
    public Optional<String> findStackSetting(String stack, StackSetting setting) {
        return configs().lookUp(Indexes.BY_PROPERTY, setting.word() + "/" + stack).stream()
                .max(Comparator.comparingLong(config -> config.meta().equals(Meta.UNSTAMPED)
                        ? Long.MAX_VALUE
                        : config.meta().version().index()))
                .map(config -> StackSetting.decode(config.spec().data()));
    }

    /// Returns the users whose rights name a stack or match it, also if they are administrators.
    public List<User> usersDeploying(String stack) {
        return Stream.concat(
                        users().lookUp(Indexes.BY_STACK, stack).stream(),
                        users().lookUp(Indexes.BY_PROPERTY, Indexes.WITH_PATTERN).stream()
                                .filter(user ->
                                        StackPatterns.matches(user.rights().deploy(), stack)))
                .distinct()
                .toList();
    }

    /// Replaces each of the [StackPatterns] among these names by the matching stacks that have any object.
    public List<String> expandStacks(Collection<String> names) {
        List<String> patterns = names.stream().filter(StackPatterns::isPattern).toList();
        Stream<String> existing = patterns.isEmpty()
                ? Stream.empty()
                : Stream.<Table<?>>of(services(), networks(), secrets(), configs(), volumes())
                        .flatMap(table -> table.keys(Indexes.BY_STACK))
                        .filter(stack -> StackPatterns.matches(patterns, stack));
        return Stream.concat(names.stream().filter(name -> !StackPatterns.isPattern(name)), existing)
                .distinct()
                .toList();
    }

    /// Returns a stack's services, networks, secrets, configs or volumes, depending on `kind`.
    public <T extends Stored<T>> Collection<T> inStack(Kind<T> kind, String stack) {
        return table(kind).lookUp(Indexes.BY_STACK, stack);
    }

    /// Returns the services or volumes with a label that may refer to a secret of this name, now or after a
    /// rollback.
    public <T extends Stored<T>> Collection<T> findSecretReferrers(Kind<T> kind, String secret) {
        return table(kind).lookUp(Indexes.BY_SECRET_NAME, secret);
    }

    /// Returns the names of the stacks for which any user has been granted the right to deploy.
    public Stream<String> stacksWithDeployers() {
        return expandStacks(users().keys(Indexes.BY_STACK).toList()).stream();
    }

    /// Returns the table of the TLS certificates for HTTPS routes, whose ids are the host names.
    public Table<Certificate> certificates() {
        return table(Kind.CERTIFICATE);
    }

    /// Returns the private CA and ACME account for route certificates; empty until the swarm has had a route.
    public Optional<Issuer> issuer() {
        return table(Kind.ISSUER).last();
    }

    /// Returns the swarm-wide settings, parsed from the swarm's `io.panal.*` labels.
    public Settings settings() {
        return httpsSettings().settings();
    }

    /// Returns the swarm-wide settings for HTTPS routes; the defaults before `swarm init`.
    public HttpsSettings httpsSettings() {
        return new HttpsSettings(
                cluster().map(cluster -> cluster.spec().labels()).orElse(Map.of()));
    }

    /// Returns the OIDC provider whose accounts may sign in; empty without one.
    public Optional<IdentityProvider> identityProvider() {
        return table(Kind.PROVIDER).find(ProviderSettings.ID).map(ProviderSettings::provider);
    }

    /// Returns the settings of the served dashboard; empty if the managers serve none.
    public Optional<Dashboard> dashboard() {
        return cluster().flatMap(Cluster::dashboard);
    }

    /// Returns the moving addresses configured for the swarm.
    public List<MovingAddress> movingAddresses() {
        return cluster().map(Cluster::movingAddresses).orElse(List.of());
    }

    /// Returns the services whose labels request HTTPS routes, including Traefik labels that the swarm has
    /// disabled.
    public Collection<Service> servicesClaimingRoutes() {
        return services().lookUp(Indexes.BY_HOST, Indexes.ANY_HOST);
    }

    /// Returns the services that request a route for `host`, or would after an automatic rollback of the running
    /// update.
    public Collection<Service> servicesClaimingHost(String host) {
        return services().lookUp(Indexes.BY_HOST, host);
    }

    /// Returns the services whose HTTP route labels define or use `name`, such as the services that define a
    /// middleware of this name.
    ///
    /// @param link the kind of reference to search for
    public Collection<Service> servicesLinked(RouteLink link, String name) {
        return services().lookUp(Indexes.BY_LINK, Indexes.linkKey(link, name));
    }

    /// Returns the pinned volume (a local volume tied to an owner node) with this name; empty if there is none.
    public Optional<Volume> volumeNamed(String name) {
        return volumes().lookUp(Indexes.BY_NAME, name).stream().findFirst();
    }

    /// Returns the volumes that a node owns, has owned, is receiving or keeps a replica of; see [Volume#nodes].
    public Collection<Volume> volumesOn(Id<Node> node) {
        return volumes().lookUp(Indexes.BY_NODE, node.value());
    }

    /// Returns the ids of the volume moves and restores in progress.
    public Stream<String> transfers() {
        return volumes().keys(Indexes.BY_TRANSFER);
    }

    /// Returns the volumes that are moved or restored together under this transfer id.
    public Collection<Volume> volumesInTransfer(String transfer) {
        return volumes().lookUp(Indexes.BY_TRANSFER, transfer);
    }

    /// Returns the services that mount the named local volume, whether pinned or not.
    public Collection<Service> servicesMounting(String volume) {
        List<Service> found = new ArrayList<>();
        mounts().usersOf(volume).forEach(user -> found.add(services().require(user.service())));
        return found;
    }

    /// Returns the nodes with a critical fault, which the scheduler avoids; see [Node#isImpaired].
    public Collection<Node> impairedNodes() {
        return nodes().lookUp(Indexes.BY_PROPERTY, Indexes.IMPAIRED);
    }

    /// Returns the secrets that define alert receivers, as marked by the label `Label.ALERT_FORMAT`.
    public Collection<Secret> alertSecrets() {
        return secrets().lookUp(Indexes.BY_PROPERTY, Indexes.ALERT_RECEIVER);
    }

    /// Returns the cache for the results of expensive queries on this version of the state.
    public Memo memo() {
        return memo;
    }

    /// Returns the estimated heap usage of each object, each stack and the swarm.
    public Footprints footprints() {
        return tallies.footprints();
    }

    /// Returns the index of which service replicas mount which named local volumes.
    public Mounts mounts() {
        return tallies.mounts();
    }

    /// Returns the names of all named local volumes that services mount.
    public Stream<String> volumesMounted() {
        return mounts().names();
    }

    /// Returns the IPv4 addresses in use in each network.
    public AddressLeases leases() {
        return tallies.leases();
    }

    /// Returns whether all nodes have a feature.
    public boolean supports(Feature feature) {
        return nodes().all().stream().allMatch(node -> node.supports(feature));
    }

    /// Returns a node that could not read all of a value, by its [io.panal.api.codec.Since] annotations.
    public Optional<Node> findNodeTooOldFor(Object value) {
        return Release.neededBy(value)
                .flatMap(needed -> nodes().all().stream()
                        .filter(node -> Release.isOlder(node.release(), needed))
                        .findFirst());
    }

    /// Returns the task counts and reserved resources of each node.
    public Loads loads() {
        return tallies.loads();
    }

    /// Returns a service's occupied slots and the numbers of running and live tasks.
    public Slots.Count countOf(Id<Service> service) {
        return tallies.slots().of(service);
    }

    /// Returns the history of the leader's latest decisions. Recording a decision does not raise the state's
    /// version.
    public DecisionHistory decisions() {
        return decisions;
    }

    /// Returns the tombstones of recently removed services, networks, secrets and configs.
    RecentlyRemovedIds recentlyRemovedIds() {
        return removed;
    }

    /// Returns whether a service, network, secret or config with this id was removed recently.
    public <T extends Stored<T>> boolean isRemoved(Kind<T> kind, Id<T> id) {
        return removed.contains(id) && table(kind).find(id).isEmpty();
    }

    /// Returns the nodes whose desired role is manager, sorted by id.
    public Collection<Node> managers() {
        return nodes().lookUp(Indexes.BY_PROPERTY, Indexes.MANAGER);
    }

    /// Returns the nodes that have a share, or a volume with driver options.
    public Collection<Node> nodesWithStorage() {
        return nodes().lookUp(Indexes.BY_PROPERTY, Indexes.WITH_STORAGE);
    }

    /// Returns the nodes that have a volume of this name with driver options, sorted by id.
    public Collection<Node> nodesWithBackedVolume(String name) {
        return nodes().lookUp(Indexes.BY_PROPERTY, Indexes.backedVolumeKey(name));
    }

    /// Returns the nodes that have or should get a copy of the Raft log, sorted by id.
    public Collection<Node> nodesWithRaftLog() {
        return nodes().lookUp(Indexes.BY_PROPERTY, Indexes.WITH_LOG);
    }

    /// Returns the nodes that have a Raft address, sorted by id.
    public Collection<Node> nodesWithManagerAddress() {
        return nodes().lookUp(Indexes.BY_PROPERTY, Indexes.WITH_MANAGER_ADDRESS);
    }

    /// Returns the nodes that have a node address in an overlay network, sorted by id.
    public Collection<Node> nodesIn(Id<Network> network) {
        return nodes().lookUp(Indexes.BY_NETWORK, network.value());
    }

    /// Returns the ids of the overlay networks in which some node, as opposed to a task, has an IP address.
    public Stream<Id<Network>> networksOfNodes() {
        return nodes().keys(Indexes.BY_NETWORK).map(Id::new);
    }

    /// Returns the attachments of a node's standalone containers to swarm networks.
    public Collection<Guest> guestsOn(Id<Node> node) {
        return guests().lookUp(Indexes.BY_NODE, node.value());
    }

    /// Returns the attachments of standalone containers to a network.
    public Collection<Guest> guestsIn(Id<Network> network) {
        return guests().lookUp(Indexes.BY_NETWORK, network.value());
    }

    /// Returns the ids of all services that have tasks, including removed services.
    public Stream<Id<Service>> servicesWithTasks() {
        return tasks().keys(Indexes.BY_SERVICE).map(Id::new);
    }

    /// Returns all tasks of a service, including ended tasks, sorted by slot and then by id.
    public Collection<Task> tasksOf(Id<Service> service) {
        return tasks().lookUp(Indexes.BY_SERVICE, service.value());
    }

    /// Returns the tasks of a service's slot, sorted by id.
    ///
    /// @param node the node's id for a global service, whose slot is [Task.Origin#GLOBAL]; empty for other
    ///     services
    public Collection<Task> tasksIn(Id<Service> service, int slot, String node) {
        return tasks().lookUp(Indexes.BY_SERVICE, service.value(), Indexes.slotRange(slot, node));
    }

    /// Returns all tasks assigned or preassigned to a node, including ended tasks, sorted by id.
    public Collection<Task> tasksOn(Id<Node> node) {
        return tasks().lookUp(Indexes.BY_NODE, node.value());
    }

    /// Returns the tasks that hold an address in a network, sorted by id.
    public Collection<Task> tasksIn(Id<Network> network) {
        return tasks().lookUp(Indexes.BY_NETWORK, network.value());
    }

    /// Returns the tasks created from a revision. Scans all tasks of the service.
    public Collection<Task> tasksFrom(Id<Revision> revision) {
        return revisions().find(revision).stream()
                .flatMap(stored -> tasksOf(stored.serviceId()).stream())
                .filter(task -> task.origin().revision().equals(revision))
                .toList();
    }

    /// Returns the tasks of a revision that have failed on a node or were rejected by a node.
    public Collection<Task> failuresOf(Id<Revision> revision) {
        return tasks().lookUp(Indexes.BY_FAILURE, revision.value());
    }

    /// Returns the global services and global jobs, which run a task on every suitable node.
    public Collection<Service> globalServices() {
        return services().lookUp(Indexes.BY_PROPERTY, Indexes.GLOBAL_MODE);
    }

    /// Returns the fenced tasks that have not ended. A fenced task must stop when the node's lease from the leader
    /// expires.
    public Collection<Task> tasksFenced() {
        return tasks().lookUp(Indexes.BY_PROPERTY, Indexes.FENCED);
    }

    /// Returns the unfinished fenced tasks of the service that has or had this name. A fenced task must stop when
    /// the node's lease from the leader expires.
    public Collection<Task> fencedTasksOfService(String service) {
        return tasks().lookUp(Indexes.BY_PROPERTY, Indexes.fencedServiceKey(service));
    }

    /// Returns the named service's unfinished fenced tasks in the same replica slot as `task`. A fenced task must
    /// stop when the node's lease from the leader expires.
    public Collection<Task> fencedTasksInSlot(String service, Task task) {
        return tasks().lookUp(Indexes.BY_PROPERTY, Indexes.fencedSlotKey(service, task));
    }

    /// Returns the autoscaled services that currently have at least one replica.
    public Collection<Service> activeAutoscaledServices() {
        return services().lookUp(Indexes.BY_PROPERTY, Indexes.SCALING);
    }

    /// Returns the services that have or request this published port.
    public Collection<Service> servicesPublishing(PortConfig.Protocol protocol, int publishedPort) {
        return services().lookUp(Indexes.BY_PORT, Indexes.portKey(protocol, publishedPort));
    }

    /// Returns the services whose current spec mounts the secret or config with this id.
    public Collection<Service> servicesUsingFile(Id<?> file) {
        return services().lookUp(Indexes.BY_FILE, file.value());
    }

    /// Returns the services whose tasks restart after each update of the named service (`depends_on` with
    /// `restart`).
    public Collection<Service> servicesRestartedBy(String name) {
        return services().lookUp(Indexes.BY_RESTART_TRIGGER, name);
    }

    /// Returns the services that name a network in the spec or have a virtual IP there, sorted by id. For the
    /// ingress network, includes the services published through ingress.
    public Collection<Service> servicesIn(Network network) {
        NavigableMap<Id<Service>, Service> found = new TreeMap<>();
        List<String> keys = List.of(
                network.id().value(), network.spec().name(), network.spec().ingress() ? Indexes.INGRESS : "");
        for (String key : keys) {
            services().lookUp(Indexes.BY_NETWORK, key).forEach(service -> found.put(service.id(), service));
        }
        return found.values();
    }

    /// Returns the stored revisions (versions of the task settings) of a service, sorted by id.
    public Collection<Revision> revisionsOf(Id<Service> service) {
        return revisions().lookUp(Indexes.BY_SERVICE, service.value());
    }

    /// Returns the history entries of the stack deployments (releases) that are still monitored, because the
    /// outcome is not final yet.
    public Collection<Revision> openReleases() {
        return revisions().lookUp(Indexes.BY_PROPERTY, Indexes.MONITORED_RELEASE);
    }

    /// Returns the service with exactly this name; empty if there is none.
    public Optional<Service> serviceNamed(String name) {
        return services().lookUp(Indexes.BY_NAME, name).stream().findFirst();
    }

    /// Returns the network with exactly this name, ignoring networks that are being removed.
    public Optional<Network> networkNamed(String name) {
        return networks().lookUp(Indexes.BY_NAME, name).stream().findFirst();
    }

    /// Returns the network of the routing mesh; empty if there is none or the network is being removed.
    public Optional<Network> ingress() {
        return networks().lookUp(Indexes.BY_PROPERTY, Indexes.INGRESS).stream().findFirst();
    }

    /// Returns the secret with exactly this name; empty if there is none.
    public Optional<Secret> secretNamed(String name) {
        return secrets().lookUp(Indexes.BY_NAME, name).stream().findFirst();
    }

    /// Resolves a secret name from a label: first as `STACK_NAME` within the stack in `labels`, as in a compose
    /// file, and then as a full name.
    public Optional<Secret> secretOfLabel(String name, Map<String, String> labels) {
        return Optional.ofNullable(labels.get(Deployment.STACK))
                .flatMap(stack -> secretNamed(stack + "_" + name)
                        // The stack label must match, because stack `shop` could give a secret a name that seems
                        // to belong to stack `shop_eu`.
                        .filter(secret -> stack.equals(secret.spec().labels().getOrDefault(Deployment.STACK, stack))))
                .or(() -> secretNamed(name));
    }

    /// Resolves the secret of a backup repository like [#secretOfLabel]. Ignores secrets of deployers, which could
    /// point to a host directory.
    public Optional<Secret> repositoryNamed(String name, Map<String, String> labels) {
        return secretOfLabel(name, labels)
                .flatMap(secret -> secret.isOfDeployer() ? secretNamed(name) : Optional.of(secret))
                .filter(secret -> !secret.isOfDeployer());
    }

    /// Returns the config with exactly this name; empty if there is none.
    public Optional<Config> configNamed(String name) {
        return configs().lookUp(Indexes.BY_NAME, name).stream().findFirst();
    }

    /// Returns the revision with the settings from which a task was created.
    ///
    /// @throws IllegalStateException if the revision is missing
    public Revision revisionOf(Task task) {
        return revisions().require(task.origin().revision());
    }

    /// Returns the container spec of a task's revision; empty if the revision or the spec is missing.
    public Optional<ContainerSpec> containerOf(Task task) {
        return revisions()
                .find(task.origin().revision())
                .flatMap(revision -> revision.spec().containerSpec());
    }

    /// Returns the state after applying a batch. Applying never fails, and each change increases the version by
    /// one.
    public View after(Batch batch) {
        View next = after(batch.changes(), batch.at());
        DecisionHistory history = batch.decisions().isEmpty() ? decisions : decisions.withEntries(batch.decisions());
        return new View(next.version, next.tables, next.tallies, next.removed, history, Optional.of(batch.at()));
    }

    /// Returns the time of the last committed Raft batch, including batches without changes; empty after loading a
    /// snapshot written by Panal 0.3.0.
    public Optional<Instant> committedAt() {
        return committedAt;
    }

    /// Returns a copy with the timestamp of the last Raft entry set, as read from a snapshot.
    View withCommittedAt(Optional<Instant> at) {
        return new View(version, tables, tallies, removed, decisions, at);
    }

    /// Returns the cluster state with the changes applied in order, and stamped with the time `at`.
    View after(List<Change> changes, Instant at) {
        View next = this;
        for (int from = 0; from < changes.size(); from = (int) (next.version - version)) {
            next = next.applyLeadingChanges(kindOf(changes.get(from)), changes.subList(from, changes.size()), at);
        }
        return next.withFootprints(footprints().after(changes, this, next));
    }

    /// Returns a copy with new estimates of the objects' heap usage.
    private View withFootprints(Footprints next) {
        var aggregates = new Aggregates(tallies.leases(), tallies.slots(), tallies.loads(), tallies.mounts(), next);
        return new View(version, tables, aggregates, removed, decisions, committedAt);
    }

    /// Returns the kind of the object that a change writes or deletes.
    private static Kind<?> kindOf(Change change) {
        return switch (change) {
            case Change.Put(Stored<?> object) -> Kind.of(object);
            case Change.Delete(String kind, String _) -> Kind.of(kind);
        };
    }

    /// Applies as many of the first changes as fit into one bulk update of a table. Stops before a change to
    /// another kind of object, or a second change to the same object.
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

    /// Returns all tables, with the changes applied to the table for `kind`.
    private <T extends Stored<T>> List<Table<?>> tablesAfter(Kind<T> kind, List<ObjectChange<T>> moves) {
        List<Table<?>> changed = new ArrayList<>(tables);
        changed.set(kind.position(), table(kind).after(moves));
        return changed;
    }

    /// Pairs an object's previous and new values, and deduplicates a task's ids to save memory.
    @SuppressWarnings("unchecked") // the shared object has the same kind
    private <T extends Stored<T>> ObjectChange<T> toObjectChange(Optional<T> previous, T object) {
        return new ObjectChange<>(
                previous,
                Optional.of(
                        object instanceof Task task
                                ? (T) new InternedIds(this).internIds(task, previous.map(Task.class::cast))
                                : object));
    }

    /// Finishes restoring the cluster state from a snapshot, after [#withSnapshotObjects] has added all objects.
    /// Sets the version and metadata, and estimates the objects' heap usage.
    ///
    /// @param latest the last allocated address of each network
    View completeSnapshotLoad(
            long version, Map<String, Long> latest, RecentlyRemovedIds removed, DecisionHistory decisions) {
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

    /// Returns the view with distinct objects of a single kind added from a snapshot. The objects keep the stored
    /// versions and timestamps.
    <T extends Stored<T>> View withSnapshotObjects(Kind<T> kind, List<Stored<?>> objects) {
        List<ObjectChange<T>> moves = objects.stream()
                .map(object -> toObjectChange(Optional.empty(), kind.type().cast(object)))
                .toList();
        return new View(version, tablesAfter(kind, moves), tallies.after(moves), removed, decisions, committedAt);
    }
}
