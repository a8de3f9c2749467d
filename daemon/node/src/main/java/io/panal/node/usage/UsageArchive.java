package io.panal.node.usage;

import io.panal.kernel.disk.HourlyFiles;
import io.panal.kernel.time.Deadline;
import io.panal.node.usage.UsageReport.Amount;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;

/// Keeps the CPU and memory usage of this node's services by stack and minute, on disk. Thread-safe.
///
/// Each line of a file is `MINUTE SERVICE CPU MEMORY`, with the means of that minute.
public final class UsageArchive {
    private static final System.Logger LOG = System.getLogger(UsageArchive.class.getName());
    private static final long BYTES_MAX = 128 << 20;
    private static final Duration TRIM_INTERVAL = Duration.ofMinutes(30);

    private final HourlyFiles files;
    /// The samples of the current minute.
    private final Map<Service, List<Amount>> samples = new HashMap<>();
    /// The last sample of each service that runs here.
    private Map<Service, Amount> latest = Map.of();

    private long minute;
    private Deadline nextTrim = Deadline.after(TRIM_INTERVAL);
    /// Is true while writing fails, so that the log has one warning.
    private boolean isFailing;

    /// A service by name, which outlasts its ID.
    public record Service(String stack, String name) {}

    /// A manager's question about a stack, in steps of equal length.
    public record Query(String stack, Instant since, long stepMinutes, int steps) {}

    /// A service's usage in one step. CPU is in millionths of a core, and memory in bytes.
    ///
    /// @param minutes the number of measured minutes, by which the sums are to be divided
    public record Step(int number, long minutes, long cpuSum, long cpuPeak, long memorySum, long memoryPeak) {
        /// Returns the usage of both, which are different minutes on one node.
        Step followedBy(Step next) {
            return new Step(
                    number,
                    minutes + next.minutes,
                    cpuSum + next.cpuSum,
                    Math.max(cpuPeak, next.cpuPeak),
                    memorySum + next.memorySum,
                    Math.max(memoryPeak, next.memoryPeak));
        }

        /// Returns the usage of both, which are the same time on different nodes.
        public Step beside(Step other) {
            return new Step(
                    number,
                    Math.max(minutes, other.minutes),
                    cpuSum + other.cpuSum,
                    cpuPeak + other.cpuPeak,
                    memorySum + other.memorySum,
                    memoryPeak + other.memoryPeak);
        }
    }

    /// A node's response, with the measured steps by service.
    public record Report(Map<String, List<Step>> services) {
        /// Limits the services, so that a report fits into a message.
        public static final int SERVICES_MAX = 50;

        public Report {
            services = Map.copyOf(services);
        }
    }

    UsageArchive(Path directory) {
        files = new HourlyFiles(directory, BYTES_MAX);
    }

    /// Adds a sample of all services, and writes the minute before.
    synchronized void add(Instant time, Map<Service, Amount> amounts) {
        if (time.getEpochSecond() / 60 != minute) {
            flush();
            minute = time.getEpochSecond() / 60;
        }
        latest = Map.copyOf(amounts);
        amounts.forEach((service, amount) -> {
            if (!service.stack().isEmpty()) {
                samples.computeIfAbsent(service, _ -> new ArrayList<>()).add(amount);
            }
        });
    }

    /// Returns the last sample of each service that runs here.
    public synchronized Map<Service, Amount> latest() {
        return latest;
    }

    private synchronized Map<String, List<String>> formatCurrentMinute() {
        Map<String, List<String>> byStack = new HashMap<>();
        samples.forEach((service, amounts) -> byStack.computeIfAbsent(service.stack(), _ -> new ArrayList<>())
                .add(minute + " " + service.name() + " "
                        + amounts.stream().mapToLong(Amount::cpu).sum() / amounts.size() + " "
                        + amounts.stream().mapToLong(Amount::memory).sum() / amounts.size()));
        return byStack;
    }

    private synchronized void flush() {
        try {
            if (nextTrim.isOver()) {
                nextTrim = Deadline.after(TRIM_INTERVAL);
                files.trim(Instant.now());
            }
            for (Map.Entry<String, List<String>> stack : formatCurrentMinute().entrySet()) {
                String text = String.join("\n", stack.getValue()) + "\n";
                files.append(stack.getKey(), minute / 60, text.getBytes(StandardCharsets.ISO_8859_1));
            }
            isFailing = false;
        } catch (IOException failed) {
            if (!isFailing) {
                LOG.log(System.Logger.Level.WARNING, () -> "usage is not recorded reason=" + failed.getMessage());
            }
            isFailing = true;
        }
        samples.clear();
    }

    /// Responds to a manager's question.
    public synchronized Report respond(Query query) throws IOException {
        Map<String, Map<Integer, Step>> services = new HashMap<>();
        Instant until = query.since().plus(Duration.ofMinutes(query.stepMinutes() * query.steps()));
        for (long hour : files.listHours(query.stack(), query.since(), until).reversed()) {
            Files.readAllLines(files.resolve(query.stack(), hour), StandardCharsets.ISO_8859_1)
                    .forEach(line -> count(line, query, services));
        }
        formatCurrentMinute().getOrDefault(query.stack(), List.of()).forEach(line -> count(line, query, services));
        return new Report(services.entrySet().stream()
                .collect(Collectors.toMap(
                        Map.Entry::getKey, entry -> List.copyOf(entry.getValue().values()))));
    }

    /// Adds a line to its step. A line that a power cut has damaged does not count.
    private static void count(String line, Query query, Map<String, Map<Integer, Step>> services) {
        String[] words = line.split(" ", -1);
        if (words.length != 4 || (services.size() >= Report.SERVICES_MAX && !services.containsKey(words[1]))) {
            return;
        }
        try {
            long number =
                    Math.floorDiv(Long.parseLong(words[0]) - query.since().getEpochSecond() / 60, query.stepMinutes());
            long cpu = Long.parseLong(words[2]);
            long memory = Long.parseLong(words[3]);
            if (number >= 0 && number < query.steps()) {
                services.computeIfAbsent(words[1], _ -> new TreeMap<>())
                        .merge((int) number, new Step((int) number, 1, cpu, cpu, memory, memory), Step::followedBy);
            }
        } catch (NumberFormatException _) {
            // The other lines still count.
        }
    }
}
