package io.panal.core.engine;

import io.panal.api.codec.Codec;
import io.panal.api.condition.CrashLoop;
import io.panal.api.model.Cluster;
import io.panal.api.model.Config;
import io.panal.api.model.Deployment;
import io.panal.api.model.Id;
import io.panal.api.model.Membership;
import io.panal.api.model.Meta;
import io.panal.api.model.Network;
import io.panal.api.model.Node;
import io.panal.api.model.Secret;
import io.panal.api.model.Service;
import io.panal.api.model.ServiceSpec;
import io.panal.api.model.Stored;
import io.panal.api.model.Task;
import io.panal.api.model.TaskState;
import io.panal.api.model.VolumeUse;
import io.panal.api.reason.PullText;
import io.panal.core.manager.orchestrator.BudgetWaits;
import io.panal.core.manager.orchestrator.Dependencies;
import io.panal.core.store.Slots;
import io.panal.core.store.View;
import io.panal.core.volume.BackupSecrets;
import java.time.Instant;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/// Serializes the cluster's objects in the Engine API's JSON format (API 1.41 of Docker 20.10, including
/// `insertDefaults`).
public final class ApiJson {
    private static final JsonNodeFactory JSON = JsonNodeFactory.instance;

    private ApiJson() {}

    /// Starts an object's JSON with the common fields `ID`, `Version`, `CreatedAt` and `UpdatedAt`.
    private static ObjectNode metadataJson(Stored<?> object) {
        Meta meta = object.meta();
        ObjectNode node = JSON.objectNode();
        node.put("ID", object.id().value());
        node.putObject("Version").put("Index", meta.version().index());
        node.put("CreatedAt", Codec.formatInstant(meta.createdAt()));
        node.put("UpdatedAt", Codec.formatInstant(meta.updatedAt()));
        return node;
    }

    /// Serializes a service for the list and inspect responses.
    ///
    /// @param insertDefaults whether to fill in defaults for missing values (`insertDefaults`)
    static ObjectNode service(View view, Service service, boolean insertDefaults) {
        ObjectNode node = metadataJson(service);
        node.set(
                "Spec",
                insertDefaults ? ServiceSpecJson.withDefaults(service.spec()) : ServiceSpecJson.write(service.spec()));
        service.previousSpec().ifPresent(spec -> node.set("PreviousSpec", ServiceSpecJson.write(spec)));
        ObjectNode endpoint = (ObjectNode) Codec.JSON.tree(service.endpoint());
        boolean isUnallocated = service.endpoint().ports().isEmpty()
                && service.endpoint().virtualIps().isEmpty();
        // Docker shows the endpoint's spec only after it has allocated a port or address.
        if (isUnallocated || !endpoint.path("Spec").isObject()) {
            endpoint.putObject("Spec");
        }
        node.set("Endpoint", endpoint);
        service.deployment().flatMap(Deployment::author).ifPresent(author -> node.put("UpdatedBy", author.name()));
        service.updateStatus().ifPresent(status -> node.set("UpdateStatus", jsonWithoutField("IsHeld", status)));
        for (BudgetWaits.Wait wait : BudgetWaits.of(service, view)) {
            node.withArrayProperty("Waits").add(wait.sentence());
            if (wait.kind() == BudgetWaits.DisruptionKind.UPDATE
                    && node.path("UpdateStatus") instanceof ObjectNode status) {
                status.put("Message", service.updateStatus().orElseThrow().message() + "; " + wait.sentence());
            }
        }
        if (service.isStopped()) {
            node.put("Stopped", true);
        }
        if (Dependencies.hasGivenUp(service, view)) {
            node.put("HasFailed", true);
        }
        service.jobStatus().ifPresent(status -> {
            ObjectNode job = node.putObject("JobStatus");
            job.set("JobIteration", jobIterationJson(status.jobIteration()));
            status.lastExecution().ifPresent(at -> job.set("LastExecution", Codec.JSON.tree(at)));
        });
        return node;
    }

    /// Serializes a job's run number as Docker's `JobIteration` object, which is empty for 0.
    private static ObjectNode jobIterationJson(long index) {
        ObjectNode node = JSON.objectNode();
        if (index > 0) {
            node.put("Index", index);
        }
        return node;
    }

