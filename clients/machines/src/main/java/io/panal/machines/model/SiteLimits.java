package io.panal.machines.model;

/// The resource limits for all machines of a storage directory. Zero means unlimited.
///
/// @param together the CPU and memory limits for all machines combined
/// @param machineProcesses the maximum number of processes and threads per machine, including containers
public record SiteLimits(MachineLimits together, int machineProcesses) {
    /// Returns limits that restrict neither CPU, memory nor the number of processes.
    public static SiteLimits none() {
        return new SiteLimits(MachineLimits.none(), 0);
    }

    /// Returns the process limit for all machines combined. The value is twice the per-machine limit, so a machine
    /// at the limit leaves room for the other machines.
    public int totalProcesses() {
        return 2 * machineProcesses;
    }
}
