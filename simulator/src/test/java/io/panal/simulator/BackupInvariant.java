package io.panal.simulator;

import io.panal.core.codec.Codec;
import io.panal.core.model.Service;
import io.panal.core.model.ServiceSpec;
import io.panal.core.schedule.Cron;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;

/// An accepted schedule gives a backup or a problem.
///
/// It reads the labels as their user meant them, not as the leader does: any key that ends in `backup.schedule` or
/// `backups.schedule`, on a mount or on its service.
final class BackupInvariant {
    /// The hour after which a backup is overdue, and the leader's minute.
    private static final Duration GRACE = Duration.ofMinutes(62);

    private BackupInvariant() {}

    /// Lets time pass until each volume with a schedule has a new snapshot or a problem.
    static void check(SimulatedSwarm swarm) {
        check(swarm, swarm.view().services().all().stream().map(Service::spec).toList());
    }

    static void check(SimulatedSwarm swarm, List<ServiceSpec> accepted) {
        Instant start = swarm.world().now();
        Map<String, Cron> waiting = new TreeMap<>();
        accepted.forEach(spec -> waiting.putAll(schedules(Codec.JSON.tree(spec))));
        while (!waiting.isEmpty()) {
            swarm.world().advance(Duration.ofSeconds(10));
            swarm.volumeInvariants().repository().snapshots().stream()
                    .filter(snapshot -> snapshot.at().isAfter(start))
                    .forEach(snapshot -> waiting.remove(snapshot.volume()));
            new VolumeUser(swarm)
                    .problems().stream()
                            .filter(problem -> problem.object().type().equals("volume")
                                    && !problem.id().endsWith("/transfer"))
                            .forEach(problem -> waiting.remove(problem.object().name()));
            waiting.forEach((volume, cron) -> {
                if (cron.next(start)
                        .orElseThrow()
                        .plus(GRACE)
                        .isBefore(swarm.world().now())) {
                    throw new InvariantViolation(
                            "an accepted schedule gives a backup or a problem: %s has neither".formatted(volume));
                }
            });
        }
    }

    /// By the names of the volumes.
    private static Map<String, Cron> schedules(JsonNode service) {
        Map<String, Cron> found = new TreeMap<>();
        for (JsonNode mount : service.at("/TaskTemplate/ContainerSpec/Mounts")) {
            for (int slot = 1; slot <= service.at("/Mode/Replicated/Replicas").asInt(1); slot++) {
                String volume = mount.path("Source").asString().replace("{{.Task.Slot}}", Integer.toString(slot));
                Stream.of(service.path("Labels"), mount.at("/VolumeOptions/Labels"))
                        .flatMap(JsonNode::propertyStream)
                        .filter(label -> label.getKey().matches(".*backups?\\.schedule"))
                        .forEach(label ->
                                found.put(volume, Cron.of(label.getValue().asString(), "")));
            }
        }
        return found;
    }
}