    /// Returns the running, desired and completed task counts for `service ls`. As in swarmkit, tasks on an
    /// unreachable node count with the last reported state, unless a volume binds the task to that node.
    static ObjectNode serviceStatus(View view, Service service) {
        Slots.Count count = view.countOf(service.id());
        ObjectNode node = JSON.objectNode();
        node.put("RunningTasks", count.running() - countPinnedTasksOnDownNodes(view, service));
        node.put("DesiredTasks", desiredTaskCount(service.spec().mode(), count.live()));
        node.put(
                "CompletedTasks",
                service.jobStatus()
                        .map(job -> countCompletedTasks(view, service, job))
                        .orElse(0L));
        if (count.live() > count.running()
                || service.updateStatus().filter(Service.UpdateStatus::isHeld).isPresent()) {
            Dependencies.findUnmet(service, view).ifPresent(awaited -> node.put("WaitsFor", awaited.service()));
        }
        return node;
    }

    /// Counts a service's supposedly running tasks that a volume binds to a down node. Such a task is not
    /// replaced, so showing `1/1` replicas would hide the outage.
    private static long countPinnedTasksOnDownNodes(View view, Service service) {
        if (VolumeUse.of(service, service.spec().taskTemplate(), 1).stream().noneMatch(VolumeUse::isPinned)) {
            return 0;
        }
        return view.tasksOf(service.id()).stream()
                .filter(task -> task.status().state() == TaskState.RUNNING)
                .filter(task -> task.nodeId()
                        .flatMap(view.nodes()::find)
                        .filter(Node::isDown)
                        .isPresent())
                .count();
    }

    /// Counts the tasks that have succeeded in a job's current run.
    private static long countCompletedTasks(View view, Service service, Service.JobStatus job) {
        return view.tasksOf(service.id()).stream()
                .filter(task -> task.status().state() == TaskState.COMPLETE
                        && task.origin().jobIteration() == job.jobIteration())
                .count();
    }

    /// Returns `DesiredTasks` for `service ls`: the replicas, a job's concurrency, or the number of live tasks in
    /// a global mode.
    private static long desiredTaskCount(ServiceSpec.Mode mode, long live) {
        return switch (mode) {
            case ServiceSpec.Mode.Replicated replicated -> replicated.count();
            case ServiceSpec.Mode.ReplicatedJob job ->
                Math.max(
                        0,
                        Math.min(
                                job.maxConcurrent()
                                        .orElse(job.totalCompletions().orElse(1L)),
                                job.totalCompletions()
                                        .orElse(job.maxConcurrent().orElse(1L))));
            case ServiceSpec.Mode.Global _, ServiceSpec.Mode.GlobalJob _ -> live;
        };
    }

    /// Returns a task's name: `web.1.ID`, or `web.NODE.ID` for a global service.
    public static String taskName(View view, Task task) {
        String service = view.services()
                .find(task.serviceId())
                .map(parent -> parent.spec().name())
                .orElse(task.serviceId().value());
        return "%s.%s.%s".formatted(service, task.slotName(), task.id());
    }

    /// Serializes a task for `GET /tasks/{id}`.
    static ObjectNode task(View view, Task task) {
        return task(view, task, new LinkedHashMap<>());
    }

    /// Returns the reasons why a service's tasks still run on a drained node, by task ID. The reason becomes the
    /// task's error, because the stock client shows nothing else.
    private static ObjectNode drainWaitsByTask(View view, Id<Service> service) {
        ObjectNode node = JSON.objectNode();
        view.services().find(service).stream()
                .flatMap(found -> BudgetWaits.of(found, view).stream())
                .filter(wait -> wait.kind() == BudgetWaits.DisruptionKind.DRAIN)
                .forEach(wait -> node.put(
                        wait.task().id().value(), "waits for " + wait.awaited().phrase()));
        return node;
    }

    /// Serializes tasks lazily. The parts that a service's tasks share are converted only once, because clients
    /// poll often.
    static Stream<ObjectNode> tasks(View view, Stream<Task> tasks) {
        Map<Id<?>, ObjectNode> shared = new LinkedHashMap<>();
        return tasks.map(task -> task(view, task, shared));
    }

