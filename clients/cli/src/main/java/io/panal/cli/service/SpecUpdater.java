package io.panal.cli.service;

import io.panal.cli.command.Arguments;
import io.panal.cli.command.Session;
import io.panal.client.deploy.VolumeRenewals;
import io.panal.client.json.JsonObject;
import io.panal.client.session.CommandFailure;
import io.panal.client.view.ContainerSpecView;
import io.panal.client.view.MountView;
import io.panal.client.view.PortView;
import io.panal.client.view.ServiceSpecView;
import io.panal.client.view.TaskSpecView;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;

/// Applies the options of `service update`, including each `--*-add` and `--*-rm`, to a service spec.
final class SpecUpdater {
    /// The options of `service update`.
    private final Arguments arguments;
    private final Session session;
    /// The service's current spec, which is modified in place.
    private final SpecEditor spec;

    SpecUpdater(Arguments arguments, Session session, SpecEditor spec) {
        this.arguments = arguments;
        this.session = session;
        this.spec = spec;
    }

    /// Applies the options of `service update` to the spec in memory, without sending the update.
    void apply() throws CommandFailure, IOException {
        updateLabelsOrSysctls("label", spec.tree(), true);
        updateLabelsOrSysctls("container-label", spec.container(), false);
        updateLabelsOrSysctls("sysctl", spec.container(), false);
        updateEnvironment();
        if (arguments.has("args")) {
            SpecEditor.put(spec.container(), "Args", SpecEditor.splitShellWords(arguments.text("args")));
        }
        spec.applyOptions(arguments);
        updateReplicaCounts();
        updateMounts();
        updatePlacement();
        updateDnsGroupsAndHosts();
        updateCapabilities();
        updateUlimits();
        updateSecretsOrConfigs(ObjectIds.Kind.SECRET, "secret", "Secrets");
        updateSecretsOrConfigs(ObjectIds.Kind.CONFIG, "config", "Configs");
        updateNetworks();
        updatePorts();
        if (arguments.isOn("renew-anon-volumes")) {
            VolumeRenewals.request(spec.tree(), session.now());
        }
        if (arguments.isOn("force")) {
            spec.task().put("ForceUpdate", spec.task().forceUpdate() + 1);
        }
    }

    /// Returns whether the command line has `--FLAG-add` or `--FLAG-rm`.
    private boolean hasAddOrRemove(String flag) {
        return arguments.has(flag + "-add") || arguments.has(flag + "-rm");
    }

    /// Applies `--FLAG-rm` and `--FLAG-add` to the labels or sysctls of a JSON object.
    ///
    /// @param keepEmpty whether an empty map is kept instead of removed
    private void updateLabelsOrSysctls(String flag, JsonObject holder, boolean keepEmpty) {
        if (!hasAddOrRemove(flag)) {
            return;
        }
        String name = flag.equals("sysctl") ? "Sysctls" : "Labels";
        Map<String, String> labels = new LinkedHashMap<>(holder.strings(name));
        arguments.all(flag + "-rm").forEach(labels::remove);
        labels.putAll(KeyValues.map(arguments.all(flag + "-add")));
        if (keepEmpty) {
            holder.put(name, labels);
        } else {
            SpecEditor.put(holder, name, labels);
        }
    }

    private void updateEnvironment() throws CommandFailure {
        if (!hasAddOrRemove("env")) {
            return;
        }
        Map<String, String> byKey = new LinkedHashMap<>();
        for (String pair : spec.container().env()) {
            byKey.put(KeyValues.key(pair), pair);
        }
        arguments.all("env-rm").forEach(byKey::remove);
        for (String pair : ListOptions.variables(arguments, "env-add")) {
            byKey.put(KeyValues.key(pair), KeyValues.inheritValue(pair, session::variable));
        }
        SpecEditor.put(spec.container(), "Env", List.copyOf(byKey.values()));
    }

    private void updateReplicaCounts() throws CommandFailure {
        ServiceSpecView.Mode mode = spec.tree().mode();
        if (arguments.has("replicas")) {
            if (mode.isReplicated()) {
                mode.replicated().put("Replicas", Long.parseLong(arguments.text("replicas")));
            } else if (mode.isReplicatedJob()) {
                mode.replicatedJob().put("TotalCompletions", Long.parseLong(arguments.text("replicas")));
            } else {
                throw CommandFailure.because("replicas can only be used with replicated or replicated-job mode");
            }
        }
        if (arguments.has("max-concurrent")) {
            if (!mode.isReplicatedJob()) {
                throw CommandFailure.because("max-concurrent can only be used with replicated-job mode");
            }
            mode.replicatedJob().put("MaxConcurrent", Long.parseLong(arguments.text("max-concurrent")));
        }
    }

