package io.panal.kernel.system;

import java.io.FileInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.Optional;

/// What the kernel says about a process. Source: proc_pid_stat(5).
///
/// @param isHeld whether it is stopped, frozen, or in a call that nothing interrupts
/// @param hasEnded whether all its threads have exited, and it only waits to be reaped
public record ProcessStatus(int pid, int parent, boolean isHeld, boolean hasEnded) {
    /// `PF_EXITING` of the kernel's `sched.h`. The first process of a namespace stays so until the others are reaped.
    private static final int EXITING = 4;

    /// @return empty if there is no such process
    public static Optional<ProcessStatus> of(int pid) {
        return read(pid, "stat").map(text -> {
            String[] fields = text.substring(text.lastIndexOf(") ") + 2).split(" ", 19);
            boolean isExiting = (Long.parseLong(fields[6]) & EXITING) != 0 && Integer.parseInt(fields[17]) <= 1;
            return new ProcessStatus(pid, Integer.parseInt(fields[1]), "TtD".contains(fields[0]), isExiting);
        });
    }

    /// Whether it is in a control group with this name, or below one. Its id may have passed to another process.
    public boolean isInCgroup(String name) {
        return read(pid, "cgroup").filter(groups -> groups.contains("/" + name)).isPresent();
    }

    public void signal(int signal) throws KernelException {
        SystemCalls.kill(pid, signal);
    }

    private static Optional<String> read(int pid, String file) {
        try (InputStream in = new FileInputStream("/proc/" + pid + "/" + file)) {
            return Optional.of(new String(in.readNBytes(4096), StandardCharsets.ISO_8859_1))
                    .filter(text -> !text.isEmpty());
        } catch (IOException gone) {
            return Optional.empty();
        }
    }
}
