package io.panal.node.usage;

import io.panal.api.codec.Codec;
import io.panal.api.model.Id;
import io.panal.api.model.Node;
import io.panal.api.model.Service;
import io.panal.api.model.Task;
import io.panal.api.model.TaskSpec;
import io.panal.core.store.View;
import io.panal.kernel.system.HeldLock;
import io.panal.node.usage.UsageReport.Selector;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.ToLongFunction;
import java.util.stream.Collectors;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/// Aggregates the nodes' CPU and memory usage on a manager, for charts.
///
/// Responses are cached, and the cache lifetime grows with the number of nodes queried. The cost of a chart
/// therefore depends on neither the number of nodes nor the number of clients.
public final class SwarmUsage {
    /// The base time limit for collecting the nodes' CPU and memory usage.
    private static final Duration TIMEOUT = Duration.ofSeconds(3);
    /// The extension of the usage query's time limit for each queried node.
    private static final Duration TIMEOUT_PER_NODE = Duration.ofMillis(5);
    /// The base time for which a response with the nodes' CPU and memory usage stays cached.
    private static final Duration CACHE_TTL = Duration.ofSeconds(5);
    /// The extra time, per queried node, for which the swarm's CPU and memory usage stays cached. Larger swarms
    /// are thus queried less often.
    private static final Duration CACHE_TTL_PER_NODE = Duration.ofMillis(250);
    private static final int CACHE_ENTRIES_MAX = 32;

    /// The largest swarm in which every node is asked for a service's CPU and memory usage. In a larger swarm,
    /// only the nodes with a known task of the service are asked.
    private static final int QUERY_ALL_NODES_MAX = 50;

    /// Fetches a node's CPU and memory history.
    private final NodeUsages usages;
    /// The recent usage responses by query, least recently used first.
    private final SequencedMap<Subject, CachedResponse> cache = new LinkedHashMap<>();

    /// Selects the nodes and the services whose usage is requested.
    ///
    /// @param node the single node to query; empty for all nodes
    public record Subject(Optional<Id<Node>> node, Selector question) {}

    /// A cached JSON response with an expiry, and the lock for refreshing the response.
    private static final class CachedResponse {
        /// Lets only a single client query the nodes for this cache entry.
        final ReentrantLock refreshLock = new ReentrantLock();
        /// The serialized CPU and memory usage response.
        byte[] json = new byte[0];
        /// The expiry of the cache entry, as a `System.nanoTime()` value.
        long untilNanos = System.nanoTime();
    }

    /// Creates an aggregator that queries the nodes through `usages`.
    public SwarmUsage(NodeUsages usages) {
        this.usages = usages;
    }

    /// Returns the usage of the last hour as JSON, in the format of docs/reference/dashboard.md. Queries the nodes
    /// unless a recent response is cached.
    public byte[] usageJson(View state, Subject subject) throws InterruptedException {
        CachedResponse response = cacheEntry(subject);
        try (var _ = HeldLock.lockInterruptibly(response.refreshLock)) {
            if (System.nanoTime() - response.untilNanos >= 0) {
                List<Service> services = services(state, subject.question());
                List<Node> nodes = nodesToQuery(state, subject, services);
                ObjectNode json = collect(nodes, services, subject.question());
                if (!subject.question().equals(Selector.HOST)) {
                    json.put("CpuLimit", totalLimit(state, services, TaskSpec.Limit::nanoCpus) / 1e9);
                    json.put("MemoryLimit", totalLimit(state, services, TaskSpec.Limit::memoryBytes));
                }
                response.json = Codec.JSON.write(json);
                response.untilNanos = System.nanoTime()
                        + CACHE_TTL
                                .plus(CACHE_TTL_PER_NODE.multipliedBy(nodes.size()))
                                .toNanos();
            }
            return response.json;
        }
    }

    /// Returns or creates a query's cache entry, and evicts the least recently used entry if necessary.
    private synchronized CachedResponse cacheEntry(Subject subject) {
        CachedResponse response = cache.computeIfAbsent(subject, _ -> new CachedResponse());
        cache.putLast(subject, response);
        if (cache.size() > CACHE_ENTRIES_MAX) {
            cache.pollFirstEntry();
        }
        return response;
    }

    /// Returns the services that a usage query selects by ID or stack.
    private static List<Service> services(View state, Selector question) {
        return state.services().all().stream()
                .filter(service -> question.includes(
                        service.id().value(), service.spec().labels().getOrDefault("com.docker.stack.namespace", "")))
                .toList();
    }

    /// Returns the nodes to query for usage. In a large swarm, a service or stack query reaches only the nodes
    /// with matching tasks.
    private static List<Node> nodesToQuery(View state, Subject subject, List<Service> services) {
        if (subject.node().isPresent()) {
            return state.nodes().find(subject.node().get()).stream().toList();
        }
        if (subject.question().equals(Selector.HOST) || state.nodes().size() <= QUERY_ALL_NODES_MAX) {
            return List.copyOf(state.nodes().all());
        }
        return services.stream()
                .flatMap(service -> state.tasksOf(service.id()).stream())
                .flatMap(task -> task.nodeId().stream())
                .distinct()
                .flatMap(node -> state.nodes().find(node).stream())
                .toList();
    }

    /// Queries the nodes' CPU and memory usage in parallel, and returns the totals as JSON.
    private ObjectNode collect(List<Node> nodes, List<Service> services, Selector question)
            throws InterruptedException {
        Set<String> known =
                services.stream().map(service -> service.id().value()).collect(Collectors.toSet());
        var aggregator = new UsageAggregator(nodes, known);
        List<Callable<Object>> queries = new ArrayList<>();
        nodes.forEach(node -> queries.add(Executors.callable(() -> queryNode(node, question, aggregator))));
        ObjectNode json = JsonNodeFactory.instance.objectNode();
        json.put("At", Codec.formatInstant(Instant.now())).put("StepSeconds", UsageReport.STEP.toSeconds());
        ExecutorService executor = Executors.newVirtualThreadPerTaskExecutor();
        try {
            Duration timeout = TIMEOUT.plus(TIMEOUT_PER_NODE.multipliedBy(nodes.size()));
            var _ = executor.invokeAll(queries, timeout.toMillis(), TimeUnit.MILLISECONDS);
            aggregator.writeTo(json);
            return json;
        } finally {
            executor.shutdownNow();
        }
    }

    /// Adds a node's usage report to the aggregator, or records why the report is missing.
    private void queryNode(Node node, Selector question, UsageAggregator aggregator) {
        try {
            if (node.isDown()) {
                aggregator.markMissing(node, "it is down");
            } else {
                aggregator.add(node, usages.fetchReport(node.id(), question));
            }
        } catch (IOException failed) {
            aggregator.markMissing(node, String.valueOf(failed.getMessage()));
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
    }

    /// Returns the total CPU or memory limit of the services' live, assigned tasks; 0 if any such task is
    /// unlimited.
    private static long totalLimit(View state, List<Service> services, ToLongFunction<TaskSpec.Limit> amount) {
        long total = 0;
        for (Service service : services) {
            long tasks = state.tasksOf(service.id()).stream()
                    .filter(Task::isLive)
                    .filter(Task::isAssigned)
                    .count();
            long taskLimit = service.spec()
                    .taskTemplate()
                    .resources()
                    .flatMap(TaskSpec.ResourceRequirements::limits)
                    .map(amount::applyAsLong)
                    .orElse(0L);
            if (tasks > 0 && taskLimit == 0) {
                return 0;
            }
            total += tasks * taskLimit;
        }
        return total;
    }
}
