package io.panal.simulator;

import io.panal.api.codec.Codec;
import io.panal.api.model.Service;
import io.panal.api.model.ServiceSpec;
import io.panal.api.schedule.Cron;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;

/// Checks in the simulator that every accepted backup schedule results in a backup or a reported problem.
///
/// The check interprets labels by the user's intent, independently of the leader: any key that ends in
/// `backup.schedule` or `backups.schedule` counts, on a mount or on the service.
final class BackupInvariant {
    /// The time allowed after a scheduled backup: the hour until the backup is overdue, plus a margin for the
    /// leader's one-minute interval.
    private static final Duration GRACE = Duration.ofMinutes(62);

    private BackupInvariant() {}

    /// Advances virtual time until each volume with a backup schedule has a new snapshot or a reported problem.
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

    /// Returns the backup schedules that a service's spec declares, by volume name.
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