    /// Serializes a task in the Engine API's format.
    ///
    /// @param shared a cache of the JSON that several tasks have in common, such as specs and networks
    private static ObjectNode task(View view, Task task, Map<Id<?>, ObjectNode> shared) {
        ObjectNode node = metadataJson(task);
        node.putObject("Labels");
        view.revisions()
                .find(task.origin().revision())
                .ifPresent(revision -> node.set(
                        "Spec",
                        shared.computeIfAbsent(revision.id(), _ -> jsonWithoutField("Runtime", revision.spec()))));
        node.put("ServiceID", task.serviceId().value());
        if (task.origin().slot() > 0) {
            node.put("Slot", task.origin().slot());
        }
        task.nodeId().ifPresent(id -> node.put("NodeID", id.value()));
        node.set("Status", jsonWithoutField("Reason", task.status().withPull(Optional.empty())));
        removeEmptyPorts(node.path("Status"));
        JsonNode wait = shared.computeIfAbsent(task.serviceId(), _ -> drainWaitsByTask(view, task.serviceId()))
                .path(task.id().value());
        if (!wait.isMissingNode() && node.path("Status") instanceof ObjectNode status) {
            status.set("Err", wait);
        }
        if (node.path("Status").path("ContainerStatus") instanceof ObjectNode container) {
            container.remove("ImageDigest");
            container.remove("HasLocalData");
            container.remove("AnonymousVolumes");
            container.remove("ImageStack");
            container.remove("HasResponded");
        }
        if (task.status().hasSubstituteImage() && node.path("Status") instanceof ObjectNode status) {
            status.put(
                    "Message", PullText.IMAGE_IS_SUBSTITUTE.format(task.status().message()));
        }
        node.put("DesiredState", task.desiredState().word());
        if (task.isDesired() && CrashLoop.isLoop(task.pace().crashes()) && !followsRejection(view, task)) {
            // Docker has no such field.
            ObjectNode loop =
                    node.putObject("CrashLoop").put("Count", task.pace().crashes());
            task.pace().startAfter().ifPresent(at -> loop.put("StartAfter", Codec.formatInstant(at)));
        }
        if (!task.networksAttachments().isEmpty()) {
            ArrayNode attachments = node.putArray("NetworksAttachments");
            task.networksAttachments().forEach(attachment -> attachments.add(attachment(view, attachment, shared)));
        }
        view.services()
                .find(task.serviceId())
                .flatMap(Service::jobStatus)
                .ifPresent(_ ->
                        node.set("JobIteration", jobIterationJson(task.origin().jobIteration())));
        return node;
    }

    /// Serializes a record, and removes a field that the API must not show.
    private static ObjectNode jsonWithoutField(String field, Record value) {
        return ((ObjectNode) Codec.JSON.tree(value)).without(field);
    }

    /// Removes an empty `PortStatus.Ports` array from a task's status JSON.
    private static void removeEmptyPorts(JsonNode status) {
        if (status.path("PortStatus") instanceof ObjectNode ports
                && ports.path("Ports").isEmpty()) {
            ports.remove("Ports");
        }
    }

    /// Serializes an entry of a task's `NetworksAttachments`, and caches the network's JSON in `shared`.
    private static ObjectNode attachment(View view, Task.Attachment attachment, Map<Id<?>, ObjectNode> shared) {
        ObjectNode node = JSON.objectNode();
        view.networks()
                .find(attachment.network())
                .ifPresent(network ->
                        node.set("Network", shared.computeIfAbsent(network.id(), _ -> attachedNetwork(network))));
        if (!attachment.addresses().isEmpty()) {
            ArrayNode addresses = node.putArray("Addresses");
            attachment.addresses().forEach(addresses::add);
        }
        return node;
    }

    /// Serializes a network in the format used inside a task's `NetworksAttachments`.
    private static ObjectNode attachedNetwork(Network network) {
        ObjectNode node = metadataJson(network);
        ObjectNode spec = node.putObject("Spec");
        spec.put("Name", network.spec().name());
        spec.set("Labels", Codec.JSON.tree(network.spec().labels()));
        if (network.isNodeLocal()) {
            String driver = network.spec().driver();
            spec.putObject("DriverConfiguration").put("Name", driver);
            spec.put("Scope", "swarm");
            node.putObject("DriverState").put("Name", driver);
            node.putObject("IPAMOptions").putObject("Driver");
            return node;
        }
        spec.putObject("DriverConfiguration").put("Name", "overlay");
        if (network.spec().ingress()) {
            spec.put("Ingress", true);
        }
        if (network.spec().attachable()) {
            spec.put("Attachable", true);
        }
        spec.putObject("IPAMOptions").putObject("Driver").put("Name", "default");
        spec.put("Scope", "swarm");
        network.allocation().ifPresent(allocation -> {
            ObjectNode driver = node.putObject("DriverState");
            driver.put("Name", "overlay");
            driver.putObject("Options").put(VXLAN_OPTION, String.valueOf(allocation.vxlanId()));
            ObjectNode ipam = node.putObject("IPAMOptions");
            ipam.putObject("Driver").put("Name", "default");
            ipam.set("Configs", Codec.JSON.tree(allocation.subnets()));
        });
        return node;
    }

