package io.panal.client.deploy;

import io.panal.api.model.Cluster.ClusterSpec;
import io.panal.api.model.Label;
import io.panal.api.model.PortConfig;
import io.panal.api.model.Settings;
import io.panal.api.reason.PreflightText;
import io.panal.api.request.Operation;
import io.panal.client.engine.EngineClient;
import io.panal.client.engine.ParallelRequests;
import io.panal.client.engine.RefusedException;
import io.panal.client.json.JsonObject;
import io.panal.client.view.ContainerSpecView;
import io.panal.client.view.MountView;
import io.panal.client.view.NetworkView;
import io.panal.client.view.PortView;
import io.panal.client.view.SecretView;
import io.panal.client.view.ServiceSpecView;
import io.panal.client.view.ServiceView;
import io.panal.client.view.SwarmView;
import io.panal.client.view.TaskSpecView;
import io.panal.compose.stack.StackPlan;
import io.panal.compose.tree.Problem;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/// Finds the parts of a deployment that the swarm would reject, before anything is changed.
final class PreflightChecks {
    /// The overlay driver option with the allocated VXLAN IDs, which is ignored when networks are compared.
    private static final String VXLAN_IDS_OPTION = "com.docker.network.driver.overlay.vxlanid_list";

    /// Limits the reported conflicts between the ports of two services, which may be large ranges.
    private static final int LISTED_PORTS_MAX = 5;

    private PreflightChecks() {}

    /// Returns one message per reason why a deployment must fail: an invalid secret or config size, a changed
    /// network or service mode, or a move away from bind-mounted data.
    static List<String> check(CurrentStack present, TargetStack target) {
        List<String> refusals = new ArrayList<>();
        for (ObjectKind kind : ObjectKind.FILES) {
            Set<String> stored =
                    StackSettings.findNewestStored(present.of(kind).values()).keySet();
            target.of(kind).stream()
                    .filter(file -> !stored.contains(file.text("Name")))
                    .forEach(file -> checkSize(kind, new SecretView.Spec(file), refusals));
        }
        for (NetworkView network : NetworkView.listOf(target.of(ObjectKind.NETWORK))) {
            present.network(network.name()).ifPresent(existing -> checkNetwork(network, existing, refusals));
        }
        for (ServiceSpecView spec : ServiceSpecView.listOf(target.services())) {
            ServiceView service = present.services().get(spec.name());
            if (service != null) {
                checkMode(spec, service, refusals);
            }
        }
        target.pins().forEach(pin -> checkNodePin(pin, present, target, refusals));
        return refusals;
    }

    /// Rejects a deployment that would move a service away from the node that holds the service's bind-mounted
    /// data.
    ///
    /// Deploying from another node would start the service on that node, without the data written so far.
    ///
    /// @param refusals the list to which error messages are added
    private static void checkNodePin(
            StackPlan.Pin pin, CurrentStack present, TargetStack target, List<String> refusals) {
        List<String> desired = target.services().stream()
                .filter(spec -> spec.text("Name").equals(pin.service()))
                .flatMap(spec -> spec.texts("TaskTemplate.Placement.Constraints").stream())
                .toList();
        TaskSpecView task = present.services()
                .getOrDefault(pin.service(), ServiceView.none())
                .spec()
                .taskTemplate();
        Optional<String> previous = task.placement().constraints().stream()
                .filter(constraint -> constraint.startsWith("node.id==") && !desired.contains(constraint))
                .findFirst();
        for (MountView mount : task.containerSpec().mounts()) {
            if (previous.isPresent()
                    && mount.type().equals("bind")
                    && pin.data().equals(Optional.of(mount.target()))) {
                refusals.add(PreflightText.DATA_ON_OTHER_NODE.format(
                        pin.place(), pin.service(), mount.source(), previous.get()));
            }
        }
    }

    /// Finds the services that need host privileges that the swarm does not allow.
    ///
    /// @return one line per service, followed by the command that allows all; empty if nothing is missing
    static List<String> checkHostRights(ParallelRequests requests, List<DeploymentStep> services) throws IOException {
        Map<String, Set<String>> needed = new TreeMap<>();
        for (DeploymentStep step : services) {
            Settings.ofService(step.spec().labels())
                    .extensions()
                    .taskExtensions()
                    .ifPresent(task -> needed.put(step.subject(), task.requiredPrivileges()));
        }
        if (needed.isEmpty()) {
            return List.of();
        }
        ParallelRequests.EngineCall<SwarmView> swarm = engine -> engine.swarm();
        Set<String> allowed = ClusterSpec.allowedHostAccess(
                requests.<SwarmView>runAll(List.of(swarm)).getFirst().labels());
        Set<String> all = new TreeSet<>(allowed);
        List<String> refusals = new ArrayList<>();
        needed.forEach((service, rights) -> {
            rights.removeAll(allowed);
            all.addAll(rights);
            if (!rights.isEmpty()) {
                refusals.add(service + ": " + PreflightText.HOST_RIGHTS_NOT_ALLOWED.format(String.join(", ", rights)));
            }
        });
        if (!refusals.isEmpty()) {
            refusals.add(PreflightText.TO_ALLOW_HOST_RIGHTS.format(String.join(",", all)));
        }
        return refusals;
    }

