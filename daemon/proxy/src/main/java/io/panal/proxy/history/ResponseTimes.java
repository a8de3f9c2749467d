package io.panal.proxy.history;

import java.util.Arrays;

/// Counts requests by their response time, in buckets that are each a fifth wider than the one before. Mutable.
public final class ResponseTimes {
    private static final int BUCKETS_PER_DOUBLING = 4;
    /// The number of buckets; the last one begins at three minutes.
    private static final int BUCKETS = 72;
    /// Caps a number from another node, so that sums cannot overflow.
    private static final long COUNT_MAX = 1L << 40;

    private final long[] counts = new long[BUCKETS];
    /// The number of requests that have got a status of 5xx.
    private long errors;

    /// Counts one request.
    public void add(long millis, boolean isError) {
        counts[bucketOf(millis)]++;
        errors += isError ? 1 : 0;
    }

    private static int bucketOf(long millis) {
        return millis < 1
                ? 0
                : Math.min(BUCKETS - 1, 1 + (int) (Math.log((double) millis) / Math.log(2) * BUCKETS_PER_DOUBLING));
    }

    /// Adds the counts in a text from [#format].
    ///
    /// @throws IllegalArgumentException if the text has another form
    public void add(String text) {
        String[] words = text.split(" ", -1);
        errors += Math.clamp(Long.parseLong(words[0]), 0, COUNT_MAX);
        for (int at = 1; at + 1 < words.length; at += 2) {
            counts[Math.clamp(Long.parseLong(words[at]), 0, BUCKETS - 1)] +=
                    Math.clamp(Long.parseLong(words[at + 1]), 0, COUNT_MAX);
        }
    }

    /// Returns the errors, and the number and count of each bucket that is not empty.
    public String format() {
        var text = new StringBuilder().append(errors);
        for (int bucket = 0; bucket < BUCKETS; bucket++) {
            if (counts[bucket] > 0) {
                text.append(' ').append(bucket).append(' ').append(counts[bucket]);
            }
        }
        return text.toString();
    }

    /// Returns the number of all requests.
    public long requests() {
        return Arrays.stream(counts).sum();
    }

    /// Returns the number of requests that have got a status of 5xx.
    public long errors() {
        return errors;
    }

    /// Returns whether a request may have taken this long or longer.
    boolean mayReach(long millis) {
        return Arrays.stream(counts, bucketOf(millis), BUCKETS).anyMatch(count -> count > 0);
    }

    /// Returns the time within which this share of the requests has got a response, to a tenth; 0 without
    /// requests.
    public long percentileMillis(double share) {
        long left = (long) Math.ceil(requests() * share);
        int bucket = 0;
        while (left > counts[bucket]) {
            left -= counts[bucket++];
        }
        return bucket == 0 ? 0 : Math.round(Math.pow(2, (bucket - 0.5) / BUCKETS_PER_DOUBLING));
    }
}
