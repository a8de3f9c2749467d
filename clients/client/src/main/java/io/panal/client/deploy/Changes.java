package io.panal.client.deploy;

import io.panal.api.model.Label;
import io.panal.api.model.Service.UpdateState;
import io.panal.client.json.JsonObject;
import io.panal.client.view.NetworkView;
import io.panal.client.view.SecretView;
import io.panal.client.view.ServiceSpecView;
import io.panal.client.view.ServiceView;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/// The steps that turn the current stack into the target stack, in execution order.
///
/// @param parts the networks, secrets and configs to create or relabel
/// @param serviceRemovals the services to remove, which frees ports for other services
/// @param services the services to create or update
/// @param unused the networks, secrets and configs to remove
/// @param unchanged the names of the services that do not differ
/// @param kept the objects that are no longer in the file, but stay without `--prune`
record Changes(
        List<DeploymentStep> parts,
        List<DeploymentStep> serviceRemovals,
        List<DeploymentStep> services,
        List<DeploymentStep> unused,
        List<String> unchanged,
        List<String> kept) {
    /// Computes the steps from the current stack to the target stack.
    ///
    /// @param specs the target's services with pinned images
    /// @param prune whether to remove objects that are no longer in the file
    static Changes between(
            CurrentStack present,
            TargetStack target,
            FileVersions versions,
            List<ServiceSpecView> specs,
            boolean prune) {
        var changes = new Changes(
                new ArrayList<>(),
                new ArrayList<>(),
                new ArrayList<>(),
                new ArrayList<>(),
                new ArrayList<>(),
                new ArrayList<>());
        changes.addParts(present, target, versions);
        Map<String, String> networks = present.networks();
        Set<String> desired = new HashSet<>();
        for (ServiceSpecView spec : specs) {
            desired.add(spec.name());
            changes.addService(present, spec, networks);
        }
        present.services().forEach((name, service) -> {
            if (!desired.contains(name)) {
                changes.pruneOrKeep(new DeploymentStep.RemoveService(service), prune, changes.serviceRemovals);
            }
        });
        changes.addUnused(present, target, versions, specs, prune);
        return changes;
    }

    /// Returns whether the deployment has nothing to create, update or remove.
    boolean isEmpty() {
        return parts.isEmpty() && serviceRemovals.isEmpty() && services.isEmpty() && unused.isEmpty();
    }

    /// Returns all steps in execution order.
    List<DeploymentStep> steps() {
        List<DeploymentStep> all = new ArrayList<>(parts);
        all.addAll(serviceRemovals);
        all.addAll(services);
        all.addAll(unused);
        return all;
    }

    /// Schedules the removal of an obsolete object if `prune` is set; otherwise records the object as kept.
    private void pruneOrKeep(DeploymentStep removal, boolean prune, List<DeploymentStep> removals) {
        if (prune) {
            removals.add(removal);
        } else {
            kept.add(removal.subject());
        }
    }

    /// Adds the steps that create missing networks, and that create or relabel secrets and configs.
    private void addParts(CurrentStack present, TargetStack target, FileVersions versions) {
        for (NetworkView network : NetworkView.listOf(target.of(ObjectKind.NETWORK))) {
            if (!present.of(ObjectKind.NETWORK).containsKey(network.name())) {
                parts.add(new DeploymentStep.CreateObject(ObjectKind.NETWORK, network, JsonObject.empty()));
            }
        }
        for (ObjectKind kind : ObjectKind.FILES) {
            for (SecretView.Spec file : SecretView.Spec.listOf(target.of(kind))) {
                switch (versions.of(kind).get(file.name())) {
                    case FileVersions.FileVersion.ToCreate(String _, JsonObject body, JsonObject previous) ->
                        parts.add(new DeploymentStep.CreateObject(kind, body, previous));
                    case FileVersions.FileVersion.Existing(String _, SecretView object) ->
                        relabel(kind, object, file.labels());
                    case null -> throw new IllegalStateException("nothing holds " + file.name());
                }
            }
        }
    }

    /// Adds a step that updates an existing secret's or config's labels, if different from the desired labels.
    private void relabel(ObjectKind kind, SecretView object, Map<String, String> desired) {
        Map<String, String> actual = object.spec().labels();
        Map<String, String> labels = new HashMap<>(desired);
        for (String key : List.of(Label.VERSION_OF.key(), Label.STORED.key())) {
            if (actual.containsKey(key)) {
                labels.put(key, actual.get(key));
            }
        }
        if (!labels.equals(actual)) {
            var tree = JsonObject.empty();
            labels.forEach(tree::put);
            parts.add(new DeploymentStep.Relabel(kind, object, tree));
        }
    }

    /// Adds a step that creates or updates a service, or records the service as unchanged.
    ///
    /// @param networks the network names by ID
    private void addService(CurrentStack present, ServiceSpecView spec, Map<String, String> networks) {
        String name = spec.name();
        ServiceView service = present.services().get(name);
        if (service == null) {
            services.add(new DeploymentStep.Create(spec));
            return;
        }
        ServiceSpecView previous = new ServiceSpecView(CanonicalSpec.of(service.spec(), networks));
        ServiceSpecView desired = new ServiceSpecView(CanonicalSpec.of(spec, networks));
        addNewlyStatedDefaults(service.spec(), spec, desired);
        if (previous.equals(desired)
                || CanonicalSpec.of(ChosenPorts.specWithAssignedPorts(service), networks)
                        .equals(desired)) {
            unchanged.add(name);
        } else {
            services.add(new DeploymentStep.Update(service, spec, previous, desired));
        }
    }

    /// Marks a failure action or order as a change if only the file states it. Docker's defaults turn off a
    /// release's rollback and its choice of the order.
    private static void addNewlyStatedDefaults(ServiceSpecView stored, ServiceSpecView file, ServiceSpecView desired) {
        for (String key : List.of("FailureAction", "Order")) {
            if (file.updateConfig().has(key) && !stored.updateConfig().has(key)) {
                desired.make("UpdateConfig").put(key, file.updateConfig().at(key));
            }
        }
    }

    /// Adds steps that remove superseded secrets and configs, including copies of local files, unless needed for a
    /// service's rollback or by backups. Other unused objects are removed only with `prune`.
    private void addUnused(
            CurrentStack present,
            TargetStack target,
            FileVersions versions,
            List<ServiceSpecView> specs,
            boolean prune) {
        Set<String> used = new HashSet<>();
        specs.forEach(spec -> addReferences(spec, used));
        Set<String> removed = new HashSet<>();
        serviceRemovals.forEach(step -> removed.add(step.subject()));
        Set<String> updated = new HashSet<>();
        services.forEach(step -> updated.add(step.subject()));
        present.services().forEach((name, service) -> {
            if (!removed.contains("service " + name)) {
                addReferences(service.spec(), used);
                // An update that has not worked does not replace the spec to which a failure returns.
                boolean keepsPrevious =
                        !updated.contains("service " + name) || service.hasUpdateState(UpdateState.UPDATING);
                addReferences(keepsPrevious ? service.previousSpec() : ServiceSpecView.none(), used);
            }
        });
        for (ObjectKind kind : ObjectKind.FILES) {
            Set<String> files = names(target.of(kind));
            Set<String> holding = new HashSet<>();
            versions.of(kind).values().forEach(holder -> holding.add(holder.name()));
            // A secret may be stored before the file that uses it is deployed.
            StackSettings.findNewestStored(present.of(kind).values())
                    .values()
                    .forEach(stored -> holding.add(stored.name()));
            present.of(kind).forEach((name, object) -> {
                var removal = new DeploymentStep.RemoveObject(kind, object);
                boolean isUsed = holding.contains(name)
                        || used.contains(kind.idOf(object))
                        || object.isTrue("IsNeededByBackups")
                        || object.strings("Spec.Labels").containsKey(Label.ALERT_FORMAT.key())
                        || (kind == ObjectKind.SECRET && used.contains(name));
                boolean isCopy = object.strings("Spec.Labels").containsKey(Label.COPY_OF.key());
                if (!isUsed && (isCopy || files.contains(FileVersions.baseName(new SecretView(object))))) {
                    unused.add(removal);
                } else if (!isUsed) {
                    pruneOrKeep(removal, prune, unused);
                }
            });
        }
        Set<String> networks = names(target.of(ObjectKind.NETWORK));
        present.of(ObjectKind.NETWORK).forEach((name, network) -> {
            if (!networks.contains(name)) {
                pruneOrKeep(new DeploymentStep.RemoveObject(ObjectKind.NETWORK, network), prune, unused);
            }
        });
    }

    /// Returns the `Name` fields of these request bodies.
    private static Set<String> names(List<JsonObject> bodies) {
        Set<String> names = new HashSet<>();
        bodies.forEach(body -> names.add(body.text("Name")));
        return names;
    }

    /// Collects the IDs of the secrets and configs that a spec mounts, and the names of the secrets that labels
    /// refer to.
    private static void addReferences(ServiceSpecView spec, Set<String> ids) {
        ids.addAll(LabelledSecrets.names(spec));
        for (ObjectKind kind : ObjectKind.FILES) {
            for (JsonObject reference : spec.trees("TaskTemplate.ContainerSpec." + kind.referencesField())) {
                ids.add(reference.text(kind.idField()));
            }
        }
    }
}
