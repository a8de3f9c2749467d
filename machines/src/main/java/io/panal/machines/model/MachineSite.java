package io.panal.machines.model;

import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.zip.CRC32;

/// Where machines are stored, and which daemon runs in them.
///
/// @param storage     directory of this storage's machines, absolute
/// @param daemon      the command that each machine's first process keeps running; the engine's flags are appended
/// @param visible     host paths that the daemon needs; each machine can read them at the same place
/// @param environment added to the daemon's environment
public record MachineSite(Path storage, List<String> daemon, List<Path> visible, Map<String, String> environment) {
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

    /// Machines that run the daemon of this installation of Panal, with the Java of this process.
    ///
    /// @param home the installation's directory with the launcher `panal`, which the launcher passes as PANAL_HOME
    public static MachineSite installed(Path storage, Path home) {
        var java = Path.of(System.getProperty("java.home"));
        return new MachineSite(
                storage,
                List.of(home.resolve("panal").toString(), "daemon", "--ip-forward-no-drop"),
                List.of(home, java),
                Map.of("JAVA_HOME", java.toString()));
    }

    /// A prefix for this storage's kernel objects, different for each storage on a host.
    public String key() {
        if (storage.equals(DEFAULT_STORAGE)) {
            return "panal-machines";
        }
        var sum = new CRC32();
        sum.update(storage.toString().getBytes(StandardCharsets.UTF_8));
        return "panal-machines-%08x".formatted(sum.getValue());
    }

    /// The directory for state that ends with a reboot: runc's state, process ids, locks.
    public Path runDirectory() {
        return Path.of("/run", key());
    }
}
