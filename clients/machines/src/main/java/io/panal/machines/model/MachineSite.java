package io.panal.machines.model;

import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import java.util.zip.CRC32;

/// The configuration shared by all machines of a storage directory: the location, the daemon to run, and common
/// limits.
///
/// @param storage the absolute path of the storage directory
/// @param daemon the command that each machine's init process keeps running; the engine flags are appended
/// @param visible the host paths that the daemon needs, readable at the same location in each machine
/// @param environment the additional environment variables of the daemon
public record MachineSite(
        Path storage, List<String> daemon, List<Path> visible, Map<String, String> environment, SiteLimits limits) {
    /// The storage directory that is used if neither `MACHINE_STORAGE_PATH` nor `--storage-path` is set.
    public static final Path DEFAULT_STORAGE = Path.of("/var/lib/panal-machines");

    public MachineSite {
        storage = storage.toAbsolutePath().normalize();
        daemon = List.copyOf(daemon);
        visible = List.copyOf(visible);
        environment = Map.copyOf(environment);
        if (daemon.isEmpty()) {
            throw new IllegalStateException("no daemon command");
        }
    }

    /// Creates a configuration without limits on the combined resource use of the machines.
    public MachineSite(Path storage, List<String> daemon, List<Path> visible, Map<String, String> environment) {
        this(storage, daemon, visible, environment, SiteLimits.none());
    }

    /// Returns a configuration whose machines run the daemon of this Panal installation, on the Java runtime of
    /// this process.
    ///
    /// @param home the installation directory that contains the `panal` launcher, which the launcher passes as
    ///     `PANAL_HOME`
    public static MachineSite forInstallation(Path storage, Path home) {
        var java = Path.of(System.getProperty("java.home"));
        List<String> daemon = List.of(home.resolve("panal").toString(), "daemon", "--ip-forward-no-drop");
        return new MachineSite(storage, daemon, List.of(home, java), Map.of("JAVA_HOME", java.toString()));
    }

    /// Returns a copy with the given resource limits, which apply from each machine's next start.
    public MachineSite withLimits(SiteLimits desired) {
        return new MachineSite(storage, daemon, visible, environment, desired);
    }

    /// Returns a copy that makes a directory of additional programs available in the machines, provided that the
    /// directory exists when a machine starts.
    ///
    /// @param tools the directory that `panal_machine_tools` in `setup/host.sh` fills
    public MachineSite withTools(Path tools) {
        var variables = new HashMap<>(environment);
        variables.put("PANAL_TOOLS", tools.toString());
        var paths = Stream.concat(visible.stream(), Stream.of(tools)).toList();
        return new MachineSite(storage, daemon, paths, variables, limits);
    }

    /// Returns the name prefix for the kernel objects of these machines. The prefix differs for each storage
    /// directory on a host.
    public String key() {
        if (storage.equals(DEFAULT_STORAGE)) {
            return "panal-machines";
        }
        var checksum = new CRC32();
        checksum.update(storage.toString().getBytes(StandardCharsets.UTF_8));
        return "panal-machines-%08x".formatted(checksum.getValue());
    }

    /// Returns the directory under `/run` for state that ends with a reboot: runc's state, PID files and locks.
    public Path runDirectory() {
        return Path.of("/run", key());
    }
}
