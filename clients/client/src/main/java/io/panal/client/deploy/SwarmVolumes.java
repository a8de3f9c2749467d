package io.panal.client.deploy;

import io.panal.api.reason.PreflightText;
import io.panal.api.reason.ServiceText;
import io.panal.api.request.Operation;
import io.panal.api.text.Sizes;
import io.panal.client.engine.EngineClient;
import io.panal.client.engine.RefusedException;
import io.panal.client.view.ServiceSpecView;
import io.panal.client.view.VolumeView;
import java.io.IOException;
import java.util.List;
import java.util.Optional;

/// Lists and describes the swarm's pinned (node-bound) volumes, for the stack commands.
public final class SwarmVolumes {
    private SwarmVolumes() {}

    /// Fetches the volumes that the swarm has pinned to a node.
    ///
    /// @return empty if the daemon does not track volume locations, like Docker
    public static Optional<List<VolumeView>> list(EngineClient engine) throws IOException {
        try {
            return Optional.of(VolumeView.listOf(engine.list(Operation.VOLUME_LIST)).stream()
                    .filter(volume -> !volume.nodeId().isEmpty())
                    .toList());
        } catch (RefusedException refused) {
            if (refused.isNotFound()) {
                return Optional.empty();
            }
            throw refused;
        }
    }

    /// Returns a sentence with a volume's node and size, such as `volume shop_db is on worker-2 (12MB)`.
    public static String describeLocation(VolumeView volume) {
        long bytes = volume.sizeBytes();
        return bytes == 0
                ? ServiceText.VOLUME_IS_ON.format(volume.name(), volume.hostname())
                : PreflightText.VOLUME_OF_SIZE_IS_ON.format(volume.name(), volume.hostname(), Sizes.decimal(bytes));
    }

    /// Returns the names of the volumes that a service spec mounts, with template placeholders unexpanded.
    public static List<String> mountedVolumeNames(ServiceSpecView spec) {
        return spec.mounts().stream()
                .filter(mount -> mount.type().equals("volume"))
                .map(mount -> mount.source())
                .filter(name -> !name.isEmpty())
                .toList();
    }
}
