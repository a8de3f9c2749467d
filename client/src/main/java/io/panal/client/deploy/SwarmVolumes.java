package io.panal.client.deploy;

import io.panal.client.engine.EngineClient;
import io.panal.client.engine.RefusedException;
import io.panal.client.json.JsonObject;
import io.panal.core.access.Operation;
import io.panal.core.text.Sizes;
import java.io.IOException;
import java.util.List;
import java.util.Optional;

/// Lists and describes the swarm's pinned (node-bound) volumes, for the stack commands.
public final class SwarmVolumes {
    private SwarmVolumes() {}

    /// Fetches the volumes that the swarm has pinned to a node.
    ///
    /// @return empty if the daemon does not track volume locations, like Docker
    public static Optional<List<JsonObject>> list(EngineClient engine) throws IOException {
        try {
            return Optional.of(engine.list(Operation.VOLUME_LIST).stream()
                    .filter(volume -> !volume.text("NodeID").isEmpty())
                    .toList());
        } catch (RefusedException refused) {
            if (refused.isNotFound()) {
                return Optional.empty();
            }
            throw refused;
        }
    }

    /// Returns a sentence with a volume's node and size, such as `volume shop_db is on worker-2 (12MB)`.
    public static String describeLocation(JsonObject volume) {
        long bytes = volume.number("SizeBytes");
        return "volume %s is on %s%s"
                .formatted(
                        volume.text("Name"),
                        volume.text("Hostname"),
                        bytes == 0 ? "" : " (" + Sizes.decimal(bytes) + ")");
    }

    /// Returns the names of the volumes that a service spec mounts, with template placeholders unexpanded.
    public static List<String> mountedVolumeNames(JsonObject spec) {
        return spec.trees("TaskTemplate.ContainerSpec.Mounts").stream()
                .filter(mount -> mount.text("Type").equals("volume"))
                .map(mount -> mount.text("Source"))
                .filter(name -> !name.isEmpty())
                .toList();
    }
}
