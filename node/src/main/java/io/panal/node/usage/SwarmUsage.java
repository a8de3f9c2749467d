package io.panal.node.usage;

import io.panal.core.codec.Codec;
import io.panal.core.model.Id;
import io.panal.core.model.Node;
import io.panal.core.model.Service;
import io.panal.core.model.Task;
import io.panal.core.model.TaskSpec;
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

/// A manager's answers about the use of processor and memory.
///
/// It keeps each answer for a while, and the longer the more nodes it has asked: so neither the number of nodes nor
/// that of clients decides what a chart costs.
public final class SwarmUsage {
    private static final Duration TIMEOUT = Duration.ofSeconds(3);
    private static final Duration TIMEOUT_PER_NODE = Duration.ofMillis(5);
    private static final Duration RETENTION = Duration.ofSeconds(5);
    private static final Duration RETENTION_PER_NODE = Duration.ofMillis(250);
    private static final int MOST_KEPT = 32;

    /// In a larger swarm, only nodes with a listed task are asked about a service.
    private static final int FEW_NODES = 50;

    private final NodeUsages usages;
    private final SequencedMap<Subject, CachedResponse> kept = new LinkedHashMap<>();

    /// @param node empty for all nodes
    public record Subject(Optional<Id<Node>> node, Selector question) {}

    private static final class CachedResponse {
        final ReentrantLock turn = new ReentrantLock();
        byte[] json = new byte[0];
        long untilNanos = System.nanoTime();
    }

    public SwarmUsage(NodeUsages usages) {
        this.usages = usages;
    }

    /// @return JSON, as docs/reference/dashboard.md describes it
    public byte[] usageJson(View state, Subject subject) throws InterruptedException {
        CachedResponse response = cacheEntry(subject);
        try (var _ = HeldLock.lockInterruptibly(response.turn)) {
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
                        + RETENTION
                                .plus(RETENTION_PER_NODE.multipliedBy(nodes.size()))
                                .toNanos();
            }
            return response.json;
        }
    }

    private synchronized CachedResponse cacheEntry(Subject subject) {
        CachedResponse response = kept.computeIfAbsent(subject, _ -> new CachedResponse());
        kept.putLast(subject, response);
        if (kept.size() > MOST_KEPT) {
            kept.pollFirstEntry();
        }
        return response;
    }

    private static List<Service> services(View state, Selector question) {
        return state.services().all().stream()
                .filter(service -> question.includes(
                        service.id().value(), service.spec().labels().getOrDefault("com.docker.stack.namespace", "")))
                .toList();
    }

    private static List<Node> nodesToQuery(View state, Subject subject, List<Service> services) {
        if (subject.node().isPresent()) {
            return state.nodes().find(subject.node().get()).stream().toList();
        }
        if (subject.question().equals(Selector.HOST) || state.nodes().size() <= FEW_NODES) {
            return List.copyOf(state.nodes().all());
        }
        return services.stream()
                .flatMap(service -> state.tasksOf(service.id()).stream())
                .flatMap(task -> task.nodeId().stream())
                .distinct()
                .flatMap(node -> state.nodes().find(node).stream())
                .toList();
    }

    private ObjectNode collect(List<Node> nodes, List<Service> services, Selector question)
            throws InterruptedException {
        Set<String> known =
                services.stream().map(service -> service.id().value()).collect(Collectors.toSet());
        var sum = new UsageAggregator(nodes, known);
        List<Callable<Object>> questions = new ArrayList<>();
        nodes.forEach(node -> questions.add(Executors.callable(() -> queryNode(node, question, sum))));
        ObjectNode json = JsonNodeFactory.instance.objectNode();
        json.put("At", Codec.formatInstant(Instant.now())).put("StepSeconds", UsageReport.STEP.toSeconds());
        ExecutorService askers = Executors.newVirtualThreadPerTaskExecutor();
        try {
            Duration timeout = TIMEOUT.plus(TIMEOUT_PER_NODE.multipliedBy(nodes.size()));
            var _ = askers.invokeAll(questions, timeout.toMillis(), TimeUnit.MILLISECONDS);
            sum.writeTo(json);
            return json;
        } finally {
            askers.shutdownNow();
        }
    }

    private void queryNode(Node node, Selector question, UsageAggregator sum) {
        try {
            if (node.isDown()) {
                sum.markMissing(node, "it is down");
            } else {
                sum.add(node, usages.fetchReport(node.id(), question));
            }
        } catch (IOException failed) {
            sum.markMissing(node, String.valueOf(failed.getMessage()));
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
    }

    /// The limits of all tasks that nodes should run; zero if one of them has none.
    private static long totalLimit(View state, List<Service> services, ToLongFunction<TaskSpec.Limit> amount) {
        long sum = 0;
        for (Service service : services) {
            long tasks = state.tasksOf(service.id()).stream()
                    .filter(Task::isLive)
                    .filter(Task::isAssigned)
                    .count();
            long each = service.spec()
                    .taskTemplate()
                    .resources()
                    .flatMap(TaskSpec.ResourceRequirements::limits)
                    .map(amount::applyAsLong)
                    .orElse(0L);
            if (tasks > 0 && each == 0) {
                return 0;
            }
            sum += tasks * each;
        }
        return sum;
    }
}
