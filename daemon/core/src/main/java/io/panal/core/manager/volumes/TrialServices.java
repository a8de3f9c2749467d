package io.panal.core.manager.volumes;

import io.panal.api.model.Label;
import io.panal.api.model.Service;
import io.panal.api.model.Volume;
import io.panal.api.model.VolumeSettings;
import io.panal.api.model.VolumeUse;
import io.panal.api.reason.VolumeCommandText;
import io.panal.core.access.Stacks;
import io.panal.core.access.TrialRights;
import io.panal.core.store.View;
import io.panal.core.volume.AffectedVolumes;
import io.panal.core.volume.VolumeClaims;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/// Chooses the services to start on restored data in order to verify a backup. The permission check for the
/// verification uses the same list of services.
public final class TrialServices {
    /// Limits how many services are started on the restored volumes when a backup is tested. The limit bounds the
    /// cost of authorization, which is checked for each pair of services.
    private static final int MOUNTING_MAX = 32;
    /// Limits the stored messages that explain why services were left out of a backup check.
    private static final int GAPS_MAX = 3;

    /// The volume whose backup is being tested.
    private final Volume volume;
    /// The snapshot of the cluster state from which the services are chosen.
    private final View view;
    /// The command that verifies the restored data; empty to rely on the services' health checks.
    private final String command;
    /// Decides whether a deployer's service may reach another service during the backup check.
    private final TrialRights rights;
    /// The services chosen to run on the restored volumes.
    private final List<Service> mountingServices = new ArrayList<>();
    /// The supporting services to start in the test restore, because the services that mount the restored volumes
    /// depend on those services.
    private final List<Service> partners = new ArrayList<>();
    /// The messages that explain why services were left out of the backup check.
    private final List<String> gaps = new ArrayList<>();

    private TrialServices(Volume volume, String command, View view) {
        this.volume = volume;
        this.command = command;
        this.view = view;
        rights = new TrialRights(view);
    }

    /// Chooses the services for a check of the volume's backup.
    ///
    /// @param requested the user's check command; if empty, the command in the labels, or else the health checks
    public static TrialServices choose(Volume volume, String requested, View view) {
        String labelled = requested.isEmpty() ? VolumeSettings.of(volume).stringValue(Label.BACKUP_CHECK) : "";
        var trial = new TrialServices(volume, requested.isEmpty() ? labelled : requested, view);
        // A command is meant for the services of this volume, and not for those of its companions.
        AffectedVolumes reach = trial.command.isEmpty()
                ? AffectedVolumes.ofCheck(volume, view)
                : new AffectedVolumes(List.of(volume.name()));
        reach.services(view).stream()
                .filter(service -> !VolumeClaims.lacksCommand(service, volume.name(), Label.BACKUP_CHECK, labelled))
                .sorted(Comparator.comparing((Service service) -> !trial.isWriter(service))
                        .thenComparing(service -> service.jobStatus().isPresent()))
                .limit(MOUNTING_MAX)
                .forEachOrdered(trial::addMounting);
        NeededServices.of(volume.name(), view).forEach(trial::addPartner);
        return trial;
    }

    /// Returns all services that may start in the backup check: the services that mount the volumes, and these
    /// services' dependencies.
    public List<Service> all() {
        return Stream.concat(mountingServices.stream(), partners.stream()).toList();
    }

    /// Builds the description of a test restore to store with one restored volume: the backup, the check command,
    /// and the services to run.
    Volume.Check toCheck(Volume restored) {
        boolean isOrigin = restored.name().equals(volume.name());
        return new Volume.Check(
                restored.backups().lastGood().orElseThrow().result(),
                command,
                mountingServices.stream().map(Service::revision).toList(),
                isOrigin ? partners.stream().map(Service::revision).toList() : List.of(),
                isOrigin ? gaps.stream().distinct().limit(GAPS_MAX).toList() : List.of());
    }

    /// Returns whether the service produces the data of the volume whose backup is being verified. The service
    /// must mount the volume writable, and specify the same command for loading a database dump as the volume.
    private boolean isWriter(Service service) {
        String load = VolumeSettings.of(volume).stringValue(Label.BACKUP_LOAD);
        return view.mounts().bySlot(service.id()).stream()
                .flatMap(List::stream)
                .filter(VolumeUse::isWritable)
                .anyMatch(use -> use.name().equals(volume.name())
                        && VolumeSettings.of(use.labels())
                                .stringValue(Label.BACKUP_LOAD)
                                .equals(load));
    }

    /// Selects a service to run on the restored volume in a backup verification. Skips the service if a deployer's
    /// code would gain unauthorized access.
    private void addMounting(Service service) {
        Optional<Service> exposed = findExposed(service);
        if (exposed.isEmpty()) {
            mountingServices.add(service);
        } else if (isWriter(service)) {
            recordOmission(service, exposed.get());
        }
    }

    /// Includes a supporting service in the test restore of a backup. Leaves the service out and records why, if
    /// running the service would give a deployer's code unauthorized access.
    private void addPartner(Service service) {
        findExposed(service).ifPresentOrElse(exposed -> recordOmission(service, exposed), () -> partners.add(service));
    }

    /// Checks whether `candidate` can safely run alongside the services already chosen for a backup's test
    /// restore. Returns a service that a deployer's code could then reach without permission; empty if the
    /// candidate is safe.
    private Optional<Service> findExposed(Service candidate) {
        List<Service> others = all().stream()
                .filter(chosen -> !chosen.id().equals(candidate.id()))
                .toList();
        if (others.stream().anyMatch(chosen -> !rights.mayReach(chosen, candidate))) {
            return Optional.of(candidate);
        }
        return others.stream()
                .filter(chosen -> !rights.mayReach(candidate, chosen))
                .findFirst();
    }

    /// Records why the service `omitted` is left out of a test run on restored backup data: a deployer's code
    /// would reach the service `exposed`.
    private void recordOmission(Service omitted, Service exposed) {
        gaps.add(VolumeCommandText.PARTNER_WOULD_BE_EXPOSED.format(
                describe(omitted), describe(exposed), Label.BACKUP_CHECK_WITH_DEPLOYERS));
    }

    /// Returns the service's name for a message, or a placeholder that hides the name of another stack's service.
    private String describe(Service service) {
        return Stacks.of(service, view).equals(Stacks.of(volume, view))
                ? service.spec().name()
                : VolumeCommandText.HIDDEN_SERVICE.format();
    }
}
