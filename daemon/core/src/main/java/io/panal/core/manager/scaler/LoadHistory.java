package io.panal.core.manager.scaler;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;

/// The load and replica count of an autoscaled service over the last hour, as far as this leader has observed.
///
/// @param step the time of the last point, in [#STEP]s since 1970
/// @param points the highest values of each step, oldest first
/// @param load the current load
/// @param hold the reason why the service cannot scale down now; empty if nothing prevents scaling down
public record LoadHistory(long step, List<Point> points, double load, String hold) {
    /// The time span that one point of the history covers.
    public static final Duration STEP = Duration.ofSeconds(15);
    /// The empty history of a service that has not been measured yet.
    public static final LoadHistory NONE = new LoadHistory(0, List.of(), 0, "");
    /// The number of points kept, which covers one hour.
    private static final int POINTS_MAX = 240;

    /// One data point of an autoscaled service's history: the peak load and the peak replica count within one time
    /// interval.
    public record Point(double load, long count) {
        /// The load history point of a service that is scaled to zero.
        static final Point ASLEEP = new Point(0, 0);
    }

    /// Returns the history with a new load measurement. Intervals without a measurement are recorded as scaled to
    /// zero, because such a service is not measured.
    LoadHistory withSample(Point point, String reason, Instant now) {
        long next = Math.max(step, now.getEpochSecond() / STEP.toSeconds());
        List<Point> all = new ArrayList<>(points);
        all.addAll(Collections.nCopies(points.isEmpty() ? 1 : (int) Math.min(POINTS_MAX, next - step), Point.ASLEEP));
        Point last = all.removeLast();
        all.add(new Point(Math.max(last.load(), point.load()), Math.max(last.count(), point.count())));
        return new LoadHistory(
                next, List.copyOf(all.subList(Math.max(0, all.size() - POINTS_MAX), all.size())), point.load(), reason);
    }

    /// Returns the history extended with zeros up to `now`, for a service that has been scaled to zero since the
    /// last point.
    public LoadHistory asleepUntil(Instant now) {
        return withSample(Point.ASLEEP, "", now);
    }
}
