package io.panal.core.store;

import io.panal.core.Hashes;
import io.panal.core.model.Config;
import io.panal.core.model.Credential;
import io.panal.core.model.Deployment;
import io.panal.core.model.Guest;
import io.panal.core.model.Id;
import io.panal.core.model.Label;
import io.panal.core.model.Membership;
import io.panal.core.model.Network;
import io.panal.core.model.Node;
import io.panal.core.model.PortConfig.Protocol;
import io.panal.core.model.Revision;
import io.panal.core.model.RouteClaim;
import io.panal.core.model.RouteLink;
import io.panal.core.model.Secret;
import io.panal.core.model.Service;
import io.panal.core.model.ServiceSpec;
import io.panal.core.model.ServiceSpec.Mode;
import io.panal.core.model.Settings;
import io.panal.core.model.Task;
import io.panal.core.model.TaskSpec;
import io.panal.core.model.TaskState;
import io.panal.core.model.TaskStatus;
import io.panal.core.model.User;
import io.panal.core.model.UserCredentials;
import io.panal.core.model.Volume;
import io.panal.core.setting.Setting;
import io.panal.core.store.Table.Index;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;

/// Defines the secondary indexes of the cluster state, for each kind of object.
final class Indexes {
    /// The index of tasks and revisions by service id.
    static final String BY_SERVICE = "service";
    /// The index of tasks, volumes and standalone containers by node id.
    static final String BY_NODE = "node";
    /// The index of services, networks, secrets, configs, volumes and users by name.
    static final String BY_NAME = "name";
    /// The index of services, tasks, nodes and standalone containers by attached network.
    static final String BY_NETWORK = "network";
    /// The index of services by protocol and published port.
    static final String BY_PORT = "port";
    /// The index of services by the ids of the mounted secrets and configs.
    static final String BY_FILE = "file";
    /// The index of users by the client key's fingerprint, and of their credentials by the lookup keys.
    static final String BY_KEY = "key";
    /// The index of users by their account at an OIDC provider.
    static final String BY_IDENTITY = "identity";
    /// The index of users' credentials by the nonces of the answered challenges.
    static final String BY_CHALLENGE = "challenge";
    /// The index for looking up objects by stack name. A user is indexed under each stack to which that user may
    /// deploy.
    static final String BY_STACK = "stack";
    /// The index of volumes by the id of the running move or restore.
    static final String BY_TRANSFER = "transfer";

    /// The index of services by the host names of the routes. Every service that requests a route is also listed
    /// under [#ANY_HOST].
    static final String BY_HOST = "host";

    /// The key in the host name index that lists every service requesting an HTTPS route.
    static final String ANY_HOST = "*";
    /// The index of services by the names that routing labels define or reference, such as middlewares and auth
    /// services; see [RouteLink].
    static final String BY_LINK = "link";
    /// The index from a service's name to the dependent services that restart after that service's update.
    static final String BY_RESTART_TRIGGER = "followed";
    /// Names the index that finds the services and volumes whose labels refer to a secret by name. Also covers the
    /// labels that a rollback would restore.
    static final String BY_SECRET_NAME = "secret name";

    /// The index, by revision, of the tasks that have failed on a node.
    static final String BY_FAILURE = "failure";
    /// The index, by revision, of the tasks for which no address could be allocated.
    static final String BY_UNADDRESSED = "unaddressed";

    /// The name of the index of tasks for which the scheduler has found no suitable node. The key is the revision
    /// of the task's spec.
    static final String BY_UNPLACED = "unplaced";
    /// The name of the index that finds the few objects in a special state, such as tasks without a node. Each
    /// such state is an index key.
    static final String BY_PROPERTY = "standing";

    /// The index key of the tasks that await allocation or scheduling.
    static final String WAITING = "waiting";
    /// The index key of global services and global jobs.
    static final String GLOBAL_MODE = "everywhere";
    /// The index key of the autoscaled services that currently have replicas.
    static final String SCALING = "scaling";
    /// The index key of fenced services and tasks, which must stop when the node loses contact with the leader.
    static final String FENCED = "fenced";
    /// The index key of the ingress network, and of the services published through that network.
    static final String INGRESS = "ingress";
    /// The index key of the nodes whose desired role is manager.
    static final String MANAGER = "manager";
    /// The index key of the nodes that have or should get a Raft log.
    static final String WITH_LOG = "with log";
    /// The index key of the nodes with a critical fault, which the scheduler avoids.
    static final String IMPAIRED = "impaired";
    /// The index key of the secrets that configure a destination for alerts.
    static final String ALERT_RECEIVER = "receiver";
    /// The index key of the stack deployments whose outcome may still change.
    static final String MONITORED_RELEASE = "open";
    /// The index key of the nodes that have a Raft address.
    static final String WITH_MANAGER_ADDRESS = "enlisted";

