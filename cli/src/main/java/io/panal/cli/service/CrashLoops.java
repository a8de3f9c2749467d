package io.panal.cli.service;

import io.panal.client.engine.EngineClient;
import io.panal.client.json.JsonObject;
import io.panal.client.progress.TaskOutputs;
import io.panal.client.text.Text;
import io.panal.core.model.Task;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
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
    List<String> describe(JsonObject service, List<JsonObject> tasks) throws IOException {
        List<JsonObject> looping = tasks.stream()
                .filter(task -> task.has("CrashLoop") && !isStable(task))
                .sorted(Comparator.comparing(CrashLoops::slotOrNodeId, Text.NATURAL))
                .toList();
        String name = service.text("Spec.Name");
        List<String> lines = new ArrayList<>();
        for (JsonObject task : looping.subList(0, Math.min(REPORTED_SLOTS_MAX, looping.size()))) {
            lines.add("%s.%s is in a crash loop: %d tasks in a row ended within a minute; %s"
                    .formatted(name, slotOrNodeId(task), task.number("CrashLoop.Count"), nextAttempt(task)));
        }
        if (looping.size() > REPORTED_SLOTS_MAX) {
            lines.add("%s: and %d more crash loops".formatted(name, looping.size() - REPORTED_SLOTS_MAX));
        }
        Set<String> places = looping.stream().map(CrashLoops::slotOrNodeId).collect(Collectors.toSet());
        Optional<JsonObject> last = tasks.stream()
                .filter(task -> places.contains(slotOrNodeId(task)) && hasExited(task))
                .max(Comparator.comparing(CrashLoops::statusTime));
        if (last.isPresent()) {
            lines.addAll(TaskOutputs.describe(name, last.get(), engine));
        }
        return lines;
    }

    private static String slotOrNodeId(JsonObject task) {
        return task.number("Slot") == 0 ? Text.shortId(task.text("NodeID")) : Long.toString(task.number("Slot"));
    }

    /// Returns the time of a task's latest status change.
    private static Instant statusTime(JsonObject task) {
        return Instant.parse(task.text("Status.Timestamp"));
    }

    private static boolean hasExited(JsonObject task) {
        return List.of("failed", "complete").contains(task.text("Status.State"))
                && !task.text("Status.ContainerStatus.ContainerID").isEmpty();
    }

    /// Returns whether a task has ended the crash loop, by running long enough or by completing as part of a job.
    private boolean isStable(JsonObject task) {
        String state = task.text("Status.State");
        return (state.equals("running")
                        && statusTime(task).plus(Task.Timing.STABLE_RUN).isBefore(now))
                || (state.equals("complete") && task.text("DesiredState").equals("complete"));
    }

    /// Returns the phrase that says when a crash-looping task will start again.
    private String nextAttempt(JsonObject task) {
        Duration left = Duration.between(now, Instant.parse(task.text("CrashLoop.StartAfter")));
        return left.isPositive()
                ? "the next attempt starts in %d s".formatted(left.toSeconds() + 1)
                : "the next attempt is under way";
    }
}
