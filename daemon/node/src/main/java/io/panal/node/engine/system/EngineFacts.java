package io.panal.node.engine.system;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Supplier;

/// Describes this daemon for `docker version` and `docker info`.
///
/// @param engineId this host's ID, which is stable across restarts
/// @param version the version of Panal
/// @param build the commit and time of the build
/// @param dataRoot the directory for data that must survive a reboot
/// @param settings the source of the current settings
public record EngineFacts(
        String engineId,
        String version,
        BuildFacts build,
        Version containerdVersion,
        Version runcVersion,
        Path dataRoot,
        Supplier<Settings> settings) {
    /// The version of a program that may be upgraded while the daemon runs.
    public interface Version {
        /// Returns the current version number.
        String read() throws IOException;
    }

    /// The daemon settings in `docker info` that may change while the daemon runs.
    ///
    /// @param labels the engine labels
    /// @param insecureRegistries the hosts and address ranges that may use plain HTTP
    /// @param registryMirrors the URLs of Docker Hub mirrors
    /// @param proxies the proxy settings by environment variable, such as `HTTP_PROXY`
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