    /// Orders a service's tasks by slot, so that the tasks of a slot are adjacent in the index.
    private static final PersistentSortedSet.Order<Task> SLOT_ORDER =
            new PersistentSortedSet.Order<>(task -> (long) task.origin().slot(), Indexes::compareBySlot);

    private Indexes() {}

    /// Creates an empty table with the secondary indexes for each kind of object, in the order of [Kind#ALL].
    static List<Table<?>> emptyTables() {
        Map<String, Table<?>> tables = new TreeMap<>();

        tables.put(
                Kind.NETWORK.name(),
                Table.<Network>empty(List.of(
                        new Index<>(
                                BY_STACK, network -> stackKeys(network.spec().labels())),
                        new Index<>(
                                BY_NAME,
                                network -> network.departing()
                                        ? List.of()
                                        : List.of(network.spec().name())),
                        new Index<>(
                                BY_PROPERTY,
                                network -> network.spec().ingress() && !network.departing()
                                        ? List.of(INGRESS)
                                        : List.of()))));
        tables.put(
                Kind.SERVICE.name(),
                Table.<Service>empty(List.of(
                        new Index<>(BY_NAME, service -> List.of(service.spec().name())),
                        new Index<>(BY_NETWORK, Indexes::networkKeys),
                        new Index<>(BY_PORT, Indexes::portKeys),
                        new Index<>(
                                BY_STACK, service -> stackKeys(service.spec().labels())),
                        new Index<>(BY_FILE, Indexes::secretAndConfigIds),
                        new Index<>(BY_SECRET_NAME, Indexes::secretNames),
                        new Index<>(BY_RESTART_TRIGGER, Indexes::restartTriggerNames),
                        new Index<>(BY_HOST, Indexes::hostKeys),
                        new Index<>(BY_LINK, Indexes::linkKeys),
                        new Index<>(BY_PROPERTY, Indexes::propertyKeys))));
        tables.put(
                Kind.REVISION.name(),
                Table.<Revision>empty(List.of(
                        new Index<>(
                                BY_SERVICE,
                                revision -> List.of(revision.serviceId().value())),
                        new Index<>(BY_PROPERTY, Indexes::propertyKeys))));
        tables.put(
                Kind.TASK.name(),
                Table.<Task>empty(List.of(
                        new Index<>(BY_SERVICE, task -> List.of(task.serviceId().value()), SLOT_ORDER),
                        new Index<>(
                                BY_NODE,
                                task -> task.nodeId()
                                        .map(Id::value)
                                        .map(List::of)
                                        .orElse(List.of())),
                        new Index<>(BY_NETWORK, Indexes::networkKeys),
                        new Index<>(BY_FAILURE, Indexes::failureKeys),
                        new Index<>(BY_UNADDRESSED, task -> revisionKeyIf(isUnaddressed(task), task)),
                        new Index<>(BY_UNPLACED, task -> revisionKeyIf(isUnplaced(task), task)),
                        new Index<>(BY_PROPERTY, Indexes::propertyKeys))));
        tables.put(
                Kind.SECRET.name(),
                Table.<Secret>empty(List.of(
                        new Index<>(BY_STACK, secret -> stackKeys(secret.spec().labels())),
                        new Index<>(BY_NAME, secret -> List.of(secret.spec().name())),
                        new Index<>(
                                BY_PROPERTY,
                                secret -> secret.spec().labels().containsKey(Label.ALERT_FORMAT.key())
                                        ? List.of(ALERT_RECEIVER)
                                        : List.of()))));
        tables.put(
                Kind.CONFIG.name(),
                Table.<Config>empty(List.of(
                        new Index<>(BY_STACK, config -> stackKeys(config.spec().labels())),
                        new Index<>(BY_NAME, config -> List.of(config.spec().name())))));
        tables.put(
                Kind.GUEST.name(),
                Table.<Guest>empty(List.of(
                        new Index<>(BY_NODE, guest -> List.of(guest.node().value())),
                        new Index<>(BY_NETWORK, guest -> List.of(guest.network().value())))));
        tables.put(
                Kind.NODE.name(),
                Table.<Node>empty(List.of(
                        new Index<>(
                                BY_NETWORK,
                                node -> node.attachments().stream()
                                        .map(attachment -> attachment.network().value())
                                        .toList()),
                        new Index<>(BY_PROPERTY, Indexes::propertyKeys))));
        tables.put(
                Kind.VOLUME.name(),
                Table.<Volume>empty(List.of(
                        new Index<>(
                                BY_SECRET_NAME,
                                volume -> secretNames(Label.BACKUP_TO, volume.labels())
                                        .toList()),
                        new Index<>(BY_STACK, volume -> stackKeys(volume.labels())),
                        new Index<>(BY_NAME, volume -> List.of(volume.name())),
                        new Index<>(
                                BY_NODE,
                                volume -> volume.nodes().stream().map(Id::value).toList()),
                        new Index<>(
                                BY_TRANSFER,
                                volume -> volume.transfer().map(Volume.Transfer::id).stream()
                                        .toList()))));
        tables.put(
                Kind.USER.name(),
                Table.<User>empty(List.of(
                        new Index<>(
                                BY_STACK,
                                user -> user.isRemoved()
                                        ? List.of()
                                        : user.rights().deploy()),
                        new Index<>(
                                BY_KEY,
                                user -> user.hasKey() ? List.of(user.key().fingerprint()) : List.of()),
                        new Index<>(
                                BY_IDENTITY,
                                user -> user.isRemoved()
                                        ? List.of()
                                        : user.identity().map(Indexes::identityKey).stream()
                                                .toList()),
                        new Index<>(BY_NAME, user -> user.isRemoved() ? List.of() : List.of(user.name())))));
        tables.put(
                Kind.USER_CREDENTIALS.name(),
                Table.<UserCredentials>empty(List.of(
                        new Index<>(
                                BY_KEY,
                                credentials -> credentials.all().stream()
                                        .map(Credential::lookupKey)
                                        .toList()),
                        new Index<>(
                                BY_CHALLENGE,
                                credentials -> credentials.spentChallenges().stream()
                                        .map(UserCredentials.Challenge::nonce)
                                        .toList()))));
        return Kind.ALL.stream()
                .<Table<?>>map(kind -> tables.getOrDefault(kind.name(), Table.empty(List.of())))
                .toList();
    }

