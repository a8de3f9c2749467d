package io.panal.machines.virtual;

import io.panal.machines.host.Polling;
import io.panal.machines.store.MachineFolder;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;

/// The QEMU process of a machine's folder, independent of the record.
public record QemuProcess(MachineFolder folder) {
    private static final Duration EXIT_TIMEOUT = Duration.ofSeconds(10);
    private static final Duration POLL_INTERVAL = Duration.ofMillis(50);

    Path pidFile() {
        return folder.path().resolve("qemu.pid");
    }

    Path disk() {
        return folder.path().resolve("disk.qcow2");
    }

    /// Another process may have the stored id by now, so its command line must contain the machine's disk.
    Optional<ProcessHandle> find() throws IOException {
        try {
            var pid = Files.readString(pidFile()).strip();
            var commandLine = Files.readString(Path.of("/proc", pid.isEmpty() ? "none" : pid, "cmdline"));
            return commandLine.contains(disk().toString()) ? ProcessHandle.of(Long.parseLong(pid)) : Optional.empty();
        } catch (NoSuchFileException gone) {
            return Optional.empty();
        }
    }

    boolean awaitExit(Duration timeout) throws IOException {
        return Polling.awaitCondition(() -> find().isEmpty(), timeout, POLL_INTERVAL);
    }

    /// Kills the process; does nothing if there is none.
    public void kill() throws IOException {
        find().ifPresent(ProcessHandle::destroyForcibly);
        awaitExit(EXIT_TIMEOUT);
    }
}
