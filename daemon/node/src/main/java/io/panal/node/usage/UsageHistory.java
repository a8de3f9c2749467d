package io.panal.node.usage;

import static io.panal.node.usage.UsageReport.GAP;
import static io.panal.node.usage.UsageReport.STEPS;

import io.panal.node.usage.UsageReport.Amount;
import io.panal.node.usage.UsageReport.Selector;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SequencedMap;
import java.util.stream.LongStream;

/// Stores one node's CPU and memory usage of the last hour: a ring buffer for the host, and a ring buffer of 2 KB
/// for each service that ran here.
final class UsageHistory {
    /// Limits the services with a history. Beyond the limit, the services that ran least recently are evicted.
    static final int SERVICES_MAX = 2000;

    /// The sequence number of the sample in each ring buffer slot, for detecting gaps.
    private final long[] steps = new long[STEPS];

    /// The whole host's CPU and memory samples.
    private final Ring host = new Ring();
    /// The CPU and memory samples of each service, least recently active first.
    private final SequencedMap<Owner, Ring> services = new LinkedHashMap<>();
    /// The ring buffers of pressure stall percentages, by resource name.
    private final Map<String, long[]> pressure = new HashMap<>();
    /// The sequence number of the latest sample.
    private long newest = Long.MIN_VALUE;

    /// Identifies the service to which measured usage is attributed.
    ///
    /// @param service the service's ID
    /// @param stack the service's stack; empty without a stack
    record Owner(String service, String stack) {}

    /// A ring buffer with an hour of CPU and memory samples.
    private static final class Ring {
        /// The CPU samples, in millionths of a core.
        final float[] cpu = new float[STEPS];
        /// The memory samples, in bytes.
        final float[] memory = new float[STEPS];
        /// The sequence number of the latest sample in this buffer.
        long newest;

        /// Stores the CPU and memory sample with the sequence number `step`.
        void put(long step, Amount amount) {
            cpu[slotOf(step)] = (float) amount.cpu();
            memory[slotOf(step)] = (float) amount.memory();
            newest = step;
        }
    }

    UsageHistory() {
        Arrays.fill(steps, Long.MIN_VALUE);
    }

    /// Stores the usage of the host and the services for a sampling interval, and evicts inactive services.
    synchronized void add(long step, Amount ofHost, Map<Owner, Amount> ofServices) {
        newest = step;
        steps[slotOf(step)] = step;
        host.put(step, ofHost);
        services.values().removeIf(ring -> ring.newest <= step - STEPS);
        for (Ring ring : services.values()) {
            ring.cpu[slotOf(step)] = 0;
            ring.memory[slotOf(step)] = 0;
        }
        ofServices.forEach((owner, amount) -> {
            Ring ring = services.computeIfAbsent(owner, _ -> new Ring());
            ring.put(step, amount);
            services.putLast(owner, ring);
        });
        while (services.size() > SERVICES_MAX) {
            services.pollFirstEntry();
        }
    }

    /// Stores the share of a sampling interval in which processes were stalled on a resource (PSI).
    synchronized void addPressure(long step, String resource, long percent) {
        pressure.computeIfAbsent(resource, _ -> new long[STEPS])[slotOf(step)] = percent;
    }

    /// Returns the history of the host, or the total history of the selected services, newest sample first.
    ///
    /// @param now the current sampling step, whose measurement may still be in progress
    synchronized UsageReport report(Selector question, long now) {
        long first = newest == now - 1 ? newest : now;
        List<Ring> rings = new ArrayList<>();
        Map<String, Amount> present = new HashMap<>();
        services.forEach((owner, ring) -> {
            if (question.includes(owner.service(), owner.stack())) {
                rings.add(ring);
                if (ring.newest == first) {
                    present.merge(owner.service(), totalAt(List.of(ring), first), Amount::plus);
                }
            }
        });
        List<Ring> selectedRings = question.equals(Selector.HOST) ? List.of(host) : rings;
        List<Long> cpu = new ArrayList<>();
        List<Long> memory = new ArrayList<>();
        for (long step = first; step > first - STEPS; step--) {
            boolean isMeasured = steps[slotOf(step)] == step;
            Amount amount = totalAt(selectedRings, step);
            cpu.add(isMeasured ? amount.cpu() : GAP);
            memory.add(isMeasured ? amount.memory() : GAP);
        }
        Map<String, List<Long>> waits = new HashMap<>();
        pressure.forEach((resource, ring) -> waits.put(
                resource,
                LongStream.range(0, STEPS)
                        .mapToObj(age -> ring[slotOf(first - age)])
                        .toList()));
        return new UsageReport(cpu, memory, present, question.equals(Selector.HOST) ? waits : Map.of());
    }

    /// Sums the CPU and memory samples with the sequence number `step` over several ring buffers.
    private static Amount totalAt(List<Ring> rings, long step) {
        long cpu = 0;
        long memory = 0;
        for (Ring ring : rings) {
            cpu += (long) ring.cpu[slotOf(step)];
            memory += (long) ring.memory[slotOf(step)];
        }
        return new Amount(cpu, memory);
    }

    /// Maps a sample's sequence number to a ring buffer index.
    private static int slotOf(long step) {
        return Math.floorMod(step, STEPS);
    }
}