    /// Returns the index key of an account at an OIDC provider. The issuer is a URL, and so has no space.
    static String identityKey(User.Identity identity) {
        return Hashes.hex(identity.issuer() + " " + identity.subject());
    }

    /// Returns the stack name in the labels as an index key; no key outside a stack.
    private static List<String> stackKeys(Map<String, String> labels) {
        String stack = labels.get(Deployment.STACK);
        return stack == null ? List.of() : List.of(stack);
    }

    /// Returns the id of the node to which a task of a global service is bound; an empty string for other tasks.
    private static String globalNodeId(Task task) {
        return task.isGlobal() ? task.nodeId().map(Id::value).orElse("") : "";
    }

    /// Orders tasks by replica slot, then by node for a global service, then by id.
    private static int compareBySlot(Task one, Task other) {
        int bySlot = Integer.compare(one.origin().slot(), other.origin().slot());
        int byNode = bySlot == 0 && one.isGlobal() ? globalNodeId(one).compareTo(globalNodeId(other)) : bySlot;
        return byNode != 0 ? byNode : one.id().compareTo(other.id());
    }

    /// Returns the range of a slot's tasks within a service's entry of the task index.
    ///
    /// @param node the node's id for a global service; empty for other services
    static PersistentSortedSet.KeyRange<Task> slotRange(int slot, String node) {
        return new PersistentSortedSet.KeyRange<>(
                slot, slot, task -> task.isGlobal() ? globalNodeId(task).compareTo(node) : 0);
    }

    /// Returns whether a task should run, but has not been assigned to a node yet.
    private static boolean isWaiting(Task task) {
        return task.isDesired() && task.status().state().compareTo(TaskState.ASSIGNED) < 0;
    }

    /// Returns whether a desired task is stuck because IP address allocation has failed.
    private static boolean isUnaddressed(Task task) {
        return task.status().state() == TaskState.NEW
                && task.isDesired()
                && !task.status().err().isEmpty();
    }

