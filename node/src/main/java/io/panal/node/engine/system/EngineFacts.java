package io.panal.node.engine.system;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Supplier;

/// Facts about this daemon, for `version` and `info`.
///
/// @param engineId this host's id, kept over restarts
/// @param version version of Panal
/// @param build commit and time of the build
/// @param containerdVersion version of containerd
/// @param runcVersion version of runc
/// @param dataRoot directory that must survive a reboot
/// @param settings present settings
public record EngineFacts(
        String engineId,
        String version,
        BuildFacts build,
        String containerdVersion,
        String runcVersion,
        Path dataRoot,
        Supplier<Settings> settings) {
    /// Settings that may change while the daemon runs.
    ///
    /// @param labels engine labels
    /// @param insecureRegistries hosts and ranges that may use plain HTTP
    /// @param registryMirrors URLs of mirrors of Docker Hub
    /// @param proxies the proxies, by the names of their variables, such as `HTTP_PROXY`
    public record Settings(
            Map<String, String> labels,
            List<String> insecureRegistries,
            List<String> registryMirrors,
            Map<String, String> proxies) {
        public Settings {
            labels = new TreeMap<>(labels);
            insecureRegistries = List.copyOf(insecureRegistries);
            registryMirrors = List.copyOf(registryMirrors);
            proxies = Map.copyOf(proxies);
        }
    }
}
