package io.panal.core.manager.control;

import static io.panal.api.setting.LabelPlace.CONFIG;
import static io.panal.api.setting.LabelPlace.OTHER;
import static io.panal.api.setting.LabelPlace.SECRET;

import io.panal.api.model.Deployment;
import io.panal.api.model.LabelErrors;
import io.panal.api.model.Service;
import io.panal.api.model.Stored;
import io.panal.api.model.VolumeUse;
import io.panal.api.reason.ReasonKind;
import io.panal.api.reason.ServiceCheckText;
import io.panal.api.setting.LabelError;
import io.panal.core.access.Stacks;
import io.panal.core.store.View;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Rejects a command that would store an invalid `io.panal.*` label.
///
/// An invalid label that is already stored is reported as a problem, and must not block scaling or draining. Such
/// a label fails only the deployment of a compose file, which restates all labels.
final class LabelChecks {
    private LabelChecks() {}

    /// A contradiction between the labels of two mounts of the same volume.
    ///
    /// @param isRefused whether the conflict fails the request; false if the conflict is already stored, or if the
    ///     other service may be about to get the same change
    record Conflict(String message, boolean isRefused) {}

    /// Returns an error response for the first invalid label that the command would introduce.
    static Optional<Response> validate(Command command, View view) {
        return addedErrors(command, view).stream().findFirst().map(error -> Responses.invalid(error.message()));
    }

    /// Returns the errors in the `io.panal.*` labels that a command would introduce.
    private static List<LabelError> addedErrors(Command command, View view) {
        return switch (command) {
            case Command.OfUser request -> addedErrors(request.command(), view);
            case Command.CreateService create -> LabelErrors.of(create.spec());
            case Command.CreateNetwork create -> LabelErrors.of(create.spec().labels(), OTHER);
            case Command.CreateSecret create -> LabelErrors.of(create.spec().labels(), SECRET);
            case Command.CreateConfig create -> LabelErrors.of(create.spec().labels(), CONFIG);
            case Command.UpdateService update
            when !update.rollback() ->
                excludeStoredErrors(
                        LabelErrors.of(update.spec()),
                        isComposeDeployment(update.deployment())
                                ? Optional.empty()
                                : view.services().find(update.id()));
            case Command.UpdateSecret update ->
                excludeStoredErrors(
                        LabelErrors.of(update.labels(), SECRET), view.secrets().find(update.id()));
            case Command.UpdateConfig update ->
                excludeStoredErrors(
                        LabelErrors.of(update.labels(), CONFIG), view.configs().find(update.id()));
            case Command.UpdateNode update ->
                excludeStoredErrors(
                        LabelErrors.of(update.spec().labels(), OTHER),
                        view.nodes().find(update.id()));
            case Command.UpdateCluster update ->
                excludeStoredErrors(
                        view.cluster()
                                .map(swarm -> LabelErrors.of(swarm.withSpec(update.spec())))
                                .orElse(List.of()),
                        view.cluster());
            case Command _ -> List.of();
        };
    }

    /// Drops the label errors that the stored object already has, so that old errors do not block an update.
    private static List<LabelError> excludeStoredErrors(List<LabelError> errors, Optional<? extends Stored<?>> stored) {
        if (errors.isEmpty() || stored.isEmpty()) {
            return errors;
        }
        Set<LabelError> known = new LinkedHashSet<>(LabelErrors.of(stored.get()));
        return errors.stream().filter(error -> !known.contains(error)).toList();
    }

    /// Returns whether a request is part of a `stack deploy` run.
    private static boolean isComposeDeployment(Optional<Deployment> deployment) {
        return deployment.filter(run -> !run.id().isEmpty()).isPresent();
    }

    /// Finds mounts that give the same volume contradictory labels, within this service or between this service
    /// and other services.
    ///
    /// @param view the cluster state before the request
    static List<Conflict> findConflicts(Service next, View view) {
        List<Conflict> conflicts = new ArrayList<>();
        if (next.spec().mounts().stream().noneMatch(mount -> LabelErrors.hasSettings(mount.volumeLabels()))) {
            return conflicts;
        }
        Map<String, List<VolumeUse>> byVolume = VolumeUse.all(next)
                .distinct()
                .collect(Collectors.groupingBy(VolumeUse::name, TreeMap::new, Collectors.toList()));
        byVolume.forEach((volume, uses) -> {
            boolean isNew = isComposeDeployment(next.deployment())
                    || !storedUses(volume, next, view).containsAll(uses);
            LabelErrors.findConflict(uses).ifPresent(error -> conflicts.add(new Conflict(error.message(), isNew)));
            for (Service other : view.servicesMounting(volume)) {
                if (!other.id().equals(next.id())) {
                    findConflict(next, uses, other, view).ifPresent(conflicts::add);
                }
            }
        });
        return conflicts;
    }

    /// Returns the contradiction between two services' labels for the same volume, if any.
    private static Optional<Conflict> findConflict(Service next, List<VolumeUse> uses, Service other, View view) {
        String volume = uses.getFirst().name();
        List<VolumeUse> others = storedUses(volume, other, view);
        return LabelErrors.findConflict(
                        Stream.concat(others.stream(), uses.stream()).toList())
                .map(error -> {
                    Map<String, String> previous = mergeVolumeLabels(storedUses(volume, next, view));
                    boolean isSameStack = Stacks.of(other, view).equals(Stacks.of(next, view));
                    boolean isSameFile = isSameStack && isComposeDeployment(next.deployment());
                    boolean mayPass = isSameFile
                            ? mayBeUpdatedLater(other, next)
                            : previous.equals(mergeVolumeLabels(uses)) || previous.equals(mergeVolumeLabels(others));
                    ReasonKind advice =
                            mayPass ? ServiceCheckText.LABELS_DIFFER_UNTIL : ServiceCheckText.LABELS_DIFFER_BECAUSE;
                    return new Conflict(
                            advice.format(error.message(), other.spec().name()), !mayPass);
                });
    }

    /// Returns whether the stack deployment that is updating the service `next` may still update the service
    /// `other`.
    ///
    /// If so, the two services may temporarily disagree on a label of a shared volume, because clients send a
    /// compose file's services one by one.
    private static boolean mayBeUpdatedLater(Service other, Service next) {
        Deployment run = next.deployment().orElseThrow();
        return other.deployment().filter(run::isSameAs).isEmpty()
                && (!run.isListed() || run.sharers().anyMatch(other.spec().name()::equals));
    }

    /// Returns a service's mounts of a volume in the current cluster state.
    private static List<VolumeUse> storedUses(String volume, Service service, View view) {
        return view.mounts().usersOf(volume).stream()
                .filter(user -> user.service().equals(service.id()))
                .flatMap(user -> user.uses().stream())
                .toList();
    }

    /// Merges the labels that apply to a whole volume from several mounts; later mounts take precedence.
    private static Map<String, String> mergeVolumeLabels(List<VolumeUse> uses) {
        Map<String, String> labels = new TreeMap<>();
        uses.forEach(use -> labels.putAll(LabelErrors.volumeWideLabels(use)));
        return labels;
    }
}
