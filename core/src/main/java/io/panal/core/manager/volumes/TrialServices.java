package io.panal.core.manager.volumes;

import io.panal.core.access.Stacks;
import io.panal.core.access.TrialRights;
import io.panal.core.model.Label;
import io.panal.core.model.Service;
import io.panal.core.model.Volume;
import io.panal.core.model.VolumeSettings;
import io.panal.core.model.VolumeUse;
import io.panal.core.store.View;
import io.panal.core.volume.VolumeClaims;
import io.panal.core.volume.AffectedVolumes;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/// Chooses the services that run in the check of a backup. The check and its authorization both use this choice.
public final class TrialServices {
    /// Limits the services that start on the checked volumes, because each pair of services is authorized.
    private static final int MOUNTING_MAX = 32;
    /// Limits the reasons that are stored for services which are left out.
    private static final int GAPS_MAX = 3;

    private final Volume volume;
    private final View view;
    private final String command;
    private final TrialRights rights;
    private final List<Service> mountingServices = new ArrayList<>();
    private final List<Service> partners = new ArrayList<>();
    private final List<String> gaps = new ArrayList<>();

    private TrialServices(Volume volume, String command, View view) {
        this.volume = volume;
        this.command = command;
        this.view = view;
        rights = new TrialRights(view);
    }

    /// Chooses the services for a check of this volume.
    ///
    /// @param requested the user's command; empty for that in the labels, or else for the health checks
    public static TrialServices choose(Volume volume, String requested, View view) {
        String labelled = requested.isEmpty() ? VolumeSettings.of(volume).stringValue(Label.BACKUP_CHECK) : "";
        var trial = new TrialServices(volume, requested.isEmpty() ? labelled : requested, view);
        // A command is meant for the services of this volume, and not for those of its companions.
        AffectedVolumes reach =
                trial.command.isEmpty() ? AffectedVolumes.ofCheck(volume, view) : new AffectedVolumes(List.of(volume.name()));
        reach.services(view).stream()
                .filter(service -> !VolumeClaims.lacksCommand(service, volume.name(), Label.BACKUP_CHECK, labelled))
                .sorted(Comparator.comparing((Service service) -> !trial.isWriter(service))
                        .thenComparing(service -> service.jobStatus().isPresent()))
                .limit(MOUNTING_MAX)
                .forEachOrdered(trial::addMounting);
        NeededServices.of(volume.name(), view).forEach(trial::addPartner);
        return trial;
    }

    /// Returns all services that may start.
    public List<Service> all() {
        return Stream.concat(mountingServices.stream(), partners.stream()).toList();
    }

    /// Returns the check to store with one of the restored volumes.
    Volume.Check toCheck(Volume restored) {
        boolean isOrigin = restored.name().equals(volume.name());
        return new Volume.Check(
                restored.backups().lastGood().orElseThrow().result(),
                command,
                mountingServices.stream().map(Service::revision).toList(),
                isOrigin ? partners.stream().map(Service::revision).toList() : List.of(),
                isOrigin ? gaps.stream().distinct().limit(GAPS_MAX).toList() : List.of());
    }

    /// Returns whether the service writes to the checked volume, and may load its dump.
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

    /// Returns the service that a deployer's code would reach without the right to, if the candidate joined.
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

    private String describe(Service service) {
        return Stacks.of(service, view).equals(Stacks.of(volume, view))
                ? service.spec().name()
                : "another stack's service";
    }
}
