package io.panal.core.whatif;

import io.panal.api.model.AnonymousVolume;
import io.panal.api.model.Condition.Severity;
import io.panal.api.model.ContainerSpec;
import io.panal.api.model.Label;
import io.panal.api.model.NodeStorage;
import io.panal.api.model.Problem.Subject;
import io.panal.api.model.Service;
import io.panal.api.model.Task;
import io.panal.api.model.VolumeUse;
import io.panal.api.reason.ForecastText;
import io.panal.api.reason.Reason;
import io.panal.api.volume.SystemPaths;
import io.panal.core.manager.Projection;
import io.panal.core.whatif.Consequence.Kind;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/// Predicts the risks to a task's unmanaged data when the task moves to another node: local data that is
/// left behind.
final class MountConsequences {
    private MountConsequences() {}

    /// Returns a warning for each writable mount of a task whose data would be left behind.
    ///
    /// Users with the viewer role read these warnings too, so the text names no host path and no driver option.
    ///
    /// @param task a task on the failed or drained node
    static List<Consequence> of(Service service, Task task, Scenario scenario) {
        Stream<Consequence> ofMounts = scenario.before().revisionOf(task).spec().mounts().stream()
                .filter(mount -> !mount.readOnly() && !mount.source().isEmpty())
                .flatMap(mount -> of(mount, service, task, scenario).stream());
        Stream<Consequence> ofAnonymous = task.status().anonymousVolumes().stream()
                .filter(AnonymousVolume::hasData)
                .flatMap(volume -> warning(
                        Kind.DATA_LEFT,
                        service,
                        ForecastText.ANONYMOUS_VOLUME_STAYS.with(volume.path()),
                        ForecastText.USE_NAMED_VOLUME.with())
                        .stream());
        return Stream.concat(ofMounts, ofAnonymous).toList();
    }

    /// Returns a warning if the mount's data would stay behind on the lost node.
    private static Optional<Consequence> of(ContainerSpec.Mount mount, Service service, Task task, Scenario scenario) {
        NodeStorage storage = scenario.node().storage();
        Map<String, String> options = VolumeUse.driverOptions(mount);
        if (mount.isBind()) {
            // The fence label implies that the directory is shared storage, even if the node cannot tell.
            return SystemPaths.isSystemPath(mount.source())
                            || storage.isOnShare(mount.source())
                            || service.spec().labels().containsKey(Label.FENCE.key())
                    ? Optional.empty()
                    : warning(
                            Kind.DATA_LEFT,
                            service,
                            ForecastText.BIND_STAYS.with(mount.target()),
                            ForecastText.USE_NAMED_VOLUME.with());
        }
        if (!mount.type().equals("volume") || options.getOrDefault("type", "").equals("tmpfs")) {
            return Optional.empty();
        }
        Optional<VolumeUse> use = VolumeUse.of(service, mount, task.origin().slot());
        boolean isShared = use.isPresent()
                ? Projection.isShared(use.get(), scenario.before())
                        || storage.volumes().get(use.get().name()) == NodeStorage.Backing.SHARE
                : isShared(mount, task);
        if (isShared || use.filter(VolumeUse::isPinned).isPresent()) {
            return Optional.empty();
        }
        return warning(
                Kind.DATA_LEFT,
                service,
                ForecastText.UNPINNED_VOLUME_STAYS.with(mount.source()),
                VolumeUse.allowsPinning(mount.volumeLabels())
                        ? ForecastText.PIN_FOR_EACH_TASK.with()
                        : ForecastText.REMOVE_PIN_LABEL.with(Label.VOLUME_PIN));
    }

    /// Returns whether a volume mount refers to storage that other nodes can reach, according to the driver
    /// options and the task's status.
    private static boolean isShared(ContainerSpec.Mount mount, Task task) {
        Map<String, String> options = VolumeUse.driverOptions(mount);
        return VolumeUse.boundPath(options).isPresent()
                ? VolumeUse.writableBindDirectory(mount).isPresent()
                        && !task.status().hasLocalData()
                : NodeStorage.Backing.of(options, _ -> false).isPresent();
    }

    /// Creates a predicted effect on a service, with warning severity and a suggested fix.
    private static Optional<Consequence> warning(Kind kind, Service service, Reason effect, Reason remedy) {
        return Optional.of(new Consequence(kind, Severity.WARNING, Subject.of(service), effect).withRemedy(remedy));
    }
}