    /// The driver option in which Docker shows an overlay network's VXLAN ID.
    private static final String VXLAN_OPTION = "com.docker.network.driver.overlay.vxlanid_list";

    /// Serializes a swarm node for `GET /nodes`.
    ///
    /// @param standing the responding manager's state, which identifies the leader
    static ObjectNode node(Node stored, SwarmStanding.Manager standing) {
        ObjectNode node = metadataJson(stored);
        node.set("Spec", Codec.JSON.tree(stored.spec()));
        node.set(
                "Description",
                stored.description().<JsonNode>map(Codec.JSON::tree).orElseGet(() -> {
                    ObjectNode unknown = JSON.objectNode();
                    unknown.putObject("Platform");
                    unknown.putObject("Resources");
                    unknown.putObject("Engine");
                    unknown.putObject("TLSInfo");
                    return unknown;
                }));
        if (node.path("Description") instanceof ObjectNode description) {
            description.remove(List.of("HostSubnets", "HostAddresses"));
        }
        node.set("Status", jsonWithoutField("Reason", stored.status()).without(List.of("StopAnnouncedAt", "Returns")));
        addMembership(node, stored);
        if (stored.managerAddress().isPresent() && stored.membership().hasVote()) {
            ObjectNode manager = node.putObject("ManagerStatus");
            if (standing.leader().filter(stored.id()::equals).isPresent()) {
                manager.put("Leader", true);
            }
            manager.put(
                    "Reachability",
                    manager.has("Leader") || stored.membership().reachable() ? "reachable" : "unreachable");
            manager.put("Addr", stored.managerAddress().get());
        }
        return node;
    }

    /// Adds Panal's `Membership` and `Conditions` fields to a node's JSON. Docker lacks these fields, so only a
    /// node that needs attention has them.
    ///
    /// Also sets the status message, which `node inspect --pretty` prints.
    private static void addMembership(ObjectNode node, Node stored) {
        if (!stored.conditions().isEmpty()) {
            node.set("Conditions", Codec.JSON.tree(stored.conditions()));
            node.withObjectProperty("Status")
                    .put("Message", stored.conditions().getFirst().cause());
        }
        String waitsFor = stored.roleChangeBlocker();
        Optional<Instant> end = stored.membership().report().flatMap(Membership.Report::certificateEnd);
        if (waitsFor.isEmpty() && !(stored.isDown() && end.isPresent())) {
            return;
        }
        ObjectNode membership = node.putObject("Membership")
                .put("Phase", stored.membership().phase().name().toLowerCase(Locale.ROOT))
                .put("WaitsFor", waitsFor);
        end.ifPresent(at -> membership.put("CertificateEnd", Codec.formatInstant(at)));
        if (stored.status().message().isEmpty()) {
            node.withObjectProperty("Status").put("Message", waitsFor);
        }
    }

