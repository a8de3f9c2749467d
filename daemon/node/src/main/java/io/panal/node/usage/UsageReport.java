package io.panal.node.usage;

import java.time.Duration;
import java.util.List;
import java.util.Map;

/// A node's usage history, sent to a manager. CPU usage is in millionths of a core, and memory in bytes.
///
/// The lists count sampling steps back from now, so that the nodes' clocks need not agree.
///
/// @param cpu the samples, newest first; [#GAP] where the node did not measure
/// @param services the current usage of each requested service, by ID
/// @param pressure the percentage of each step in which some process has waited, by resource; only in a host's
///     report
public record UsageReport(
        List<Long> cpu, List<Long> memory, Map<String, Amount> services, Map<String, List<Long>> pressure) {
    /// The interval between two samples of CPU and memory usage.
    public static final Duration STEP = Duration.ofSeconds(15);
    /// The number of samples in a history, which covers one hour.
    public static final int STEPS = 240;
    /// The value of a sample that was not measured.
    public static final long GAP = -1;

    /// Limits a reported CPU or memory value: more than any node has, and small enough that totals do not
    /// overflow.
    private static final long AMOUNT_MAX = 1L << 48;

    public UsageReport {
        cpu = List.copyOf(cpu);
        memory = List.copyOf(memory);
        services = Map.copyOf(services);
        pressure = Map.copyOf(pressure);
        if (cpu.size() != STEPS || memory.size() != STEPS) {
            throw new IllegalArgumentException("a report has %d steps".formatted(STEPS));
        }
        for (int step = 0; step < STEPS; step++) {
            if (cpu.get(step) != GAP) {
                var _ = new Amount(cpu.get(step), memory.get(step));
            }
        }
    }

    /// One sample of resource usage.
    ///
    /// @param cpu the CPU usage in millionths of a core
    /// @param memory the memory in bytes
    public record Amount(long cpu, long memory) {
        public Amount {
            if (cpu < 0 || memory < 0 || cpu > AMOUNT_MAX || memory > AMOUNT_MAX) {
                throw new IllegalArgumentException("no node uses %d and %d".formatted(cpu, memory));
            }
        }

        /// Adds two CPU and memory samples, capped to prevent overflow.
        Amount plus(Amount other) {
            return new Amount(Math.min(AMOUNT_MAX, cpu + other.cpu), Math.min(AMOUNT_MAX, memory + other.memory));
        }
    }

    /// Selects the usage history to report: a service's, a stack's, or the whole host's if both fields are empty.
    ///
    /// @param service the service's ID
    public record Selector(String service, String stack) {
        /// Selects the usage of the whole host, rather than of a service or stack.
        public static final Selector HOST = new Selector("", "");

        /// Returns whether the service with this ID and stack is selected.
        public boolean includes(String id, String stackName) {
            return (service.isEmpty() || service.equals(id)) && (stack.isEmpty() || stack.equals(stackName));
        }
    }
}
