package io.panal.kernel.system;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.stream.Stream;

/// A process's total CPU time and disk I/O, rounded so coarsely that the value of an idle process stays equal for
/// minutes.
///
/// @param cpuSteps the CPU time in quarters of a second
/// @param diskSteps the bytes read from and written to disks, in MiB
public record ProcessActivity(long cpuSteps, long diskSteps) {
    /// The unit to which a process's CPU time is rounded down, so that an idle process shows no change.
    private static final Duration CPU_STEP = Duration.ofMillis(250);

    /// Measures a process's CPU time and disk I/O so far; zeros for a process that has exited.
    public static ProcessActivity of(ProcessHandle process) {
        Duration cpu = process.info().totalCpuDuration().orElse(Duration.ZERO);
        return new ProcessActivity(cpu.dividedBy(CPU_STEP), diskBytes(process.pid()) >> 20);
    }

    /// Returns the bytes that a process has read from and written to disks; zero if the process has exited or the
    /// kernel lacks I/O accounting. Source: proc_pid_io(5).
    private static long diskBytes(long pid) {
        try {
            return Stream.of(Files.readString(Path.of("/proc/%d/io".formatted(pid)))
                            .split("\n"))
                    .filter(line -> line.startsWith("read_bytes: ") || line.startsWith("write_bytes: "))
                    .mapToLong(line -> Long.parseLong(line.substring(line.indexOf(' ') + 1)))
                    .sum();
        } catch (IOException _) {
            return 0;
        }
    }
}
