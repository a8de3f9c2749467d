package io.panal.client.deploy;

import io.panal.client.engine.ParallelRequests;
import io.panal.client.json.JsonObject;
import io.panal.client.view.ServiceSpecView;
import io.panal.client.view.ServiceView;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;

/// The current stack and the changes that a deployment would make.
///
/// @param refusals the reasons why the swarm would reject the changes
/// @param warnings the messages for the user
/// @param volumes the sentences that state where the volumes of changed services are
record StackChanges(
        CurrentStack present, Changes changes, List<String> refusals, List<String> warnings, Set<String> volumes) {
    /// The empty change set, used when the preflight checks fail.
    private static final Changes NONE = new Changes(List.of(), List.of(), List.of(), List.of(), List.of(), List.of());

    /// Reads the current stack, computes the changes and runs all preflight checks, without modifying the swarm.
    ///
    /// @param prune whether to remove objects that are no longer in the file
    static StackChanges of(ParallelRequests requests, TargetStack target, ImagePinning pinning, boolean prune)
            throws IOException {
        CurrentStack present = CurrentStack.read(requests, target);
        List<String> refusals = PreflightChecks.check(present, target);
        if (!refusals.isEmpty()
                || !PreflightChecks.findMissingExternals(present, target).isEmpty()) {
            return new StackChanges(present, NONE, refusals, List.of(), Set.of());
        }
        FileVersions versions = FileVersions.read(requests, target, present);
        ImagePinning.Pinned pinned = pinning.pin(requests, target.services(), present.services());
        pinned.specs().forEach(spec -> resolveReferences(spec, present, versions));
        pinned.specs().forEach(present.variables()::applyTo);
        List<String> warnings = new ArrayList<>(PreflightChecks.findWarnings(present, target));
        warnings.addAll(pinned.warnings());
        Changes changes = Changes.between(present, target, versions, pinned.specs(), prune);
        List<String> oversized = LargeServices.check(present, changes.services());
        if (!oversized.isEmpty()) {
            return new StackChanges(present, NONE, oversized, warnings, Set.of());
        }
        VolumeNotes volumes = VolumeNotes.of(requests, target, changes);
        warnings.addAll(volumes.warnings());
        HostBindingChecks ties = HostBindingChecks.of(requests, changes);
        warnings.addAll(ties.warnings());
        List<String> ofServices = new ArrayList<>(PreflightChecks.checkPorts(requests, present, changes.services()));
        ofServices.addAll(PreflightChecks.checkHostRights(requests, changes.services()));
        ofServices.addAll(volumes.refusals());
        ofServices.addAll(ties.refusals());
        ofServices.addAll(PreflightChecks.checkUserRights(requests, changes));
        return new StackChanges(present, changes, ofServices, warnings, volumes.facts());
    }

    /// Fills a spec's secret and config references with the current names and IDs, and preserves the counters of
    /// `service update --force` and `--renew-anon-volumes`. A service that has failed for good is forced to run
    /// again.
    static void resolveReferences(ServiceSpecView spec, CurrentStack present, FileVersions versions) {
        ServiceView currentService = present.services().getOrDefault(spec.name(), ServiceView.none());
        long retries = currentService.hasFailed() ? 1 : 0;
        spec.make("TaskTemplate")
                .put("ForceUpdate", currentService.spec().taskTemplate().forceUpdate() + retries);
        VolumeRenewals.preserve(spec, currentService.spec());
        LabelledSecrets.resolveVersions(spec, versions.of(ObjectKind.SECRET));
        for (ObjectKind kind : ObjectKind.FILES) {
            Map<String, JsonObject> outside = present.outside(kind);
            for (JsonObject reference : spec.trees("TaskTemplate.ContainerSpec." + kind.referencesField())) {
                String name = reference.text(kind.nameField());
                switch (versions.of(kind).get(name)) {
                    case FileVersions.FileVersion.Existing(String held, JsonObject object) ->
                        reference.put(kind.nameField(), held).put(kind.idField(), kind.idOf(object));
                    case FileVersions.FileVersion.ToCreate(String held, JsonObject _, JsonObject _) ->
                        reference.put(kind.nameField(), held);
                    case null ->
                        reference.put(kind.idField(), kind.idOf(outside.getOrDefault(name, JsonObject.empty())));
                }
            }
        }
    }
}