    private void updateMounts() throws CommandFailure {
        if (!hasAddOrRemove("mount")) {
            return;
        }
        Map<String, MountView> byTarget = new LinkedHashMap<>();
        for (MountView mount : MountView.listOf(new MountOption(arguments, "mount-add").parseAll())) {
            if (byTarget.put(mount.target(), mount) != null) {
                throw CommandFailure.because("duplicate mount target");
            }
        }
        for (MountView mount : spec.container().mounts()) {
            byTarget.putIfAbsent(mount.target(), mount);
        }
        arguments.all("mount-rm").forEach(byTarget::remove);
        List<MountView> mounts = new ArrayList<>(byTarget.values());
        mounts.sort(Comparator.comparing((MountView mount) -> mount.source()).thenComparing(mount -> mount.target()));
        SpecEditor.putAll(spec.container(), "Mounts", mounts);
    }

    private void updatePlacement() throws CommandFailure {
        TaskSpecView.Placement placement = spec.placement();
        if (hasAddOrRemove("constraint")) {
            List<String> constraints = new ArrayList<>(placement.constraints());
            constraints.addAll(arguments.all("constraint-add"));
            constraints.removeAll(arguments.all("constraint-rm"));
            constraints.sort(Comparator.naturalOrder());
            SpecEditor.put(placement, "Constraints", constraints);
        }
        if (hasAddOrRemove("placement-pref")) {
            Set<JsonObject> removed = new HashSet<>(ListOptions.preferences(arguments, "placement-pref-rm"));
            List<JsonObject> preferences = new ArrayList<>(placement.preferences());
            preferences.removeIf(removed::contains);
            preferences.addAll(ListOptions.preferences(arguments, "placement-pref-add"));
            SpecEditor.putAll(placement, "Preferences", preferences);
        }
        if (hasAddOrRemove("generic-resource")) {
            JsonObject reservations = spec.task().make("Resources.Reservations");
            List<TaskSpecView.GenericResource> resources =
                    new ArrayList<>(spec.task().genericResources());
            List<String> removed = arguments.all("generic-resource-rm");
            resources.removeIf(
                    resource -> removed.contains(resource.countedKind()) || removed.contains(resource.namedKind()));
            resources.addAll(TaskSpecView.GenericResource.listOf(
                    ListOptions.genericResources(arguments.all("generic-resource-add"))));
            SpecEditor.putAll(reservations, "GenericResources", resources);
        }
    }

    private void updateDnsGroupsAndHosts() throws CommandFailure {
        // A stack's service has no DNSConfig, and adding an empty object would replace the service's tasks.
        if (hasAddOrRemove("dns") || hasAddOrRemove("dns-search") || hasAddOrRemove("dns-option")) {
            JsonObject names = spec.container().make("DNSConfig");
            updateStringSet("dns", names, "Nameservers");
            updateStringSet("dns-search", names, "Search");
            updateStringSet("dns-option", names, "Options");
        }
        updateStringSet("group", spec.container(), "Groups");
        if (hasAddOrRemove("host")) {
            Set<String> hosts = new TreeSet<>(spec.container().hosts());
            List<String> removed = arguments.all("host-rm");
            hosts.removeIf(line -> isRemoved(line, removed));
            hosts.addAll(ListOptions.hosts(arguments, "host-add"));
            SpecEditor.put(spec.container(), "Hosts", List.copyOf(hosts));
        }
    }

    /// Returns whether a `--host-rm` value, either `host:ip` or `host`, matches a hosts entry `ip host`.
    private static boolean isRemoved(String line, List<String> removed) {
        int blank = line.indexOf(' ');
        String ip = line.substring(0, Math.max(0, blank));
        String host = line.substring(blank + 1);
        return removed.contains(host + ":" + ip) || removed.contains(host);
    }

    /// Applies `--FLAG-rm` and `--FLAG-add` to the list `name` of a JSON object, leaving the list sorted and
    /// distinct.
    private void updateStringSet(String flag, JsonObject holder, String name) {
        if (hasAddOrRemove(flag)) {
            Set<String> all = new TreeSet<>(holder.texts(name));
            arguments.all(flag + "-rm").forEach(all::remove);
            all.addAll(arguments.all(flag + "-add"));
            SpecEditor.put(holder, name, List.copyOf(all));
        }
    }