    /// Returns whether a desired task is pending because the scheduler has found no suitable node.
    private static boolean isUnplaced(Task task) {
        return task.status().state() == TaskState.PENDING
                && task.isDesired()
                && task.status().hasReason(TaskStatus.Reason.NO_SUITABLE_NODE);
    }

    /// Returns a task's keys in the [#BY_PROPERTY] index. The index finds the tasks that await scheduling, and the
    /// live tasks with split-brain protection. Other tasks have no keys.
    private static List<String> propertyKeys(Task task) {
        if (task.fence().isPresent() && !task.isEnded()) {
            String service = task.fence().get().service();
            return List.of(FENCED, fencedServiceKey(service), fencedSlotKey(service, task));
        }
        return isWaiting(task) && !isUnaddressed(task) && !isUnplaced(task) ? List.of(WAITING) : List.of();
    }

    /// Returns the index key for the named service's fenced tasks, which must stop when the node loses the leader.
    static String fencedServiceKey(String service) {
        return FENCED + " " + service;
    }

    /// Returns the index key for the fenced tasks in the same replica slot as `task`. Fenced tasks must stop when
    /// the node loses the leader.
    static String fencedSlotKey(String service, Task task) {
        return fencedServiceKey(service) + " " + task.origin().slot() + " " + globalNodeId(task);
    }

    /// Returns a task's keys for an index that groups selected tasks by service revision: the revision ID if
    /// `isListed`, and otherwise none.
    private static List<String> revisionKeyIf(boolean isListed, Task task) {
        return isListed ? List.of(task.origin().revision().value()) : List.of();
    }

    /// Returns, as index keys, the ids of the networks in which a task still holds addresses.
    private static List<String> networkKeys(Task task) {
        return task.networksAttachments().isEmpty() || task.isReleased()
                ? List.of()
                : task.networksAttachments().stream()
                        .map(attachment -> attachment.network().value())
                        .toList();
    }

    /// Returns a task's keys in the index of failed tasks. The key is the task's revision id if the task has
    /// failed or was rejected on a node. Other tasks have no key.
    private static List<String> failureKeys(Task task) {
        boolean hasFailed =
                task.status().state() == TaskState.FAILED || task.status().state() == TaskState.REJECTED;
        return revisionKeyIf(hasFailed && task.nodeId().isPresent(), task);
    }

    /// Returns the index keys of a service's networks: the ids or names in the spec, the networks with a virtual
    /// IP, and `ingress` if the service is published.
    private static List<String> networkKeys(Service service) {
        Stream<String> named = service.spec().desiredNetworks().stream().map(TaskSpec.NetworkTarget::target);
        Stream<String> allocated = service.endpoint().virtualIps().stream()
                .map(vip -> vip.networkId().value());
        boolean isPublished = !service.spec().ingressPorts().isEmpty()
                || service.spec().labels().containsKey(Label.HTTPS.key());
        Stream<String> ingress = isPublished ? Stream.of(INGRESS) : Stream.empty();
        return Stream.of(named, allocated, ingress)
                .flatMap(keys -> keys)
                .distinct()
                .toList();
    }

    /// Returns the keys under which a service with HTTPS routes is indexed by host name: each host name, and
    /// [#ANY_HOST]. Includes the host names that an automatic rollback would restore.
    private static List<String> hostKeys(Service service) {
        return Stream.concat(Stream.of(service.spec()), service.automaticRollbackSpec().stream())
                .map(ServiceSpec::routeClaim)
                .filter(claim -> !claim.equals(RouteClaim.NONE))
                .flatMap(claim -> Stream.concat(Stream.of(ANY_HOST), claim.hosts().stream()))
                .distinct()
                .toList();
    }

    /// Returns the index keys for the names that a service defines or references, such as middlewares and auth
    /// services.
    private static List<String> linkKeys(Service service) {
        // A rollback needs the services of the previous spec again.
        Stream<String> previous = service.previousSpec().stream()
                .flatMap(RouteLink.NEEDS::namesOf)
                .map(name -> linkKey(RouteLink.NEEDS, name));
        return Stream.concat(
                        Stream.of(RouteLink.values())
                                .flatMap(link -> link.namesOf(service.spec()).map(name -> linkKey(link, name))),
                        previous)
                .distinct()
                .toList();
    }

