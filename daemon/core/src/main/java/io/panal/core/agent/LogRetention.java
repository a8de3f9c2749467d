package io.panal.core.agent;

import io.panal.api.model.Label;
import io.panal.api.model.Settings;
import io.panal.api.setting.LabelPlace;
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

/// The maximum age and total size of the logs that each node keeps for removed tasks.
public record LogRetention(Duration age, long bytes) {
    /// The limits for removed tasks' logs if the swarm's labels set none.
    public static final LogRetention DEFAULT = of(Map.of());

    /// Limits the number of retained logs on a node, because even a short log needs inodes and memory.
    public static final int LOGS_MAX = 20_000;

    /// The attributes of a removed task's log that determine the order of deletion.
    public interface Log {
        /// Returns the name of the stack whose task wrote the log.
        String stack();

        /// Returns the time at which the log's task was removed.
        Instant removedAt();

        /// Returns the log's size in bytes.
        long bytes();
    }

    /// Reads the retention limits from the swarm's labels, with defaults for missing labels.
    public static LogRetention of(Map<String, String> labels) {
        Settings settings = Settings.of(labels, LabelPlace.SWARM);
        return new LogRetention(settings.value(Label.LOG_KEEP), settings.value(Label.LOG_KEEP_SIZE));
    }

    /// Returns the logs to delete: all expired logs, then repeatedly the oldest log of the stack with the largest
    /// share, until the limits hold.
    ///
    /// @param lackingBytes the minimum number of bytes to free, because the disk is full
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

    /// Returns the bytes charged to a stack for a retained log: the size, with a minimum so that many tiny logs
    /// count too.
    private long weight(Log log) {
        return Math.max(log.bytes(), 1 + bytes / LOGS_MAX);
    }
}
