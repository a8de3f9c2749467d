package io.panal.core.model;

/// What became of some requests to a route.
///
/// @param errors those with a status of 5xx
/// @param timeouts those whose clients gave up before an answer began
/// @param slow those that got a good answer after five seconds or more, as long polls do
/// @param waitMillis how long they have all waited together, each until its answer began or its client left
public record RequestCounts(long requests, long errors, long timeouts, long slow, long waitMillis) {
    /// Little enough that no sum overflows, whatever a worker says.
    private static final long COUNTER_MAX = 1L << 52;

    public static final RequestCounts NONE = new RequestCounts(0, 0, 0, 0, 0);

    public RequestCounts {
        requests = Math.clamp(requests, 0, COUNTER_MAX);
        errors = Math.clamp(errors, 0, requests);
        timeouts = Math.clamp(timeouts, 0, requests - errors);
        slow = Math.clamp(slow, 0, requests);
        waitMillis = Math.clamp(waitMillis, 0, COUNTER_MAX);
    }

    public RequestCounts plus(RequestCounts other) {
        return new RequestCounts(
                requests + other.requests,
                errors + other.errors,
                timeouts + other.timeouts,
                slow + other.slow,
                waitMillis + other.waitMillis);
    }

    /// From 0 to 1; 0 without requests.
    public double share(long count) {
        return (double) count / Math.max(1, requests);
    }
}
