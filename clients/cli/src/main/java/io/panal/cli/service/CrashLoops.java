package io.panal.cli.service;

import io.panal.api.condition.ServiceCondition;
import io.panal.api.model.TaskState;
import io.panal.client.engine.EngineClient;
import io.panal.client.progress.ServiceConditions;
import io.panal.client.progress.TaskOutputs;
import io.panal.client.text.Text;
import io.panal.client.view.ServiceView;
import io.panal.client.view.TaskView;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/// Reports which slots of a service are in a crash loop, the time of the next attempt, and the last task's output.
final class CrashLoops {
    /// The number of crash-looping replicas listed individually. The rest are only counted.
    private static final int REPORTED_SLOTS_MAX = 5;

    private final EngineClient engine;
    /// The time of the report, from which uptimes and restart delays are computed.
    private final Instant now;

    CrashLoops(EngineClient engine, Instant now) {
        this.engine = engine;
        this.now = now;
    }

    /// Returns the report lines about a service's crash loops.
    ///
    /// @param tasks the tasks of the current spec, including ended tasks
    /// @return empty if no slot is in a crash loop
    List<String> describe(ServiceView service, ServiceCondition condition, List<TaskView> tasks) throws IOException {
        Map<String, List<TaskView>> replicas = ServiceConditions.groupByReplica(service, tasks);
        List<TaskView> looping = condition.looping().stream()
                .flatMap(key -> replicas.getOrDefault(key, List.of()).stream())
                .filter(task -> task.hasCrashLoop())
                .sorted(Comparator.comparing(CrashLoops::slotOrNodeId, Text.NATURAL))
                .toList();
        String name = service.name();
        List<String> lines = new ArrayList<>();
        for (TaskView task : looping.subList(0, Math.min(REPORTED_SLOTS_MAX, looping.size()))) {
            lines.add("%s.%s is in a crash loop: %d tasks in a row ended within a minute; %s"
                    .formatted(name, slotOrNodeId(task), task.crashCount(), nextAttempt(task)));
        }
        if (looping.size() > REPORTED_SLOTS_MAX) {
            lines.add("%s: and %d more crash loops".formatted(name, looping.size() - REPORTED_SLOTS_MAX));
        }
        Set<String> places = looping.stream().map(CrashLoops::slotOrNodeId).collect(Collectors.toSet());
        Optional<TaskView> last = tasks.stream()
                .filter(task -> places.contains(slotOrNodeId(task)) && hasExited(task))
                .max(Comparator.comparing(CrashLoops::statusTime));
        if (last.isPresent()) {
            lines.addAll(TaskOutputs.describe(name, last.get(), engine));
        }
        return lines;
    }

    private static String slotOrNodeId(TaskView task) {
        return task.slot() == 0 ? Text.shortId(task.nodeId()) : Long.toString(task.slot());
    }

    /// Returns the time of a task's latest status change.
    private static Instant statusTime(TaskView task) {
        return Instant.parse(task.sinceText());
    }

    private static boolean hasExited(TaskView task) {
        return task.hasState(TaskState.FAILED, TaskState.COMPLETE)
                && !task.containerId().isEmpty();
    }

    /// Returns the phrase that says when a crash-looping task will start again.
    private String nextAttempt(TaskView task) {
        Duration left = Duration.between(now, Instant.parse(task.nextAttemptAt()));
        return left.isPositive()
                ? "the next attempt starts in %d s".formatted(left.toSeconds() + 1)
                : "the next attempt is under way";
    }
}
