package io.panal.containers.store;

import io.panal.containers.plan.HealthPlan;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/// The parsed configuration of an image: platform, layers, and defaults for containers.
///
/// @param id the digest of this configuration, which Docker shows as the image ID
/// @param layers the digests of the uncompressed layers, lowest first
/// @param volumes the paths for which containers get a volume
/// @param ports the exposed ports as the image's author wrote them; parsed by [io.panal.api.text.ExposedPorts]
/// @param steps the number of history entries; the history itself is available only from
///     [ImageStore#readConfigurationJson]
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
    /// An image's defaults for a container's process: `ENTRYPOINT`, `CMD`, `ENV`, `WORKDIR`, `USER` and
    /// `STOPSIGNAL`.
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
