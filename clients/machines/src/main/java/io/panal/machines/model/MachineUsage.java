package io.panal.machines.model;

/// The CPU and memory usage of a running machine.
///
/// @param cpuNanos the CPU time on all cores since the machine started
/// @param memoryBytes the current memory usage
public record MachineUsage(long cpuNanos, long memoryBytes) {}