    /// Builds the key for looking up services in the [#BY_LINK] index by a name that HTTPS routes refer to, such
    /// as a middleware's name. The key combines the name and the kind of reference.
    static String linkKey(RouteLink link, String name) {
        return name + " " + link;
    }

    /// Returns the index keys of a service's requested and allocated published ports.
    private static List<String> portKeys(Service service) {
        return Stream.concat(service.spec().ports().stream(), service.endpoint().ports().stream())
                .filter(port -> port.publishedPort() != 0)
                .map(port -> portKey(port.protocol(), port.publishedPort()))
                .distinct()
                .toList();
    }

    /// Returns the index key of a published port, such as `tcp80`.
    static String portKey(Protocol protocol, int number) {
        return protocol.word() + number;
    }

    /// Returns the ids of the secrets and configs that the service's current spec mounts.
    private static List<String> secretAndConfigIds(Service service) {
        return service.spec().taskTemplate().containerSpec().stream()
                .flatMap(container -> Stream.concat(
                        container.secrets().stream().map(reference -> reference.secretId()),
                        container.configs().stream().map(reference -> reference.configId())))
                .distinct()
                .toList();
    }

    /// Returns the secret names that service and volume labels may refer to, in the current and the previous spec.
    private static List<String> secretNames(Service service) {
        return Stream.concat(Stream.of(service.spec()), service.previousSpec().stream())
                .flatMap(spec -> Stream.concat(
                        Settings.SERVICE_SECRETS.stream().flatMap(label -> secretNames(label, spec.labels())),
                        spec.mounts().stream().flatMap(mount -> secretNames(Label.BACKUP_TO, mount.volumeLabels()))))
                .distinct()
                .toList();
    }

    /// Returns the secret name in a label, both with and without the stack prefix; nothing if the label is
    /// missing.
    private static Stream<String> secretNames(Setting<String> label, Map<String, String> labels) {
        String name = labels.get(label.key());
        return name == null
                ? Stream.empty()
                : Stream.of(name.strip(), labels.getOrDefault(Deployment.STACK, "") + "_" + name.strip());
    }

    /// Returns the names of the dependencies (`depends_on` with `restart`) whose updates restart this service.
    private static List<String> restartTriggerNames(Service service) {
        return service.spec().extensions().dependsOn().entrySet().stream()
                .filter(entry -> entry.getValue().restart())
                .map(Map.Entry::getKey)
                .toList();
    }

    /// Returns the index keys that mark a service as global, autoscaled or fenced (must stop without the leader).
    private static List<String> propertyKeys(Service service) {
        List<String> ofMode = modePropertyKeys(service);
        return service.spec().isFenced()
                ? Stream.concat(ofMode.stream(), Stream.of(FENCED)).toList()
                : ofMode;
    }

    /// Returns the keys for indexing a service by mode, so that global and autoscaled services can be looked up.
    /// An autoscaled service gets a key only with at least one replica. Other services get no key.
    private static List<String> modePropertyKeys(Service service) {
        return switch (service.spec().mode()) {
            case Mode.Global _, Mode.GlobalJob _ -> List.of(GLOBAL_MODE);
            case Mode.Replicated mode ->
                mode.count() > 0 && service.spec().scalePolicy().isPresent() ? List.of(SCALING) : List.of();
            case Mode.ReplicatedJob _ -> List.of();
        };
    }

    /// Returns a revision's keys in the index that finds the stack deployments that are still monitored. Only a
    /// revision that records a deployment without a final outcome has a key.
    private static List<String> propertyKeys(Revision revision) {
        return revision.release()
                        .filter(release -> release.judgement().isOpen())
                        .isPresent()
                ? List.of(MONITORED_RELEASE)
                : List.of();
    }

    /// Returns the index keys that mark a node as a manager, as faulty, or as having a Raft log or address.
    private static List<String> propertyKeys(Node node) {
        boolean hasLog = node.actsAsManager()
                || node.membership().report().flatMap(Membership.Report::log).isPresent();
        return Stream.of(
                        node.isManager() ? MANAGER : "",
                        node.isImpaired() ? IMPAIRED : "",
                        hasLog ? WITH_LOG : "",
                        node.managerAddress().isPresent() ? WITH_MANAGER_ADDRESS : "")
                .filter(key -> !key.isEmpty())
                .toList();
    }
}
