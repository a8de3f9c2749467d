package io.panal.core.volume;

import io.panal.api.model.Label;
import io.panal.api.model.Service;
import io.panal.api.model.Volume;
import io.panal.api.model.VolumeSettings;
import io.panal.api.model.VolumeUse;
import io.panal.api.reason.PreflightText;
import io.panal.api.setting.Setting;
import io.panal.core.store.View;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;

/// Checks whether rolling back a service or stack is safe for the data in node-pinned volumes, for example that no
/// service would start with an empty volume.
public final class RollbackChecks {
    /// The maximum number of volume warnings for one rollback. Each replica may have its own volume, and so cause
    /// a warning.
    private static final int WARNINGS_MAX = 10;

    private RollbackChecks() {}

    /// Returns an error message if a rollback would start the service without the earlier spec's volume data;
    /// empty otherwise.
    ///
    /// @param target the service with the earlier spec
    /// @param view the cluster state before the rollback
    public static Optional<String> refusal(Service target, View view, UnclaimedVolumes unclaimed) {
        return refusalDuringRemoval(target, view)
                .or(() -> VolumeUse.all(target)
                        .filter(VolumeUse::isPinned)
                        .map(VolumeUse::name)
                        .filter(name -> isGone(name, view, unclaimed))
                        .findFirst()
                        .map(name -> PreflightText.ROLLBACK_LACKS_VOLUME.format(
                                name, target.spec().name())));
    }

    /// Returns an error message if a rollback would make the service mount a volume that is being removed. After
    /// such a rollback, the tasks would stop, wait, and then find the volume empty.
    public static Optional<String> refusalDuringRemoval(Service target, View view) {
        return VolumeUse.all(target)
                .flatMap(use -> view.volumeNamed(use.name()).stream())
                .filter(volume -> volume.condition().state() == Volume.State.REMOVING
                        && view.mounts().usersOf(volume.name()).isEmpty())
                .findFirst()
                .map(volume -> PreflightText.ROLLBACK_TO_REMOVED_VOLUME.format(
                        volume.name(), target.spec().name()));
    }

    /// Returns whether no service mounts the named volume and no node has data under that name.
    private static boolean isGone(String name, View view, UnclaimedVolumes unclaimed) {
        boolean isMounted = !view.mounts().usersOf(name).isEmpty();
        boolean hasOwner = view.volumeNamed(name).flatMap(Volume::owner).isPresent();
        boolean existsUnpinned = unclaimed.isShared(name, view)
                || !unclaimed
                        .holders(List.of(name), Volume.Content.FILLED, view)
                        .isEmpty();
        return !isMounted && !hasOwner && !existsUnpinned;
    }

    /// Returns up to ten warnings if a rollback of these services disables volume replication, automatic failover
    /// or backups.
    public static List<String> warnings(Collection<Service> services, View before, View after) {
        return services.stream()
                .flatMap(service ->
                        VolumeUse.all(service).flatMap(use -> warningsFor(service, use.name(), before, after).stream()))
                .distinct()
                .limit(WARNINGS_MAX)
                .toList();
    }

    /// Returns warnings if a rollback disables a volume's replication, automatic failover or backups.
    private static List<String> warningsFor(Service service, String volume, View before, View after) {
        VolumeSettings previous = VolumeSettings.of(VolumeClaims.labels(volume, before));
        VolumeSettings next = VolumeSettings.of(VolumeClaims.labels(volume, after));
        boolean staysMounted = !after.mounts().usersOf(volume).isEmpty();
        boolean losesStandby =
                previous.standbyInterval().isPresent() && next.standbyInterval().isEmpty();
        List<String> warnings = new ArrayList<>();
        if (losesStandby && staysMounted) {
            warnings.add(describeEnd(PreflightText.PROTECTION_BY_STANDBY.format(), volume, Label.VOLUME_STANDBY));
        } else if (losesStandby && runsWithoutStandby(service, after)) {
            warnings.add(
                    PreflightText.ROLLBACK_ENDS_STANDBY.format(service.spec().name(), Label.VOLUME_STANDBY));
        } else if (staysMounted && previous.hasAutomaticFailover() && !next.hasAutomaticFailover()) {
            warnings.add(describeEnd(PreflightText.PROTECTION_BY_FAILOVER.format(), volume, Label.VOLUME_FAILOVER));
        }
        boolean losesSchedule =
                previous.schedule().isPresent() && next.schedule().isEmpty();
        if (staysMounted
                && !previous.repository().isEmpty()
                && next.repository().isEmpty()) {
            warnings.add(describeEnd(PreflightText.PROTECTION_BY_BACKUPS.format(), volume, Label.BACKUP_TO));
        } else if (losesSchedule) {
            warnings.add(
                    staysMounted
                            ? describeEnd(PreflightText.PROTECTION_BY_SCHEDULE.format(), volume, Label.BACKUP_SCHEDULE)
                            : PreflightText.ROLLBACK_ENDS_BACKUPS.format(volume));
        }
        return warnings;
    }

    /// Returns whether the service exists in `view`, and none of the service's mounts requests replication to
    /// another node.
    private static boolean runsWithoutStandby(Service service, View view) {
        return view.serviceNamed(service.spec().name())
                .filter(next -> VolumeUse.of(next, next.spec().taskTemplate(), 1).stream()
                        .allMatch(use -> VolumeSettings.of(use.labels())
                                .standbyInterval()
                                .isEmpty()))
                .isPresent();
    }

    /// Formats the warning that a rollback disables a volume's `protection`, such as backups, and names the label
    /// that prevents this.
    private static String describeEnd(String protection, String volume, Setting<?> label) {
        return PreflightText.ROLLBACK_ENDS_PROTECTION.format(protection, volume, label);
    }
}
