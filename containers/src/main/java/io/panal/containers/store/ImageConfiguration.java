package io.panal.containers.store;

import io.panal.containers.plan.HealthPlan;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/// The configuration of an image: what it contains, and defaults for its containers.
///
/// @param id digest of this configuration, which Docker shows as the image's id
/// @param layers digests of the uncompressed layers, lowest first
/// @param volumes paths for which containers get a volume
/// @param ports the ports, as the image's maker wrote them; [io.panal.core.text.ExposedPorts] reads them
/// @param steps the length of its history, which only [ImageStore#readConfigurationJson] has
public record ImageConfiguration(
        String id,
        String architecture,
        String operatingSystem,
        String created,
        List<String> layers,
        ImageProcess process,
        List<String> ports,
        List<String> volumes,
        Map<String, String> labels,
        Optional<HealthPlan> health,
        int steps) {
    /// Defaults for a container's process.
    public record ImageProcess(
            List<String> entrypoint,
            List<String> command,
            List<String> environment,
            String directory,
            String user,
            String stopSignal) {
        public ImageProcess {
            entrypoint = List.copyOf(entrypoint);
            command = List.copyOf(command);
            environment = List.copyOf(environment);
        }
    }

    public ImageConfiguration {
        layers = List.copyOf(layers);
        ports = List.copyOf(ports);
        volumes = List.copyOf(volumes);
        labels = Map.copyOf(labels);
    }
}