    /// Serializes a swarm network for `GET /networks`. The host adds the locally attached containers.
    public static ObjectNode network(Network network) {
        Network.NetworkSpec spec = network.spec();
        ObjectNode node = JSON.objectNode();
        node.put("Name", spec.name());
        node.put("Id", network.id().value());
        node.put("Created", Codec.formatInstant(network.meta().createdAt()));
        node.put("Scope", "swarm");
        node.put("Driver", spec.driver().isEmpty() ? "overlay" : spec.driver());
        node.put("EnableIPv4", true);
        node.put("EnableIPv6", spec.enableIpv6());
        ObjectNode ipam = node.putObject("IPAM");
        ipam.put("Driver", network.isPredefined() ? "" : "default");
        Map<String, String> options = spec.ipam().map(Network.Ipam::options).orElse(Map.of());
        ipam.set("Options", options.isEmpty() ? JSON.nullNode() : Codec.JSON.tree(options));
        ArrayNode config = ipam.putArray("Config");
        network.allocation()
                .ifPresent(allocation -> allocation.subnets().forEach(subnet -> config.add(Codec.JSON.tree(subnet))));
        node.put("Internal", spec.internal());
        node.put("Attachable", spec.attachable());
        node.put("Ingress", spec.ingress());
        node.putObject("ConfigFrom")
                .put("Network", spec.configFrom().map(Network.Model::network).orElse(""));
        node.put("ConfigOnly", false);
        if (network.isPredefined()) {
            node.putNull("Containers");
            node.putNull("Options");
            node.set("Labels", Codec.JSON.tree(spec.labels()));
            return node;
        }
        node.putObject("Containers");
        ObjectNode json = node.putObject("Options");
        network.allocation().ifPresent(allocation -> json.put(VXLAN_OPTION, String.valueOf(allocation.vxlanId())));
        spec.options().forEach(json::put);
        node.set("Labels", Codec.JSON.tree(spec.labels()));
        return node;
    }

    /// Serializes a secret for the Engine API, without the secret's data.
    static ObjectNode secret(Secret secret, View view) {
        ObjectNode node = metadataJson(secret);
        ObjectNode spec = (ObjectNode) Codec.JSON.tree(secret.spec());
        spec.remove("Data");
        node.set("Spec", spec);
        secret.alerts().ifPresent(alerts -> node.set("Alerts", Codec.JSON.tree(alerts)));
        if (BackupSecrets.isNeeded(secret, view)) {
            node.put("IsNeededByBackups", true);
        }
        return node;
    }

    /// Serializes a swarm config for the Engine API, including the data.
    static ObjectNode config(Config config) {
        ObjectNode node = metadataJson(config);
        node.set("Spec", Codec.JSON.tree(config.spec()));
        return node;
    }

    /// Serializes the swarm without join tokens, as `docker info` shows the swarm. `GET /swarm` adds the tokens.
    public static ObjectNode cluster(Cluster cluster) {
        ObjectNode node = metadataJson(cluster);
        ObjectNode spec = (ObjectNode) Codec.JSON.tree(cluster.spec());
        if (spec.path("CAConfig").path("ExternalCAs").isEmpty() && spec.path("CAConfig") instanceof ObjectNode ca) {
            ca.remove("ExternalCAs");
        }
        node.set("Spec", spec);
        node.set("TLSInfo", Codec.JSON.tree(cluster.authority().desiredTlsInfo()));
        cluster.backups().last().ifPresent(last -> node.set("LastBackup", Codec.JSON.tree(last)));
        node.put("RootRotationInProgress", cluster.authority().rotation().isPresent());
        Cluster.Addressing addressing = cluster.addressing();
        node.set(
                "DefaultAddrPool",
                addressing.defaultAddrPool().isEmpty()
                        ? JSON.nullNode()
                        : Codec.JSON.tree(addressing.defaultAddrPool()));
        node.put("SubnetSize", addressing.subnetSize());
        node.put("DataPathPort", addressing.dataPathPort());
        return node;
    }

    /// Serializes the swarm for `GET /swarm`, including the join tokens.
    static ObjectNode clusterWithTokens(Cluster cluster) {
        ObjectNode node = cluster(cluster);
        node.set("JoinTokens", Codec.JSON.tree(cluster.authority().joinTokens()));
        return node;
    }

    /// Collects JSON values into a JSON array.
    static ArrayNode list(Iterable<? extends JsonNode> nodes) {
        ArrayNode array = JSON.arrayNode();
        nodes.forEach(array::add);
        return array;
    }

    static JsonNode singleFieldObject(String name, String value) {
        return Codec.JSON.tree(Map.of(name, value));
    }

    /// Returns whether the latest ended task in the same slot was rejected. A rejected task never ran, and so does
    /// not indicate a crash loop.
    private static boolean followsRejection(View view, Task task) {
        return view.tasksIn(task.serviceId(), task.origin().slot(), task.isGlobal() ? task.slotName() : "").stream()
                .filter(Task::isEnded)
                .max(Comparator.comparing(ended -> ended.meta().createdAt()))
                .filter(last -> last.status().state() == TaskState.REJECTED)
                .isPresent();
    }
}
