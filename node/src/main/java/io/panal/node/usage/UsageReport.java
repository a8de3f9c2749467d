package io.panal.node.usage;

import java.time.Duration;
import java.util.List;
import java.util.Map;

/// A node's answer to a manager. Processor use is in millionths of a core, memory in bytes.
///
/// Its lists count steps back from now, so that the nodes' clocks need not agree.
///
/// @param cpu the newest first; [#GAP] where the node did not measure
/// @param services what each service that was asked for uses now, by id
/// @param pressure by resource, the percentage of each step in which some process has waited; only of a host
public record UsageReport(
        List<Long> cpu, List<Long> memory, Map<String, Amount> services, Map<String, List<Long>> pressure) {
    public static final Duration STEP = Duration.ofSeconds(15);
    public static final int STEPS = 240;
    public static final long GAP = -1;

    /// More than any node has, and little enough that sums do not overflow.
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

    public record Amount(long cpu, long memory) {
        public Amount {
            if (cpu < 0 || memory < 0 || cpu > AMOUNT_MAX || memory > AMOUNT_MAX) {
                throw new IllegalArgumentException("no node uses %d and %d".formatted(cpu, memory));
            }
        }

        Amount plus(Amount other) {
            return new Amount(Math.min(AMOUNT_MAX, cpu + other.cpu), Math.min(AMOUNT_MAX, memory + other.memory));
        }
    }

    /// Whose history is wanted: that of a service, of a stack, or with both empty of the whole host.
    ///
    /// @param service its id
    public record Selector(String service, String stack) {
        public static final Selector HOST = new Selector("", "");

        public boolean includes(String id, String stackName) {
            return (service.isEmpty() || service.equals(id)) && (stack.isEmpty() || stack.equals(stackName));
        }
    }
}
