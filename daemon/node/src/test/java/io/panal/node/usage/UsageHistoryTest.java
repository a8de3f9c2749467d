package io.panal.node.usage;

import static io.panal.node.usage.UsageReport.GAP;
import static io.panal.node.usage.UsageReport.STEPS;
import static org.assertj.core.api.Assertions.assertThat;

import io.panal.api.model.Id;
import io.panal.api.model.Node;
import io.panal.node.usage.UsageHistory.Owner;
import io.panal.node.usage.UsageReport.Amount;
import io.panal.node.usage.UsageReport.Selector;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/// Tests the hour-long history of a node's CPU and memory usage, and the aggregation across nodes.
class UsageHistoryTest {
    private static final Owner WEB = new Owner("web", "shop");
    private static final Owner DB = new Owner("db", "shop");
    private static final Amount HOST = new Amount(500_000, 4096);

    private final UsageHistory history = new UsageHistory();

    @Test
    void aMissedStepIsAGapAndAStoppedServiceUsesNothing() {
        history.add(1, HOST, Map.of(WEB, new Amount(1, 10), DB, new Amount(2, 20)));
        history.add(3, HOST, Map.of(DB, new Amount(4, 40)));

        assertThat(history.report(new Selector("web", ""), 3).memory()).startsWith(0L, GAP, 10L, GAP);
        assertThat(history.report(new Selector("", "shop"), 4).cpu()).startsWith(4L, GAP, 3L, GAP);
        assertThat(history.report(Selector.HOST, 3).services()).containsOnlyKeys("db");
        assertThat(history.report(Selector.HOST, 5).memory()).startsWith(GAP, GAP, 4096L);
    }

    @Test
    void samplesOfThePreviousHourDoNotReappear() {
        history.add(1, HOST, Map.of(WEB, new Amount(1, 10)));
        history.add(2, HOST, Map.of(WEB, new Amount(1, 10)));
        history.add(3, HOST, Map.of(WEB, new Amount(1, 10)));
        history.add(2 + STEPS, HOST, Map.of());

        assertThat(history.report(new Selector("web", ""), 2 + STEPS).memory())
                .startsWith(0L, GAP)
                .endsWith(GAP, 10L);
    }

    @Test
    void aFullHistoryEvictsStoppedServices() {
        history.add(1, HOST, Map.of(WEB, new Amount(1, 10)));
        Map<Owner, Amount> many = new HashMap<>();
        for (int i = 0; i < UsageHistory.SERVICES_MAX; i++) {
            many.put(new Owner("s" + i, ""), new Amount(1, 1));
        }
        history.add(2, HOST, many);

        assertThat(history.report(Selector.HOST, 2).services()).hasSize(UsageHistory.SERVICES_MAX);
        assertThat(history.report(new Selector("web", ""), 2).memory()).startsWith(0L, 0L);
    }

    @Test
    void theAggregateListsNodesThatDidNotReport() {
        List<Node> nodes = List.of("a", "b", "late", "old").stream()
                .map(id -> Node.create(new Id<>(id), Node.Role.WORKER, "10.0.0.1"))
                .toList();
        history.add(1, HOST, Map.of(WEB, new Amount(1, 10), DB, new Amount(2, 20)));
        var aggregate = new UsageAggregator(nodes, Set.of("web"));
        aggregate.add(nodes.get(0), history.report(Selector.HOST, 1));
        aggregate.add(nodes.get(1), history.report(Selector.HOST, 1));
        aggregate.markMissing(nodes.get(3), "this node does not know streams of kind usage");
        ObjectNode json = JsonNodeFactory.instance.objectNode();
        aggregate.writeTo(json);

        assertThat(json.get("Cpu").toString()).endsWith("null,1.0]");
        assertThat(json.get("Services").propertyNames()).containsExactly("web");
        assertThat(json.at("/Services/web/Memory").asLong()).isEqualTo(20);
        assertThat(json.get("Silent").findValuesAsString("ID")).containsExactly("late", "old");
    }
}
