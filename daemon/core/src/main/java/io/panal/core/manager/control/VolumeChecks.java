package io.panal.core.manager.control;

import io.panal.api.model.ContainerSpec;
import io.panal.api.model.Deployment;
import io.panal.api.model.Label;
import io.panal.api.model.Node;
import io.panal.api.model.Service;
import io.panal.api.model.ServiceSpec;
import io.panal.api.model.Volume;
import io.panal.api.model.VolumeSettings;
import io.panal.api.model.VolumeUse;
import io.panal.api.reason.ControlText;
import io.panal.api.reason.VolumeCheckText;
import io.panal.api.request.Constraint;
import io.panal.core.access.Stacks;
import io.panal.core.manager.mounts.MountReview;
import io.panal.core.manager.turn.Turn;
import io.panal.core.manager.volumes.BackupRuns;
import io.panal.core.store.View;
import io.panal.core.volume.AffectedVolumes;
import io.panal.core.volume.RollbackChecks;
import io.panal.core.volume.UncarriedVolumes;
import io.panal.core.volume.UnclaimedVolumes;
import io.panal.core.volume.VolumeWaits;
import io.panal.core.volume.VolumeWriters;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Validates the volume mounts and volume labels of a service, and produces warnings for the user.
final class VolumeChecks {
    /// The maximum length of a node-pinned volume's name. Leaves room within a directory name's 255 characters for
    /// the longer name of a retained copy.
    static final int NAME_CHARACTERS_MAX = 200;

    /// Limits how many volumes an error lists as still needing to be carried over from Docker.
    private static final int UNCARRIED_NAMED_MAX = 5;

    private VolumeChecks() {}

    /// Returns an error message if the service's volumes are unavailable, or request backups or moves that the
    /// swarm could not provide.
    static Optional<String> validate(Service service, View view, UnclaimedVolumes unclaimed) {
        return validateNamesAndLabels(service, view)
                .or(() -> RollbackChecks.refusalDuringRemoval(service, view))
                .or(() -> VolumeWriters.refusal(service, view))
                .or(() -> checkCarriedFromDocker(service, view, unclaimed))
                .or(() -> checkExternalVolumesExist(service, view, unclaimed));
    }

    /// Runs the checks of [#validate] that need the nodes' reports, as for a stack's deployment.
    static Response check(Command.CheckVolumes command, Turn turn, UnclaimedVolumes unclaimed) {
        Service service = Service.create(command.id(), command.spec(), turn.newId(), turn.now())
                .withDeployment(Deployment.ofId("dry-run"));
        return checkCarriedFromDocker(service, turn.view(), unclaimed)
                .or(() -> checkExternalVolumesExist(service, turn.view(), unclaimed))
                .map(Responses::invalid)
                .orElseGet(() -> Responses.success(command.id()));
    }

    /// Returns an error message for mounted volumes whose data is still in Docker, and not yet handed over
    /// (carried) to Panal. Accepts zero replicas, so that a service can always be stopped.
    private static Optional<String> checkCarriedFromDocker(Service service, View view, UnclaimedVolumes unclaimed) {
        if (service.spec().mode() instanceof ServiceSpec.Mode.Replicated mode && mode.count() == 0) {
            return Optional.empty();
        }
        List<Constraint> constraints = Constraint.of(service.spec().taskTemplate());
        Predicate<Node> isAllowed = node -> Constraint.allMatch(constraints, node);
        return VolumeUse.all(service)
                .flatMap(use -> UncarriedVolumes.refusal(use, isAllowed, unclaimed, view).stream())
                .distinct()
                .limit(UNCARRIED_NAMED_MAX)
                .reduce((one, other) -> one + "\n" + other);
    }

    /// Returns an error message if a stack deployment newly mounts an external volume that no connected node has.
    ///
    /// A volume without the stack label is external, because both `docker` and `panal` label a stack's own
    /// volumes.
    private static Optional<String> checkExternalVolumesExist(Service service, View view, UnclaimedVolumes unclaimed) {
        if (service.deployment()
                .filter(deployment -> !deployment.id().isEmpty())
                .isEmpty()) {
            return Optional.empty();
        }
        Set<String> mounted = view.mounts().namesOf(service.id()).collect(Collectors.toCollection(TreeSet::new));
        return VolumeUse.all(service)
                .filter(use -> !use.labels().containsKey("com.docker.stack.namespace") && !mounted.contains(use.name()))
                .map(VolumeUse::name)
                .filter(name -> view.volumeNamed(name).isEmpty()
                        && view.mounts().usersOf(name).isEmpty()
                        && !unclaimed.isKnown(name))
                .findFirst()
                .map(ControlText.EXTERNAL_VOLUME_ABSENT::format);
    }