    /// Asks the daemon which service changes would be denied to the current non-admin user.
    ///
    /// @return one line per denied service
    static List<String> checkUserRights(ParallelRequests requests, Changes changes) throws IOException {
        ParallelRequests.EngineCall<Boolean> isUser = engine -> {
            try {
                return engine.get(Operation.SYSTEM_WHOAMI).has("Key");
            } catch (RefusedException docker) {
                return false;
            }
        };
        if (changes.services().isEmpty()
                || !requests.<Boolean>runAll(List.of(isUser)).getFirst()) {
            return List.of();
        }
        List<String> made =
                changes.parts().stream().map(DeploymentStep::subject).toList();
        return requests
                .runAll(changes.services().stream()
                        .<ParallelRequests.EngineCall<String>>map(step -> engine -> fetchDenial(engine, step, made))
                        .toList())
                .stream()
                .filter(line -> !line.isEmpty())
                .toList();
    }

    /// Checks in advance whether the user may deploy a service spec, and returns the daemon's HTTP 403 message, or
    /// else an empty string. References to objects that do not exist yet are left out of the check.
    private static String fetchDenial(EngineClient engine, DeploymentStep step, List<String> pendingObjects)
            throws IOException {
        try {
            engine.post(
                    Operation.SERVICE_CHECK, specWithout(pendingObjects, step).map());
            return "";
        } catch (RefusedException refused) {
            return refused.status() == 403 ? step.subject() + ": " + refused.getMessage() : "";
        }
    }

    /// Returns a step's service spec without the references to objects that do not exist yet.
    static ServiceSpecView specWithout(List<String> pendingObjects, DeploymentStep step) {
        ServiceSpecView spec = step.spec().copy();
        TaskSpecView task = spec.taskTemplate();
        task.put(
                "Networks",
                task.networks().stream()
                        .filter(network -> !pendingObjects.contains("network " + network.target()))
                        .map(JsonObject::map)
                        .toList());
        for (ObjectKind kind : ObjectKind.FILES) {
            ContainerSpecView container = task.containerSpec();
            container.put(
                    kind.referencesField(),
                    container.trees(kind.referencesField()).stream()
                            .filter(reference -> !reference.text(kind.idField()).isEmpty())
                            .map(JsonObject::map)
                            .toList());
        }
        return spec;
    }

    /// Finds the requested ports that services outside the stack already publish. Within the stack, ports may move
    /// between services.
    ///
    /// @return one line per conflict
    static List<String> checkPorts(ParallelRequests requests, CurrentStack present, List<DeploymentStep> services)
            throws IOException {
        if (services.stream().noneMatch(step -> step.spec().hasPorts())) {
            return List.of();
        }
        ParallelRequests.EngineCall<List<ServiceView>> all =
                engine -> ServiceView.listOf(engine.list(Operation.SERVICE_LIST));
        Map<String, Map<Integer, List<PortConfig>>> requested = new LinkedHashMap<>();
        services.stream()
                .filter(step -> step.spec().hasPorts())
                .forEach(step -> requested.put(
                        step.subject(), PortConfig.groupByNumber(parsePorts(step.spec(), "EndpointSpec.Ports"))));
        List<String> refusals = new ArrayList<>();
        for (ServiceView other :
                requests.<List<ServiceView>>runAll(List.of(all)).getFirst()) {
            String name = other.name();
            List<PortConfig> taken =
                    present.services().containsKey(name) ? List.of() : parsePorts(other, "Endpoint.Ports");
            requested.forEach((subject, ports) -> taken.stream()
                    .filter(port -> ports.getOrDefault(port.publishedPort(), List.of()).stream()
                            .anyMatch(port::conflictsAcrossServices))
                    .limit(LISTED_PORTS_MAX)
                    .forEach(port -> refusals.add(
                            subject + ": " + PreflightText.PORT_OF_OTHER_SERVICE.format(port.publishedPort(), name))));
        }
        return refusals;
    }

    private static List<PortConfig> parsePorts(JsonObject object, String path) {
        return PortView.listOf(object.trees(path)).stream()
                .map(port -> new PortConfig(
                        port.name(),
                        PortConfig.Protocol.of(port.protocol()),
                        (int) port.targetPort(),
                        (int) port.publishedPort(),
                        PortConfig.PublishMode.of(port.publishMode())))
                .toList();
    }

    /// Returns warnings about harmless differences that a deployment cannot apply, such as changed network labels.
    static List<String> findWarnings(CurrentStack present, TargetStack target) {
        List<String> remarks = new ArrayList<>();
        for (NetworkView network : NetworkView.listOf(target.of(ObjectKind.NETWORK))) {
            Optional<NetworkView> existing = present.network(network.name());
            if (existing.isPresent() && !existing.get().labels().equals(network.labels())) {
                remarks.add(PreflightText.NETWORK_KEEPS_LABELS.format(
                        network.name(), existing.get().labels()));
            }
        }
        for (ServiceSpecView spec : ServiceSpecView.listOf(target.services())) {
            ServiceView existing = present.services().getOrDefault(spec.name(), ServiceView.none());
            boolean asksForZero = spec.mode().hasReplicas() && spec.mode().replicas() == 0;
            if (asksForZero
                    && spec.labels().containsKey(Label.SCALE_MAX.key())
                    && existing.hasSpec()
                    && !existing.isStopped()) {
                remarks.add(PreflightText.ZERO_REPLICAS_DO_NOT_STOP.format(spec.name()));
            }
        }
        return remarks;
    }

