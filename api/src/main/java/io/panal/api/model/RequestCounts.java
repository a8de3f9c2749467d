package io.panal.api.model;

/// Counts the HTTP requests to a route by outcome.
///
/// @param errors the requests with a 5xx status
/// @param timeouts the requests whose client gave up before the response began
/// @param slow the requests with a successful response after five seconds or more, such as long polls
/// @param waitMillis the total wait of all requests, each until the response began or the client left
public record RequestCounts(long requests, long errors, long timeouts, long slow, long waitMillis) {
    /// Caps each counter, so that adding up the values from untrusted workers cannot overflow.
    private static final long COUNTER_MAX = 1L << 52;

    /// The counters of a route without any requests.
    public static final RequestCounts NONE = new RequestCounts(0, 0, 0, 0, 0);

    public RequestCounts {
        requests = Math.clamp(requests, 0, COUNTER_MAX);
        errors = Math.clamp(errors, 0, requests);
        timeouts = Math.clamp(timeouts, 0, requests - errors);
        slow = Math.clamp(slow, 0, requests);
        waitMillis = Math.clamp(waitMillis, 0, COUNTER_MAX);
    }

    /// Returns the totals of these counters and `other`.
    public RequestCounts plus(RequestCounts other) {
        return new RequestCounts(
                requests + other.requests,
                errors + other.errors,
                timeouts + other.timeouts,
                slow + other.slow,
                waitMillis + other.waitMillis);
    }

    /// Returns `count` as a fraction of all requests, from 0 to 1; 0 without requests.
    public double share(long count) {
        return (double) count / Math.max(1, requests);
    }
}