    /// Returns an error message if a volume's name is too long, the backup repository is missing, or volume labels
    /// conflict.
    private static Optional<String> validateNamesAndLabels(Service service, View view) {
        List<VolumeUse> uses = VolumeUse.of(service, service.spec().taskTemplate(), 1);
        if (uses.stream().anyMatch(use -> use.isPinned() && use.name().length() > NAME_CHARACTERS_MAX)) {
            return Optional.of(VolumeCheckText.VOLUME_NAME_TOO_LONG.format(NAME_CHARACTERS_MAX));
        }
        for (ContainerSpec.Mount mount : service.spec().mounts()) {
            String secret = VolumeSettings.of(mount.volumeLabels()).repository();
            if (!secret.isEmpty()
                    && view.repositoryNamed(secret, mount.volumeLabels()).isEmpty()) {
                return Optional.of(
                        VolumeCheckText.OF_VOLUME.format(mount.source(), BackupRuns.missingRepositoryMessage(secret)));
            }
        }
        return LabelChecks.findConflicts(service, view).stream()
                .filter(LabelChecks.Conflict::isRefused)
                .map(LabelChecks.Conflict::message)
                .findFirst();
    }

    /// Returns the client warnings about the volumes of a created or updated service.
    static List<String> warnings(Service service, View view) {
        List<String> warnings = new ArrayList<>(StandbyChecks.warnings(service));
        LabelChecks.findConflicts(service, view).stream()
                .limit(1)
                .forEach(conflict -> warnings.add(conflict.message()));
        VolumeWriters.warning(service, view).ifPresent(warnings::add);
        StandbyChecks.warnOfCopyNodes(service, view).ifPresent(warnings::add);
        warnOfTiedStacks(service, view).ifPresent(warnings::add);
        view.services()
                .find(service.id())
                .ifPresent(previous -> warnings.addAll(warnOfAbandonedData(previous, service, view)));
        boolean isStartFirst = service.spec()
                .updateConfig()
                .filter(update -> update.order() == ServiceSpec.Order.START_FIRST)
                .isPresent();
        for (VolumeUse use : VolumeUse.of(service, service.spec().taskTemplate(), 1)) {
            Optional<Volume> known =
                    view.volumeNamed(use.name()).filter(volume -> volume.owner().isPresent());
            if (known.isEmpty()
                    && service.spec().replicas() == 0
                    && VolumeSettings.of(use.labels()).schedule().isPresent()) {
                warnings.add(ControlText.BACKUPS_BEGIN_LATER.format(use.name()));
            } else if (use.isExclusive() && isStartFirst) {
                warnings.add(ControlText.STOP_FIRST_FOR_ONE_WRITER.format(
                        service.spec().name(), use.name(), Label.VOLUME_WRITERS));
            } else if (!use.isPinned()
                    && !use.mayFollow()
                    && known.isPresent()
                    && VolumeUse.allowsPinning(use.labels())) {
                warnings.add(ControlText.OTHER_TASKS_GET_OWN_VOLUME.format(
                        use.name(),
                        known.get().home().hostname(),
                        service.spec().name()));
            } else if (use.isExclusive()
                    && known.isEmpty()
                    && view.countOf(service.id()).live() > 1
                    && !use.isOfSlot()) {
                warnings.add(VolumeCheckText.KEEPS_FIRST_TASKS_DATA.format(
                        service.spec().name(), use.name()));
            }
        }
        return warnings;
    }

    /// Returns a warning if an administrator's service forces a deployer's volumes onto the same node as another
    /// stack's volumes. Volumes that one service mounts must share a node.
    private static Optional<String> warnOfTiedStacks(Service service, View view) {
        if (service.isConfined()) {
            return Optional.empty();
        }
        List<String> mounted = VolumeUse.of(service, service.spec().taskTemplate(), 1).stream()
                .filter(use -> use.isPinned() || use.mayFollow())
                .map(VolumeUse::name)
                .toList();
        List<Service> tied = AffectedVolumes.ofMounts(mounted, view).services(view);
        boolean joinsStacks = Stream.concat(Stream.of(service), tied.stream())
                        .map(other -> Stacks.of(other, view))
                        .distinct()
                        .count()
                > 1;
        if (mounted.size() < 2 || !joinsStacks) {
            return Optional.empty();
        }
        return tied.stream()
                .filter(Service::isConfined)
                .findFirst()
                .map(other -> VolumeCheckText.TIED_TO_DEPLOYERS_VOLUMES.format(
                        service.spec().name(), other.spec().name()));
    }

    /// Returns warnings about data that the service no longer finds after an update: unmounted volumes, removed
    /// slots, and changed mount targets or driver options.
    private static List<String> warnOfAbandonedData(Service previous, Service next, View view) {
        List<String> warnings = new ArrayList<>(MountReview.warnOfLeftData(previous, next, view));
        if (next.spec().replicas() > 0
                && next.spec().replicas() < previous.spec().replicas()) {
            VolumeUse.all(next)
                    .filter(VolumeUse::isOfSlot)
                    .flatMap(use -> view.volumeNamed(use.name()).stream())
                    .flatMap(volume -> VolumeWaits.explainUnreachable(volume, view).stream())
                    .limit(1)
                    .forEach(reason -> warnings.add(VolumeCheckText.LAST_SLOTS_REMOVED.format(reason)));
        }
        warnings.addAll(VolumeUse.changedOptionsWarnings(
                next.spec().name(), driverOptionsBySource(previous), driverOptionsBySource(next)));
        return warnings;
    }

    /// Returns the volume driver options of each mount of the service, keyed by the mount's source.
    private static Map<String, Map<String, String>> driverOptionsBySource(Service service) {
        Map<String, Map<String, String>> options = new TreeMap<>();
        service.spec().mounts().forEach(mount -> options.put(mount.source(), VolumeUse.driverOptions(mount)));
        return options;
    }
}