    /// Returns a problem, with the position in the file, for each external object that the swarm lacks.
    static List<Problem> findMissingExternals(CurrentStack present, TargetStack target) {
        return target.outside().stream()
                .filter(other -> !present.outside(other.kind()).containsKey(other.name()))
                .map(other -> new Problem(other.place(), "", describeMissing(other)))
                .toList();
    }

    /// Returns the error for a missing external network, secret or config, with the command that creates the
    /// object.
    private static String describeMissing(TargetStack.External other) {
        String create = switch (other.kind()) {
            case NETWORK -> "network create --driver overlay " + other.name();
            case SECRET -> "secret create " + other.name() + " FILE";
            case CONFIG -> "config create " + other.name() + " FILE";
        };
        return PreflightText.EXTERNAL_MISSING.format(other.kind().word() + " " + other.name(), create);
    }

    /// Adds an error to `refusals` if a secret or config is too large or empty.
    private static void checkSize(ObjectKind kind, SecretView.Spec file, List<String> refusals) {
        int bytes = Base64.getDecoder().decode(file.data()).length;
        boolean hasDriver = file.hasDriverName();
        if (bytes >= kind.limitBytes()) {
            refusals.add(PreflightText.FILE_OBJECT_OVER_LIMIT.format(
                    kind.word() + " " + file.name(), bytes, kind.limitBytes()));
        } else if (bytes == 0 && !hasDriver) {
            refusals.add(PreflightText.FILE_OBJECT_EMPTY.format(kind.word() + " " + file.name()));
        }
    }

    /// Rejects each setting that differs from the existing network, because networks are immutable.
    private static void checkNetwork(NetworkView desired, NetworkView existing, List<String> refusals) {
        Map<String, String> differences = new HashMap<>();
        for (String member : List.of("Internal", "Attachable", "EnableIPv6")) {
            compare(
                    member,
                    Boolean.toString(desired.isTrue(member)),
                    Boolean.toString(existing.isTrue(member)),
                    differences);
        }
        compare("Driver", driver(desired), driver(existing), differences);
        compare("Options", options(desired).toString(), options(existing).toString(), differences);
        desired.subnets().forEach(subnet -> compareSubnet(subnet, existing, differences));
        differences.forEach((member, words) ->
                refusals.add(PreflightText.NETWORK_CANNOT_CHANGE.format(desired.name(), member, words)));
    }

    /// Records the first IPAM field that differs from the existing network. Fields that the file omits are chosen
    /// by the swarm, and are ignored.
    private static void compareSubnet(NetworkView.Range desired, NetworkView network, Map<String, String> differences) {
        for (String member : List.of("Subnet", "IPRange", "Gateway")) {
            List<String> actual = network.subnets().stream()
                    .map(subnet -> subnet.text(member))
                    .toList();
            if (!desired.text(member).isEmpty() && !actual.contains(desired.text(member))) {
                compare(member, desired.text(member), actual.toString(), differences);
                return;
            }
        }
    }

    /// Returns a network's driver options without the VXLAN IDs, which each swarm allocates independently.
    static Map<String, String> options(NetworkView network) {
        Map<String, String> options = new TreeMap<>(network.options());
        options.remove(VXLAN_IDS_OPTION);
        return options;
    }

    /// Returns a network's driver; `overlay` if unset.
    static String driver(NetworkView network) {
        return network.driver().isEmpty() ? "overlay" : network.driver();
    }

    /// Records a message under the network field `member` if the desired and actual values differ.
    private static void compare(String member, String desired, String actual, Map<String, String> differences) {
        if (!desired.equals(actual)) {
            differences.put(member, PreflightText.FILE_SAYS_OTHERWISE.format(actual, desired));
        }
    }

    /// Adds an error to `refusals` if the spec would change a service's mode, such as from replicated to global.
    private static void checkMode(ServiceSpecView spec, ServiceView service, List<String> refusals) {
        String desired = modeOf(spec);
        String currentMode = modeOf(service.spec());
        if (!desired.equals(currentMode)) {
            refusals.add(PreflightText.MODE_CANNOT_CHANGE.format(spec.name(), currentMode, desired));
        }
    }

    /// Returns a service spec's mode: `Replicated`, `Global`, `ReplicatedJob` or `GlobalJob`.
    private static String modeOf(ServiceSpecView spec) {
        ServiceSpecView.Mode mode = spec.mode();
        for (String name : List.of("Global", "GlobalJob", "ReplicatedJob")) {
            if (mode.has(name)) {
                return name;
            }
        }
        return "Replicated";
    }
}
