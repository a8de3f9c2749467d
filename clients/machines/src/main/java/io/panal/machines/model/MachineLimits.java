package io.panal.machines.model;

import io.panal.api.text.Sizes;
import java.math.BigDecimal;

/// The CPU, memory and disk limits of a machine. Zero means unlimited.
///
/// @param nanoCpus the CPU limit in billionths of a core
/// @param memoryBytes the memory limit for all processes of the machine together, including containers
/// @param diskBytes the size of the machine's own disk; with zero the machine shares the host's file system
public record MachineLimits(long nanoCpus, long memoryBytes, long diskBytes) {
    private static final long MEGABYTE = 1024L * 1024;
    private static final long MEMORY_BYTES_MIN = 256 * MEGABYTE;
    private static final long DISK_BYTES_MIN = 512 * MEGABYTE;
    private static final BigDecimal NANO_CPUS_PER_CORE = BigDecimal.valueOf(1_000_000_000L);

    /// Returns limits that restrict neither CPU, memory nor disk.
    public static MachineLimits none() {
        return new MachineLimits(0, 0, 0);
    }

    /// Parses the values of `--cpus`, `--memory` and `--disk-size`. An empty string means unlimited.
    ///
    /// @param cpus a decimal number of cores, at least 0.01; -1 means all cores, as in docker-machine
    /// @param memory a number of megabytes, or a size with a unit such as `512m` or `2g`; at least `256m`
    /// @param disk a size in the format of `memory`; at least `512m`
    /// @throws MachineFailure if a value is malformed or too small
    public static MachineLimits parse(String cpus, String memory, String disk) throws MachineFailure {
        var limits =
                new MachineLimits(parseNanoCpus(cpus), parseBytes("memory", memory), parseBytes("disk-size", disk));
        if (limits.memoryBytes > 0 && limits.memoryBytes < MEMORY_BYTES_MIN) {
            throw new MachineFailure(
                    "invalid value \"%s\" for memory: a machine needs at least 256m".formatted(memory));
        }
        if (limits.diskBytes > 0 && limits.diskBytes < DISK_BYTES_MIN) {
            throw new MachineFailure(
                    "invalid value \"%s\" for disk-size: a machine needs at least 512m".formatted(disk));
        }
        return limits;
    }

    /// Verifies that the CPU limit fits a host with the given number of cores, and returns these limits.
    ///
    /// @throws MachineFailure with Docker's message, if the host has too few cores
    public MachineLimits validateCpus(int cores) throws MachineFailure {
        if (BigDecimal.valueOf(nanoCpus).compareTo(NANO_CPUS_PER_CORE.multiply(BigDecimal.valueOf(cores))) > 0) {
            throw new MachineFailure(
                    "range of CPUs is from 0.01 to %d.00, as there are only %d CPUs available".formatted(cores, cores));
        }
        return this;
    }

    private static long parseNanoCpus(String text) throws MachineFailure {
        if (text.isEmpty() || text.equals("-1") || text.equals("0")) {
            return 0;
        }
        try {
            var nano = new BigDecimal(text).multiply(NANO_CPUS_PER_CORE).longValueExact();
            if (nano >= 10_000_000L) {
                return nano;
            }
        } catch (ArithmeticException | NumberFormatException notNumber) {
            throw new MachineFailure(invalidCpusMessage(text), notNumber);
        }
        throw new MachineFailure(invalidCpusMessage(text));
    }

    private static String invalidCpusMessage(String text) {
        return "invalid value \"%s\" for cpus: a number of cores such as 2 or 0.5, at least 0.01, or -1 for all"
                .formatted(text);
    }

    /// Parses the value of a size flag. A bare number counts megabytes, and an empty string yields zero.
    private static long parseBytes(String flagName, String text) throws MachineFailure {
        if (text.isEmpty()) {
            return 0;
        }
        return Sizes.parse(text.matches("[0-9.]+") ? text + "m" : text)
                .orElseThrow(
                        () -> new MachineFailure("invalid value \"%s\" for %s: megabytes, or a size such as 512m or 2g"
                                .formatted(text, flagName)));
    }

    /// Returns the memory limit in whole MiB, or zero if unlimited.
    public long memoryMegabytes() {
        return memoryBytes / MEGABYTE;
    }

    /// Returns the disk size in whole MiB, or zero if unlimited.
    public long diskMegabytes() {
        return diskBytes / MEGABYTE;
    }
}
