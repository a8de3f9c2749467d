package io.panal.web.play;

import io.panal.machines.model.MachineUsage;
import io.panal.web.play.SessionView.Load;

/// Computes a machine's current CPU usage from successive readings of the cumulative CPU time.
final class CpuUsageMeter {
    /// The machine's cumulative CPU time at the previous sample; -1 before the first sample.
    private long cpuNanos = -1;
    /// The `System.nanoTime()` of the previous sample.
    private long readAt;

    /// Returns the memory usage, and the average cores used since the previous sample; 0 cores for the first
    /// sample.
    synchronized Load sample(MachineUsage usage) {
        long now = System.nanoTime();
        boolean isFirst = cpuNanos < 0 || usage.cpuNanos() < cpuNanos;
        double cores = isFirst || now == readAt ? 0 : (usage.cpuNanos() - cpuNanos) / (double) (now - readAt);
        cpuNanos = usage.cpuNanos();
        readAt = now;
        return new Load(Math.round(cores * 1000) / 1000.0, usage.memoryBytes());
    }
}
