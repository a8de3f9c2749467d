package io.panal.machines.virtual;

import io.panal.machines.host.Polling;
import io.panal.machines.store.MachineFolder;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;

/// Finds and kills a machine's QEMU process using only the machine's folder, without the stored configuration.
public record QemuProcess(MachineFolder folder) {
    /// The longest wait for QEMU to exit after SIGKILL.
    private static final Duration EXIT_TIMEOUT = Duration.ofSeconds(10);
    /// The pause between checks whether QEMU has exited.
    private static final Duration POLL_INTERVAL = Duration.ofMillis(50);

    Path pidFile() {
        return folder.path().resolve("qemu.pid");
    }

    /// Returns the path of the virtual machine's qcow2 disk.
    Path disk() {
        return folder.path().resolve("disk.qcow2");
    }

    /// Returns the running QEMU process that the PID file names, if any. The PID may have been reused, so the
    /// process's command line must contain the machine's disk.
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

    /// Kills the QEMU process, if running, and waits up to ten seconds for the exit.
    public void kill() throws IOException {
        find().ifPresent(ProcessHandle::destroyForcibly);
        awaitExit(EXIT_TIMEOUT);
    }
}
