package io.panal.core.health;

import io.panal.api.model.Condition;
import io.panal.api.model.Config;
import io.panal.api.model.Finding;
import io.panal.api.model.Label;
import io.panal.api.model.LabelErrors;
import io.panal.api.model.Network;
import io.panal.api.model.Node;
import io.panal.api.model.Problem;
import io.panal.api.model.Secret;
import io.panal.api.model.Service;
import io.panal.api.model.Stored;
import io.panal.api.model.VolumeSettings;
import io.panal.api.model.VolumeUse;
import io.panal.api.reason.CommonText;
import io.panal.api.reason.LabelText;
import io.panal.api.reason.Reason;
import io.panal.api.reason.ServiceText;
import io.panal.api.setting.LabelError;
import io.panal.core.store.Kind;
import io.panal.core.store.Mounts;
import io.panal.core.store.View;
import io.panal.core.volume.VolumeClaims;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/// Reports stored Panal labels that are invalid, conflicting or without effect.
final class LabelProblems {
    private LabelProblems() {}

    /// Returns a warning for each stored object or mounted volume with an invalid, conflicting or ineffective
    /// Panal label.
    static List<Problem> of(Observation observation) {
        View view = observation.view();
        List<Problem> found = new ArrayList<>();
        Stream.of(
                        view.table(Kind.CLUSTER),
                        view.services(),
                        view.secrets(),
                        view.configs(),
                        view.networks(),
                        view.nodes())
                .<Stored<?>>flatMap(table -> table.all().stream())
                .forEach(object -> LabelErrors.of(object).stream()
                        .findFirst()
                        .ifPresent(error -> found.add(problem(object, error, observation))));
        view.volumesMounted().forEach(volume -> ofVolume(volume, observation).ifPresent(found::add));
        return found;
    }

    /// Reports a volume whose mounts have conflicting labels, or a backup schedule without effect.
    private static Optional<Problem> ofVolume(String volume, Observation observation) {
        View view = observation.view();
        List<VolumeUse> uses = new ArrayList<>();
        List<Service> services = new ArrayList<>();
        for (Mounts.User user : view.mounts().usersOf(volume)) {
            Service service = view.services().require(user.service());
            for (VolumeUse use : user.uses()) {
                Optional<LabelError> unsaved = findIneffectiveBackupSchedule(use, user, view);
                if (unsaved.isPresent()) {
                    return Optional.of(problem(service, unsaved.get(), observation));
                }
                if (LabelErrors.hasSettings(use.labels())) {
                    uses.add(use);
                    services.add(service);
                }
            }
        }
        return LabelErrors.findConflict(uses).map(error -> {
            List<String> names = services.stream()
                    .map(service -> service.spec().name())
                    .distinct()
                    .toList();
            return problem(
                    services.getLast(),
                    error.withPart(error.part() + " of " + Problems.summarizeNames(names)),
                    observation);
        });
    }

    /// Returns an error if a volume in use has a backup schedule, but is not managed by the swarm and so is never
    /// backed up.
    ///
    /// This happens if a node already has a volume of that name whose driver options mount a separate file system.
    /// Only the node can detect such a volume.
    private static Optional<LabelError> findIneffectiveBackupSchedule(VolumeUse use, Mounts.User user, View view) {
        boolean isUnsaved = view.volumeNamed(use.name()).isEmpty()
                && VolumeSettings.of(use.labels()).schedule().isPresent()
                && VolumeClaims.pinnedTo(use.name(), user, view).stream()
                        .anyMatch(task -> task.status().containerStatus().isPresent());
        String reason = LabelText.BACKUP_OF_DRIVER_VOLUME.format();
        return isUnsaved
                ? Optional.of(new LabelError("volume " + use.name(), Label.BACKUP_SCHEDULE.key(), reason))
                : Optional.empty();
    }

    /// Converts an object's label error to a warning for the swarm's list of problems.
    private static Problem problem(Stored<?> object, LabelError error, Observation observation) {
        String name = switch (object) {
            case Service service -> "service " + service.spec().name();
            case Secret secret -> "secret " + secret.spec().name();
            case Config config -> "config " + config.spec().name();
            case Network network -> "network " + network.spec().name();
            case Node node -> "node " + node.hostname();
            case Stored<?> _ -> LabelText.PLACE_SWARM.format();
        };
        Reason cause = switch (object) {
            case Service service -> CommonText.OF_SERVICE.with(service.spec().name(), error.message());
            case Secret secret -> CommonText.OF_SECRET.with(secret.spec().name(), error.message());
            case Config config -> CommonText.OF_CONFIG.with(config.spec().name(), error.message());
            case Network network -> CommonText.OF_NETWORK.with(network.spec().name(), error.message());
            case Node node -> CommonText.OF_NODE.with(node.hostname(), error.message());
            case Stored<?> _ -> CommonText.OF_SWARM.with(error.message());
        };
        Finding warning = Finding.warning(Condition.Kind.LABELS, cause, ServiceText.CORRECT_LABEL.with())
                .withSubject(name + "/" + error.part())
                .withSince(observation.toWallClock(object.meta().updatedAt()));
        return Problem.of(
                object instanceof Service service ? Problem.Subject.of(service) : Problem.Subject.SWARM, warning);
    }
}
