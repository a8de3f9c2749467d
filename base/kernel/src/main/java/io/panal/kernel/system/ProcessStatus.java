package io.panal.kernel.system;

import java.io.FileInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.Optional;

/// A snapshot of a process's state. Source: proc_pid_stat(5).
///
/// @param parent the parent's PID
/// @param isHeld whether the process is stopped, frozen, or in uninterruptible sleep
/// @param hasEnded whether all threads have exited, so that the process only waits to be reaped
public record ProcessStatus(int pid, int parent, boolean isHeld, boolean hasEnded) {
    /// The process flag `PF_EXITING` of the kernel's `sched.h`. The init process of a PID namespace stays in this
    /// state until the other processes are reaped.
    private static final int EXITING = 4;

    /// Reads the state of a process from `/proc`; empty if no process has the PID.
    public static Optional<ProcessStatus> of(int pid) {
        return read(pid, "stat").map(text -> {
            String[] fields = text.substring(text.lastIndexOf(") ") + 2).split(" ", 19);
            boolean isExiting = (Long.parseLong(fields[6]) & EXITING) != 0 && Integer.parseInt(fields[17]) <= 1;
            return new ProcessStatus(pid, Integer.parseInt(fields[1]), "TtD".contains(fields[0]), isExiting);
        });
    }

    /// Returns whether the process is in or below a cgroup with this name. The check detects a PID that has been
    /// reused by another process.
    public boolean isInCgroup(String name) {
        return read(pid, "cgroup").filter(groups -> groups.contains("/" + name)).isPresent();
    }

    /// Sends a signal to the process with this PID.
    ///
    /// @throws KernelException with `ESRCH` if the process no longer exists
    public void signal(int signal) throws KernelException {
        SystemCalls.kill(pid, signal);
    }

    /// Reads the first 4 KiB of a file in `/proc/PID`; empty if the process is gone.
    private static Optional<String> read(int pid, String file) {
        try (InputStream in = new FileInputStream("/proc/" + pid + "/" + file)) {
            return Optional.of(new String(in.readNBytes(4096), StandardCharsets.ISO_8859_1))
                    .filter(text -> !text.isEmpty());
        } catch (IOException gone) {
            return Optional.empty();
        }
    }
}
