package io.panal.node.usage;

import static io.panal.node.usage.UsageReport.GAP;
import static io.panal.node.usage.UsageReport.STEPS;

import io.panal.api.model.Node;
import io.panal.api.text.Printable;
import io.panal.kernel.system.PressureMeter.Resource;
import io.panal.node.usage.UsageReport.Amount;
import java.util.Arrays;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/// Adds up the nodes' usage reports on arrival, so that a manager never holds all reports at once.
final class UsageAggregator {
    /// The total CPU usage per time step in millionths of a core, newest first.
    private final long[] cpu = new long[STEPS];
    /// The total memory usage per time step in bytes, newest first.
    private final long[] memory = new long[STEPS];
    /// The number of nodes with a measurement per time step, newest first.
    private final int[] reportingNodeCounts = new int[STEPS];
    /// The latest CPU and memory usage, by node ID.
    private final Map<String, Amount> nodes = new HashMap<>();
    /// The CPU and memory usage summed over all nodes, by service ID.
    private final Map<String, Amount> services = new HashMap<>();
    /// The nodes without a report, each with the reason.
    private final Map<Node, String> missingNodes = new LinkedHashMap<>();
    /// The highest pressure stall percentage of any node per time step, by resource name.
    private final Map<String, long[]> pressure = new HashMap<>();
    /// The services to include; other IDs in a node's report are ignored.
    private final Set<String> knownServiceIds;

    /// Creates an aggregate in which every queried node is still missing.
    ///
    /// @param knownServiceIds the IDs of the services to include; a node cannot add other services
    UsageAggregator(List<Node> queriedNodes, Set<String> knownServiceIds) {
        this.knownServiceIds = knownServiceIds;
        queriedNodes.forEach(node -> missingNodes.put(node, "it did not respond in time"));
    }

    /// Merges a node's CPU, memory and pressure history into the totals.
    synchronized void add(Node node, UsageReport report) {
        missingNodes.remove(node);
        for (int step = 0; step < STEPS; step++) {
            if (report.cpu().get(step) != GAP) {
                cpu[step] += report.cpu().get(step);
                memory[step] += report.memory().get(step);
                reportingNodeCounts[step]++;
            }
        }
        for (Resource resource : Resource.values()) {
            List<Long> waits = report.pressure().getOrDefault(resource.word(), List.of());
            if (waits.size() == STEPS) {
                long[] worst = pressure.computeIfAbsent(resource.word(), _ -> new long[STEPS]);
                Arrays.setAll(worst, at -> Math.clamp(report.cpu().get(at) == GAP ? 0 : waits.get(at), worst[at], 100));
            }
        }
        if (report.cpu().getFirst() != GAP) {
            nodes.put(
                    node.id().value(),
                    new Amount(report.cpu().getFirst(), report.memory().getFirst()));
        }
        report.services().forEach((id, amount) -> {
            if (knownServiceIds.contains(id)) {
                services.merge(id, amount, Amount::plus);
            }
        });
    }

    /// Records why a node has delivered no usage report.
    synchronized void markMissing(Node node, String reason) {
        missingNodes.put(node, Printable.line(reason, 200));
    }

    /// Writes the totals to a JSON response, in cores and bytes, oldest sample first, with null where no node has
    /// measured.
    synchronized void writeTo(ObjectNode response) {
        ArrayNode cores = response.putArray("Cpu");
        ArrayNode bytes = response.putArray("Memory");
        ArrayNode counts = response.putArray("Measuring");
        ObjectNode waits = response.putObject("Pressure");
        for (int step = STEPS - 1; step >= 0; step--) {
            counts.add(reportingNodeCounts[step]);
            for (var worst : pressure.entrySet()) {
                waits.withArrayProperty(worst.getKey())
                        .add(reportingNodeCounts[step] == 0 ? null : worst.getValue()[step]);
            }
            if (reportingNodeCounts[step] == 0) {
                cores.addNull();
                bytes.addNull();
            } else {
                cores.add(cpu[step] / 1e6);
                bytes.add(memory[step]);
            }
        }
        write(nodes, response.putObject("Nodes"));
        write(services, response.putObject("Services"));
        ArrayNode others = response.putArray("Silent");
        missingNodes.forEach((node, reason) -> others.addObject()
                .put("ID", node.id().value())
                .put("Hostname", node.hostname())
                .put("Error", reason));
    }

    /// Writes the usage of each node or service ID as JSON, in cores and bytes.
    private static void write(Map<String, Amount> amounts, ObjectNode to) {
        amounts.forEach(
                (id, amount) -> to.putObject(id).put("Cpu", amount.cpu() / 1e6).put("Memory", amount.memory()));
    }
}
