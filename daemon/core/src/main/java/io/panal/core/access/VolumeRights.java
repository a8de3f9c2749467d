package io.panal.core.access;

import io.panal.api.model.ContainerSpec;
import io.panal.api.model.Id;
import io.panal.api.model.Revision;
import io.panal.api.model.Service;
import io.panal.api.model.ServiceSpec;
import io.panal.api.model.Settings;
import io.panal.api.model.Task;
import io.panal.api.model.TaskSpec;
import io.panal.api.model.Volume;
import io.panal.api.model.VolumeUse;
import io.panal.api.reason.RightsText;
import io.panal.core.store.View;
import io.panal.core.volume.AffectedVolumes;
import io.panal.core.volume.DerivedNames;
import io.panal.core.volume.UnclaimedVolumes;
import io.panal.core.volume.VolumeClaims;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;

/// Authorizes a deployer's action on a volume, for all affected volumes, services and tasks. Each check returns
/// the reason for a denial, or empty.
public record VolumeRights(Deployer deployer) {
    /// Returns a denial if an action on a volume affects objects that the deployer may not change. The message
    /// names no hidden object.
    public Optional<String> refusal(Volume volume, AffectedVolumes reach) {
        View view = deployer.view();
        // A task may still mount a volume that its service's new spec lacks.
        Map<Id<Revision>, Task> outdated = new TreeMap<>();
        for (Task task : VolumeClaims.tasksMounting(reach.volumes(view), view)) {
            Id<Revision> revision = task.origin().revision();
            if (!view.services().require(task.serviceId()).revision().equals(revision)) {
                outdated.put(revision, task);
            }
        }
        boolean mayStopOutdatedTasks = outdated.values().stream()
                .allMatch(task -> deployer.refusalToUse(task).isEmpty());
        return findForeign(reach, reach.services(view))
                .or(() -> mayStopOutdatedTasks
                        ? Optional.empty()
                        : Optional.of(RightsText.TASK_OF_ADMINISTRATOR.format()))
                .map(foreign ->
                        deployer.adminOnlyMessage(RightsText.VOLUME_REACHES_FURTHER.format(volume.name(), foreign)))
                .or(() -> refusalOfDerivedNames(List.of(volume.name()), Stacks.of(volume, view)));
    }

    /// Returns a denial unless the deployer may replace the volume `name` by a snapshot of the volume `source`.
    /// A new volume joins the stack of `source`. The message does not tell a hidden source from a missing one.
    public Optional<String> refusalToRestore(String source, String name, UnclaimedVolumes unclaimed) {
        View view = deployer.view();
        Optional<Volume> saved = view.volumeNamed(source).filter(deployer::owns);
        if (saved.isEmpty()) {
            return Optional.of(deployer.adminOnlyMessage(RightsText.FOREIGN_SNAPSHOTS.format()));
        }
        Optional<Volume> replaced = view.volumeNamed(name).filter(deployer::owns);
        return deployer.refusalToUse(saved.get())
                .or(() -> replaced.isPresent()
                        ? refusal(replaced.get(), AffectedVolumes.ofMounts(List.of(name), view))
                        : deployer.refusalToCopy(source, name, Stacks.of(saved.get(), view), unclaimed));
    }

    /// Returns a denial if a backup verification would start a service that the deployer may not use.
    public Optional<String> refusalToStart(List<Service> services) {
        return services.stream()
                .filter(service -> !TrialRights.isOpenToDeployers(service)
                        && deployer.refusalToUse(service).isPresent())
                .findFirst()
                .map(service ->
                        deployer.adminOnlyMessage(RightsText.CHECK_STARTS_FOREIGN_SERVICE.format(describe(service))));
    }

