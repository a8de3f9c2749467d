package io.panal.machines.model;

/// What the machines of one storage may use of their host; zero is no limit.
///
/// @param together         processors and memory of all machines together
/// @param machineProcesses processes and threads of one machine, including its containers
public record SiteLimits(MachineLimits together, int machineProcesses) {
    public static SiteLimits none() {
        return new SiteLimits(MachineLimits.none(), 0);
    }

    /// The processes of all machines together. One machine that reaches its limit leaves room for the others.
    public int totalProcesses() {
        return 2 * machineProcesses;
    }
}
