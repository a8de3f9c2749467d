package io.panal.core.agent;

import io.panal.core.model.Label;
import io.panal.core.model.Settings;
import io.panal.core.setting.LabelPlace;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;

/// How long and how much each node keeps of the logs of removed tasks.
public record LogRetention(Duration age, long bytes) {
    public static final LogRetention DEFAULT = of(Map.of());

    /// Each log needs inodes and memory, however short it is.
    public static final int LOGS_MAX = 20_000;

    /// What the order of deletion depends on.
    public interface Log {
        String stack();

        Instant removedAt();

        long bytes();
    }

    /// @param labels the swarm's labels
    public static LogRetention of(Map<String, String> labels) {
        Settings settings = Settings.of(labels, LabelPlace.SWARM);
        return new LogRetention(settings.value(Label.LOG_KEEP), settings.value(Label.LOG_KEEP_SIZE));
    }

    /// The logs to delete: all that are too old, and then the oldest of whichever stack has the most.
    ///
    /// @param lackingBytes so much must go in any case, because the disk is full
    public <T extends Log> List<T> selectForDeletion(Collection<T> logs, long lackingBytes, Instant now) {
        List<T> surplus = new ArrayList<>();
        Map<String, Deque<T>> stacks = new TreeMap<>();
        Map<String, Long> shares = new TreeMap<>();
        for (T log : logs.stream().sorted(Comparator.comparing(Log::removedAt)).toList()) {
            if (Duration.between(log.removedAt(), now).compareTo(age) >= 0) {
                surplus.add(log);
            } else {
                stacks.computeIfAbsent(log.stack(), _ -> new ArrayDeque<>()).add(log);
                shares.merge(log.stack(), weight(log), Long::sum);
            }
        }
        long excess = Math.max(lackingBytes, logs.stream().mapToLong(Log::bytes).sum() - bytes)
                - surplus.stream().mapToLong(Log::bytes).sum();
        while (surplus.size() < logs.size() && (excess > 0 || logs.size() - surplus.size() > LOGS_MAX)) {
            String largest = Collections.max(shares.entrySet(), Map.Entry.comparingByValue())
                    .getKey();
            T oldest = Objects.requireNonNull(stacks.get(largest)).remove();
            shares.merge(largest, -weight(oldest), Long::sum);
            excess -= oldest.bytes();
            surplus.add(oldest);
        }
        return surplus;
    }

    /// A stack may also be noisy by the number of its logs.
    private long weight(Log log) {
        return Math.max(log.bytes(), 1 + bytes / LOGS_MAX);
    }
}
