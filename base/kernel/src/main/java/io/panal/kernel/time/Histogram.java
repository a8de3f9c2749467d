package io.panal.kernel.time;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.LongAccumulator;
import java.util.concurrent.atomic.LongAdder;

/// Counts durations in buckets, like a Prometheus histogram. Thread-safe.
public final class Histogram {
    /// The upper bounds of the buckets: Prometheus' defaults, which dockerd's histograms also use.
    private static final double[] BOUNDS_SECONDS = {0.005, 0.01, 0.025, 0.05, 0.1, 0.25, 0.5, 1, 2.5, 5, 10};

    private static final double NANOS_PER_SECOND = 1e9;

    /// The non-cumulative count of each bucket, followed by the count of durations above the last bound.
    private final List<LongAdder> counts = new ArrayList<>();

    /// The sum of all recorded durations.
    private final LongAdder totalNanos = new LongAdder();
    private final LongAccumulator longestNanos = new LongAccumulator(Math::max, 0);

    public Histogram() {
        for (int i = 0; i <= BOUNDS_SECONDS.length; i++) {
            counts.add(new LongAdder());
        }
    }

    /// Adds one measured duration to the histogram.
    public void observe(Duration time) {
        int at = 0;
        while (at < BOUNDS_SECONDS.length && time.toNanos() > BOUNDS_SECONDS[at] * NANOS_PER_SECOND) {
            at++;
        }
        counts.get(at).increment();
        totalNanos.add(time.toNanos());
        longestNanos.accumulate(time.toNanos());
    }

    /// A cumulative bucket of a histogram.
    ///
    /// @param bound the upper bound in seconds; infinite for the last bucket
    /// @param count the number of all durations up to the bound
    public record Bucket(double bound, long count) {}

    /// Returns the cumulative buckets in ascending order. The last bucket has an infinite bound and the total
    /// count.
    public List<Bucket> buckets() {
        List<Bucket> buckets = new ArrayList<>();
        long cumulativeCount = 0;
        for (int i = 0; i < counts.size(); i++) {
            cumulativeCount += counts.get(i).sum();
            buckets.add(new Bucket(
                    i < BOUNDS_SECONDS.length ? BOUNDS_SECONDS[i] : Double.POSITIVE_INFINITY, cumulativeCount));
        }
        return buckets;
    }

    /// Returns the longest duration so far; 0 if there is none.
    public double longestSeconds() {
        return longestNanos.get() / NANOS_PER_SECOND;
    }

    /// Returns the sum of all recorded durations.
    public double totalSeconds() {
        return totalNanos.sum() / NANOS_PER_SECOND;
    }
}