    private void updateCapabilities() {
        if (!arguments.has("cap-add") && !arguments.has("cap-drop")) {
            return;
        }
        ContainerSpecView container = spec.container();
        Set<String> added = ListOptions.capabilities(arguments.all("cap-add"));
        Set<String> dropped = ListOptions.capabilities(arguments.all("cap-drop"));
        dropped.removeAll(added);
        TreeSet<String> had = new TreeSet<>(container.capabilityAdd());
        TreeSet<String> lacked = new TreeSet<>(container.capabilityDrop());
        if (added.remove("RESET")) {
            had.clear();
        }
        if (dropped.remove("RESET")) {
            lacked.clear();
        }
        // Adding a capability that was dropped first removes it from the dropped ones, and vice versa.
        TreeSet<String> back = new TreeSet<>(lacked);
        back.retainAll(added);
        TreeSet<String> gone = new TreeSet<>(had);
        gone.retainAll(dropped);
        lacked.removeAll(added);
        had.removeAll(dropped);
        added.removeAll(back);
        dropped.removeAll(gone);
        had.addAll(added);
        lacked.addAll(dropped);
        SpecEditor.put(container, "CapabilityAdd", List.copyOf(had));
        SpecEditor.put(container, "CapabilityDrop", List.copyOf(lacked));
    }

    private void updateUlimits() throws CommandFailure {
        if (!hasAddOrRemove("ulimit")) {
            return;
        }
        Map<String, JsonObject> byName = new TreeMap<>();
        for (ContainerSpecView.Ulimit limit : spec.container().ulimits()) {
            byName.put(limit.name(), limit);
        }
        arguments.all("ulimit-rm").forEach(byName::remove);
        for (JsonObject limit : ListOptions.ulimits(arguments, "ulimit-add")) {
            byName.put(limit.text("Name"), limit);
        }
        SpecEditor.putAll(spec.container(), "Ulimits", List.copyOf(byName.values()));
    }

    /// Applies `--FLAG-rm` and `--FLAG-add` to the container's references.
    ///
    /// @param name the JSON field: `Secrets` or `Configs`
    private void updateSecretsOrConfigs(ObjectIds.Kind kind, String flag, String name)
            throws CommandFailure, IOException {
        if (!hasAddOrRemove(flag)) {
            return;
        }
        List<JsonObject> files = new ArrayList<>(spec.container().trees(name));
        List<String> removed = arguments.all(flag + "-rm");
        files.removeIf(file -> removed.contains(file.text(kind.nameField())));
        files.addAll(ObjectIds.resolveReferences(kind, arguments, flag + "-add", session.engine()));
        SpecEditor.putAll(spec.container(), name, files);
    }

    private void updateNetworks() throws CommandFailure, IOException {
        if (!hasAddOrRemove("network")) {
            return;
        }
        Set<String> removed = new HashSet<>();
        for (String network : arguments.all("network-rm")) {
            removed.add(ObjectIds.networkId(session.engine(), network));
        }
        List<TaskSpecView.Attachment> networks = new ArrayList<>(spec.task().networks());
        networks.removeIf(network -> removed.contains(network.target()));
        for (TaskSpecView.Attachment added : ObjectIds.networks(arguments, "network-add", session.engine())) {
            networks.removeIf(network -> network.target().equals(added.target()));
            networks.add(added);
        }
        networks.sort(Comparator.comparing(network -> network.target()));
        SpecEditor.putAll(spec.task(), "Networks", networks);
    }

    private void updatePorts() throws CommandFailure {
        if (!hasAddOrRemove("publish")) {
            return;
        }
        JsonObject endpoint = spec.tree().make("EndpointSpec");
        Map<Long, List<JsonObject>> removed = new PortOption(arguments, "publish-rm")
                .parseAll().stream().collect(Collectors.groupingBy(port -> port.number("TargetPort")));
        Map<String, JsonObject> byIdentity = new LinkedHashMap<>();
        for (PortView port : PortView.listOf(endpoint.trees("Ports"))) {
            boolean isRemoved = false;
            for (PortView other : PortView.listOf(removed.getOrDefault(port.targetPort(), List.of()))) {
                isRemoved |= PortOption.matchesRemoval(port, other);
            }
            if (!isRemoved) {
                byIdentity.put(PortOption.identity(port), port);
            }
        }
        for (PortView port : PortView.listOf(new PortOption(arguments, "publish-add").parseAll())) {
            byIdentity.putIfAbsent(PortOption.identity(port), port);
        }
        SpecEditor.putAll(endpoint, "Ports", List.copyOf(new TreeMap<>(byIdentity).values()));
    }
}
