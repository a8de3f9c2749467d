package io.panal.core.model;

import io.panal.core.text.Durations;
import java.math.BigDecimal;
import java.math.RoundingMode;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.regex.Pattern;

/// What the labels `io.panal.scale.*` of a service say.
///
/// @param min 0 lets the service sleep
/// @param target the load for each task, in the measure's unit; infinite for a service that only sleeps and wakes
/// @param idle the time without a request after which it sleeps
/// @param cooldown how long the load must stay low before tasks are removed
public record ScalePolicy(long min, long max, Measure measure, double target, Duration idle, Duration cooldown) {
    public static final String PREFIX = "io.panal.scale.";
    public static final String MIN = PREFIX + "min";
    public static final String MAX = PREFIX + "max";
    public static final List<String> KEYS = Label.below(PREFIX);
    private static final Pattern COUNT = Pattern.compile("[0-9]{1,9}");
    private static final Pattern AMOUNT = Pattern.compile("[0-9]{0,6}\\.?[0-9]{1,3}");

    public enum Measure {
        /// Open and waiting requests at the proxies of all nodes.
        REQUESTS,
        /// Cores that the tasks use.
        CPU
    }

    /// Empty without such labels, and for those that this release cannot read.
    public static Optional<ScalePolicy> of(Map<String, String> labels) {
        try {
            return labels.containsKey(MAX) ? checked(labels) : Optional.empty();
        } catch (IllegalArgumentException _) {
            return Optional.empty();
        }
    }

    /// @throws IllegalArgumentException with the reason for the user
    static Optional<ScalePolicy> checked(Map<String, String> labels) {
        Map<String, String> own = new TreeMap<>();
        labels.forEach((name, value) -> {
            if (name.startsWith(PREFIX)) {
                String key = name.substring(PREFIX.length());
                require(KEYS.contains(key), key, "it is not known; the others are " + String.join(", ", KEYS));
                own.put(key, value.strip());
            }
        });
        if (own.isEmpty()) {
            return Optional.empty();
        }
        require(own.containsKey("max"), "max", "it is missing: say how many tasks the service may have");
        long min = count(own, "min");
        long max = count(own, "max");
        require(max >= min, "max", "it is below min");
        require(max > 0, "max", "it must be at least 1");
        require(min == 0 || !own.containsKey("idle"), "idle", "only a service with min 0 sleeps");
        boolean isCpu = own.containsKey("cpu");
        boolean isRequests = own.containsKey("requests");
        require(!(isCpu && isRequests), "cpu", "a service has one measure: remove cpu or requests");
        require(
                isCpu || isRequests || (min == 0 && max == 1),
                "max",
                "it needs a measure: add " + PREFIX + "requests (open requests for each task) or " + PREFIX
                        + "cpu (cores for each task)");
        return Optional.of(new ScalePolicy(
                min,
                max,
                isCpu ? Measure.CPU : Measure.REQUESTS,
                target(own, isCpu ? "cpu" : "requests"),
                duration(own, "idle", "15m"),
                duration(own, "cooldown", "5m")));
    }

    private static long count(Map<String, String> own, String key) {
        String text = own.getOrDefault(key, "1");
        require(COUNT.matcher(text).matches(), key, "write a whole number, such as 2");
        return Long.parseLong(text);
    }

    private static double target(Map<String, String> own, String key) {
        String text = own.get(key);
        if (text == null) {
            return Double.POSITIVE_INFINITY;
        }
        require(
                AMOUNT.matcher(text).matches() && Double.parseDouble(text) > 0,
                key,
                key.equals("cpu")
                        ? "write the cores for each task, such as 0.7"
                        : "write the open requests for each task, such as 20");
        return Double.parseDouble(text);
    }

    private static Duration duration(Map<String, String> own, String key, String otherwise) {
        Optional<Duration> time = Durations.parse(own.getOrDefault(key, otherwise))
                .filter(given -> given.toSeconds() >= 1 && given.compareTo(Duration.ofDays(7)) <= 0);
        require(time.isPresent(), key, "write a time from 1s to 168h, such as " + otherwise);
        return time.orElseThrow();
    }

    private static void require(boolean holds, String key, String why) {
        if (!holds) {
            throw new IllegalArgumentException("label %s%s: %s".formatted(PREFIX, key, why));
        }
    }

    public boolean maySleep() {
        return min == 0;
    }

    public boolean countsRequests() {
        return measure == Measure.REQUESTS || maySleep();
    }

    /// The tasks for a load, whatever `min` and `max` say.
    public long needed(double load) {
        // In binary, 2.1 divided by 0.7 is more than 3.
        return (long) Math.ceil(load / target - 1e-9);
    }

    /// Such as `46 open requests, 20 for each task`.
    public String describe(double load) {
        return shown(load)
                + (measure == Measure.CPU ? " cores" : " open requests")
                + (Double.isFinite(target) ? ", %s for each task".formatted(shown(target)) : "");
    }

    /// Rounds up, so that a load which needs another task does not look as if it fitted.
    private static String shown(double amount) {
        return BigDecimal.valueOf(Math.round(amount * 1e6), 6)
                .setScale(amount >= 10 ? 0 : amount >= 0.1 ? 2 : 3, RoundingMode.UP)
                .stripTrailingZeros()
                .toPlainString();
    }
}
