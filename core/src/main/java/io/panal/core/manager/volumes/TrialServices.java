package io.panal.core.manager.volumes;

import io.panal.core.access.Stacks;
import io.panal.core.access.TrialRights;
import io.panal.core.model.Label;
import io.panal.core.model.Service;
import io.panal.core.model.Volume;
import io.panal.core.model.VolumeSettings;
import io.panal.core.model.VolumeUse;
import io.panal.core.store.View;
import io.panal.core.volume.AffectedVolumes;
import io.panal.core.volume.VolumeClaims;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/// Chooses the services that run in a backup check, a trial run on restored data. The check and the authorization
/// of the check use the same choice.
public final class TrialServices {
    /// Limits the services that start on the checked volumes, because each pair of services needs an authorization
    /// check.
    private static final int MOUNTING_MAX = 32;
    /// Limits the stored messages that explain why services were left out of a backup check.
    private static final int GAPS_MAX = 3;

    private final Volume volume;
    private final View view;
    private final String command;
    private final TrialRights rights;
    private final List<Service> mountingServices = new ArrayList<>();
    /// The chosen dependencies of the services that mount the checked volumes.
    private final List<Service> partners = new ArrayList<>();
    /// The messages that explain why services were left out.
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

    /// Returns all services that may start in the check: the services that mount the volumes, and the
    /// dependencies.
    public List<Service> all() {
        return Stream.concat(mountingServices.stream(), partners.stream()).toList();
    }

    /// Returns the record of the backup check to store with one of the restored volumes.
    Volume.Check toCheck(Volume restored) {
        boolean isOrigin = restored.name().equals(volume.name());
        return new Volume.Check(
                restored.backups().lastGood().orElseThrow().result(),
                command,
                mountingServices.stream().map(Service::revision).toList(),
                isOrigin ? partners.stream().map(Service::revision).toList() : List.of(),
                isOrigin ? gaps.stream().distinct().limit(GAPS_MAX).toList() : List.of());
    }

    /// Returns true if the service writes to the checked volume, and has the volume's command for loading a dump.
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

    private void addMounting(Service service) {
        Optional<Service> exposed = findExposed(service);
        if (exposed.isEmpty()) {
            mountingServices.add(service);
        } else if (isWriter(service)) {
            recordOmission(service, exposed.get());
        }
    }

    private void addPartner(Service service) {
        findExposed(service).ifPresentOrElse(exposed -> recordOmission(service, exposed), () -> partners.add(service));
    }

    /// Returns a service that a deployer's code could reach without permission if the candidate joined the check.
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

    private void recordOmission(Service omitted, Service exposed) {
        gaps.add(
                "%s did not run, because a deployer's code would reach %s: an administrator can allow that with its label %s=true"
                        .formatted(describe(omitted), describe(exposed), Label.BACKUP_CHECK_WITH_DEPLOYERS));
    }

    /// Returns the service's name for a message, or a placeholder that hides the name of another stack's service.
    private String describe(Service service) {
        return Stacks.of(service, view).equals(Stacks.of(volume, view))
                ? service.spec().name()
                : "another stack's service";
    }
}