    /// Returns a denial if a service spec's change would affect other users' volumes or services. The effect can
    /// be indirect: the spec's labels and placement also apply to all volumes that must move together with the
    /// mounted volumes.
    Optional<String> refusal(Id<Service> id, ServiceSpec spec) {
        View view = deployer.view();
        List<String> mounted = spec.mounts().stream()
                .filter(VolumeUse::isNamedAndLocal)
                .map(ContainerSpec.Mount::source)
                .toList();
        if (mounted.isEmpty()
                || view.services()
                        .find(id)
                        .filter(stored -> groupSettings(stored.spec()).equals(groupSettings(spec)))
                        .isPresent()) {
            return Optional.empty();
        }
        AffectedVolumes reach = AffectedVolumes.ofMounts(mounted, view);
        // The caller has authorized the services that mount the same volumes.
        Set<Id<Service>> direct = new AffectedVolumes(mounted)
                .services(view).stream().map(Service::id).collect(Collectors.toCollection(TreeSet::new));
        List<Service> indirect = reach.services(view).stream()
                .filter(service -> !direct.contains(service.id()))
                .toList();
        return findForeign(reach, indirect)
                .map(foreign ->
                        deployer.adminOnlyMessage(RightsText.VOLUMES_MOVE_WITH_FOREIGN.format(spec.name(), foreign)))
                .or(() -> refusalOfDerivedNames(mounted, Stacks.of(spec.labels())));
    }

    /// Returns the parts of a service spec that control where and when volumes are copied, such as mounts and
    /// placement.
    private static List<Object> groupSettings(ServiceSpec spec) {
        TaskSpec task = spec.taskTemplate();
        List<Map.Entry<String, String>> labels = new TreeMap<>(spec.labels())
                .entrySet().stream()
                        .filter(label -> Settings.isReserved(label.getKey()))
                        .toList();
        return List.of(
                spec.mounts(),
                spec.mode(),
                spec.ports(),
                labels,
                task.placement().map(TaskSpec.Placement::constraints).orElse(List.of()),
                task.resources()
                        .flatMap(TaskSpec.ResourceRequirements::reservations)
                        .orElse(TaskSpec.Resources.NONE));
    }

    /// Describes the first affected volume or service that the deployer may not change, if any.
    private Optional<String> findForeign(AffectedVolumes reach, List<Service> services) {
        if (!reach.volumes(deployer.view()).stream().allMatch(deployer::owns)) {
            return Optional.of(RightsText.FOREIGN_VOLUME.format());
        }
        return services.stream()
                .filter(service -> deployer.refusalToUse(service).isPresent())
                .findFirst()
                .map(this::describe);
    }

    /// Describes a service for a denial message, without revealing names outside the user's stacks.
    private String describe(Service service) {
        return deployer.owns(service)
                ? RightsText.UNCHANGEABLE_SERVICE.format(service.spec().name())
                : RightsText.FOREIGN_SERVICE.format();
    }

    /// Prevents a deployer from taking a volume name that the swarm may generate, and returns the reason for a
    /// denial. Generated names come from an administrator's per-slot or per-node template, or belong to the copy
    /// left by a move or restore.
    Optional<String> refusalOfDerivedNames(List<String> names, String stack) {
        for (Service service : deployer.view().servicesOfStack(stack)) {
            List<String> templates = service.spec().mounts().stream()
                    .filter(VolumeUse::isNamedAndLocal)
                    .map(ContainerSpec.Mount::source)
                    .filter(source -> source.contains("{{"))
                    .toList();
            if (templates.isEmpty() || deployer.refusalToUse(service).isEmpty()) {
                continue;
            }
            Optional<String> derived = templates.stream()
                    .flatMap(template -> names.stream().filter(DerivedNames.matchTemplate(template, service)))
                    .findFirst();
            if (derived.isPresent()) {
                return Optional.of(deployer.adminOnlyMessage(
                        RightsText.VOLUME_FITS_TEMPLATE.format(derived.get(), describe(service))));
            }
        }
        return names.stream().flatMap(name -> refusalOfCopy(name).stream()).findFirst();
    }

    /// Denies a deployer the volume names that are reserved for the copies left by a move or restore. Returns the
    /// reason for the denial, even if no such copy exists yet.
    Optional<String> refusalOfCopy(String name) {
        return DerivedNames.isCopy(name)
                ? Optional.of(deployer.adminOnlyMessage(RightsText.VOLUME_NAMED_LIKE_COPY.format(name)))
                : Optional.empty();
    }
}
