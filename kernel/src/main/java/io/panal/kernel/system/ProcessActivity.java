package io.panal.kernel.system;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.stream.Stream;

/// What a process has done so far, in steps so large that an idle process stays the same for minutes.
///
/// @param cpuSteps processor time in quarters of a second
/// @param diskSteps bytes read from and written to disks, in MiB
public record ProcessActivity(long cpuSteps, long diskSteps) {
    private static final Duration CPU_STEP = Duration.ofMillis(250);

    /// @return zeros for a process that has ended
    public static ProcessActivity of(ProcessHandle process) {
        Duration cpu = process.info().totalCpuDuration().orElse(Duration.ZERO);
        return new ProcessActivity(cpu.dividedBy(CPU_STEP), diskBytes(process.pid()) >> 20);
    }

    /// Source: proc_pid_io(5). A kernel without this accounting has no such file.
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
