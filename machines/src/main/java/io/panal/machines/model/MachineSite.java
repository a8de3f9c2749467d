package io.panal.machines.model;

import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import java.util.zip.CRC32;

/// Where machines are stored, and which daemon runs in them.
///
/// @param storage     directory of this storage's machines, absolute
/// @param daemon      the command that each machine's first process keeps running; the engine's flags are appended
/// @param visible     host paths that the daemon needs; each machine can read them at the same place
/// @param environment added to the daemon's environment
public record MachineSite(
        Path storage, List<String> daemon, List<Path> visible, Map<String, String> environment, SiteLimits limits) {
    /// The default storage, without MACHINE_STORAGE_PATH and `--storage-path`.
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

    /// Machines without common limits.
    public MachineSite(Path storage, List<String> daemon, List<Path> visible, Map<String, String> environment) {
        this(storage, daemon, visible, environment, SiteLimits.none());
    }

    /// Machines that run the daemon of this installation of Panal, with the Java of this process.
    ///
    /// @param home the installation's directory with the launcher `panal`, which the launcher passes as PANAL_HOME
    public static MachineSite forInstallation(Path storage, Path home) {
        var java = Path.of(System.getProperty("java.home"));
        List<String> daemon = List.of(home.resolve("panal").toString(), "daemon", "--ip-forward-no-drop");
        return new MachineSite(storage, daemon, List.of(home, java), Map.of("JAVA_HOME", java.toString()));
    }

    /// The same machines with limits, which apply from each machine's next start.
    public MachineSite withLimits(SiteLimits desired) {
        return new MachineSite(storage, daemon, visible, environment, desired);
    }

    /// The same machines with more programs, if the directory exists when they start.
    ///
    /// @param tools the directory as `panal_machine_tools` of `setup/host.sh` fills it
    public MachineSite withTools(Path tools) {
        var variables = new HashMap<>(environment);
        variables.put("PANAL_TOOLS", tools.toString());
        var paths = Stream.concat(visible.stream(), Stream.of(tools)).toList();
        return new MachineSite(storage, daemon, paths, variables, limits);
    }

    /// A prefix for this storage's kernel objects, different for each storage on a host.
    public String key() {
        if (storage.equals(DEFAULT_STORAGE)) {
            return "panal-machines";
        }
        var checksum = new CRC32();
        checksum.update(storage.toString().getBytes(StandardCharsets.UTF_8));
        return "panal-machines-%08x".formatted(checksum.getValue());
    }

    /// The directory for state that ends with a reboot: runc's state, process ids, locks.
    public Path runDirectory() {
        return Path.of("/run", key());
    }
}
