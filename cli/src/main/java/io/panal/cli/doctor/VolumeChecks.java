package io.panal.cli.doctor;

import io.panal.client.json.JsonObject;
import io.panal.client.text.Text;
import io.panal.core.model.Volume;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Checks the swarm's pinned volumes.
final class VolumeChecks {
    /// How long after its scheduled time a backup may still be in the making.
    private static final Duration BACKUP_TIMEOUT = Duration.ofHours(1);

    /// A failed move has left the volume where it was, and its user may be content with that.
    private static final Duration REMEMBERED = Duration.ofDays(1);

    private VolumeChecks() {}

    /// @param volumes the answer to `GET /panal/volumes`
    /// @param nodes the answer to `GET /nodes`
    static List<Finding> of(List<JsonObject> volumes, List<JsonObject> nodes, Instant now) {
        Set<String> drained = nodes.stream()
                .filter(node -> node.text("Spec.Availability").equals("drain"))
                .map(node -> node.text("ID"))
                .collect(Collectors.toSet());
        return volumes.stream()
                .flatMap(volume -> Stream.of(place(volume, drained), transfer(volume, now), backup(volume, now)))
                .flatMap(Optional::stream)
                .toList();
    }

    private static Optional<Finding> place(JsonObject volume, Set<String> drained) {
        String lost = "panal volume restore %1$s; to give the data up: panal volume forget %1$s";
        boolean isStuck = drained.contains(volume.text("NodeID")) && !volume.has("Transfer");
        return switch (volume.text("State")) {
            case "down" ->
                found(volume, "is on %2$s, which is down", "start the node; if it is lost for good: " + lost);
            case "node removed" -> found(volume, "is on %2$s, which was removed from the swarm", lost);
            case "missing" -> found(volume, "is missing on %2$s", "bring its directory back, or: " + lost);
            case "ready" ->
                isStuck
                        ? found(volume, "is on %2$s, which is drained", "panal volume move %1$s NODE")
                        : Optional.empty();
            default -> Optional.empty();
        };
    }

    /// Both texts may contain the volume's name as their first argument, and its node's as the second.
    private static Optional<Finding> found(JsonObject volume, String what, String cure) {
        String name = volume.text("Name");
        return Optional.of(
                new Finding(("volume %1$s " + what).formatted(name, volume.text("Hostname")), cure.formatted(name)));
    }

    private static Optional<Finding> transfer(JsonObject volume, Instant now) {
        String error = volume.text("LastTransfer.Error");
        String name = volume.text("Name");
        return error.isEmpty()
                        || volume.has("Transfer")
                        || error.equals(Volume.Outcome.CANCELLED)
                        || Instant.parse(volume.text("LastTransfer.At"))
                                .plus(REMEMBERED)
                                .isBefore(now)
                ? Optional.empty()
                : Optional.of(new Finding(
                        "the last move or restore of volume %s failed: %s".formatted(name, error),
                        "remove the cause, and repeat it: panal volume move %1$s NODE, or panal volume restore %1$s"
                                .formatted(name)));
    }

    private static Optional<Finding> backup(JsonObject volume, Instant now) {
        String name = volume.text("Name");
        String good = volume.has("LastGoodBackup")
                ? "the last good one is from "
                        + Text.ago(volume.text("LastGoodBackup.At"), now).toLowerCase(Locale.ROOT)
                : "there is no good one";
        String error = volume.text("LastBackup.Error");
        if (!error.isEmpty()) {
            return Optional.of(new Finding(
                    "the last backup of volume %s failed, and %s: %s".formatted(name, good, error),
                    "remove the cause, then: panal volume backup " + name));
        }
        boolean isOverdue = volume.has("BackupDueAt")
                && Instant.parse(volume.text("BackupDueAt"))
                        .plus(BACKUP_TIMEOUT)
                        .isBefore(now);
        return isOverdue
                ? Optional.of(new Finding(
                        "the backup of volume %s is overdue: %s".formatted(name, good), "panal volume backup " + name))
                : Optional.empty();
    }
}
