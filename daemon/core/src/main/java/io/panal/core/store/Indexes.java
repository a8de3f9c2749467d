package io.panal.core.store;

import io.panal.api.Hashes;
import io.panal.api.model.Config;
import io.panal.api.model.Credential;
import io.panal.api.model.Deployment;
import io.panal.api.model.Guest;
import io.panal.api.model.Id;
import io.panal.api.model.Label;
import io.panal.api.model.Membership;
import io.panal.api.model.Network;
import io.panal.api.model.Node;
import io.panal.api.model.OneOff;
import io.panal.api.model.PortConfig.Protocol;
import io.panal.api.model.Revision;
import io.panal.api.model.RouteLink;
import io.panal.api.model.Secret;
import io.panal.api.model.Service;
import io.panal.api.model.StackSetting;
import io.panal.api.model.Task;
import io.panal.api.model.User;
import io.panal.api.model.UserCredentials;
import io.panal.api.model.Volume;
import io.panal.api.setting.Setting;
import io.panal.api.text.StackPatterns;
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
    /// The index key of the nodes that have a share, or a volume with driver options.
    static final String WITH_STORAGE = "storage";
    /// The index key of global services and global jobs.
    static final String GLOBAL_MODE = "everywhere";
    /// The index key of the autoscaled services that currently have replicas.
    static final String SCALING = "scaling";
    /// The index key of fenced tasks, which must stop when the node loses contact with the leader.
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
    /// The index key of the one-off jobs. Each also has this key followed by a slash and its stack.
    static final String ONE_OFF = "one-off";
    /// The index key of the users whose stacks include a pattern.
    static final String WITH_PATTERN = "pattern";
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
                        new Index<>(BY_NETWORK, ServiceKeys::networkKeys),
                        new Index<>(BY_PORT, ServiceKeys::portKeys),
                        new Index<>(
                                BY_STACK,
                                service -> OneOff.isOneOff(service.spec().labels())
                                        ? List.of()
                                        : stackKeys(service.spec().labels())),
                        new Index<>(BY_FILE, ServiceKeys::secretAndConfigIds),
                        new Index<>(BY_SECRET_NAME, ServiceKeys::secretNames),
                        new Index<>(BY_RESTART_TRIGGER, ServiceKeys::restartTriggerNames),
                        new Index<>(BY_HOST, ServiceKeys::hostKeys),
                        new Index<>(BY_LINK, ServiceKeys::linkKeys),
                        new Index<>(BY_PROPERTY, ServiceKeys::propertyKeys))));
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
                        new Index<>(BY_NETWORK, TaskKeys::networkKeys),
                        new Index<>(BY_FAILURE, TaskKeys::failureKeys),
                        new Index<>(BY_UNADDRESSED, task -> TaskKeys.revisionKeyIf(TaskKeys.isUnaddressed(task), task)),
                        new Index<>(BY_UNPLACED, task -> TaskKeys.revisionKeyIf(TaskKeys.isUnplaced(task), task)),
                        new Index<>(BY_PROPERTY, TaskKeys::propertyKeys))));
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
                        new Index<>(BY_PROPERTY, Indexes::settingKeys),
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
                                BY_PROPERTY,
                                user -> !user.isRemoved()
                                                && user.rights().deploy().stream()
                                                        .anyMatch(StackPatterns::isPattern)
                                        ? List.of(WITH_PATTERN)
                                        : List.of()),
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

    /// Returns the index key for the named service's fenced tasks, which must stop when the node loses the leader.
    static String fencedServiceKey(String service) {
        return FENCED + " " + service;
    }

    /// Returns the index key for the fenced tasks in the same replica slot as `task`. Fenced tasks must stop when
    /// the node loses the leader.
    static String fencedSlotKey(String service, Task task) {
        return fencedServiceKey(service) + " " + task.origin().slot() + " " + globalNodeId(task);
    }

    /// Builds the key for looking up services in the [#BY_LINK] index by a name that HTTPS routes refer to, such
    /// as a middleware's name. The key combines the name and the kind of reference.
    static String linkKey(RouteLink link, String name) {
        return name + " " + link;
    }

    /// Returns the index key of a published port, such as `tcp80`.
    static String portKey(Protocol protocol, int number) {
        return protocol.word() + number;
    }

    /// Returns the secret name in a label, both with and without the stack prefix; nothing if the label is
    /// missing.
    static Stream<String> secretNames(Setting<String> label, Map<String, String> labels) {
        String name = labels.get(label.key());
        return name == null
                ? Stream.empty()
                : Stream.of(name.strip(), labels.getOrDefault(Deployment.STACK, "") + "_" + name.strip());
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
        Stream<String> states = Stream.of(
                        node.reportedStorage().isPresent() ? WITH_STORAGE : "",
                        node.isManager() ? MANAGER : "",
                        node.isImpaired() ? IMPAIRED : "",
                        hasLog ? WITH_LOG : "",
                        node.managerAddress().isPresent() ? WITH_MANAGER_ADDRESS : "")
                .filter(key -> !key.isEmpty());
        return Stream.concat(states, node.storage().volumes().keySet().stream().map(Indexes::backedVolumeKey))
                .toList();
    }

    /// Returns the index key of the nodes that have a volume of this name with driver options.
    static String backedVolumeKey(String volume) {
        return WITH_STORAGE + " " + volume;
    }

    /// Returns the keys of a config that holds a stack's setting: the setting, alone and with the stack.
    private static List<String> settingKeys(Config config) {
        Map<String, String> labels = config.spec().labels();
        if (labels.getOrDefault(Deployment.STACK, "").isEmpty()) {
            return List.of();
        }
        return StackSetting.of(labels)
                .map(setting -> List.of(setting.word(), setting.word() + "/" + labels.get(Deployment.STACK)))
                .orElse(List.of());
    }
}
