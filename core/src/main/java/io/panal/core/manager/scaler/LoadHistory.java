package io.panal.core.manager.scaler;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;

/// Load and count of a service over the last hour, as far as this leader has seen them.
///
/// @param step the number of the last point, in [#STEP]s since 1970
/// @param points the highest values of each step, oldest first
/// @param load the present load
/// @param hold why the count cannot go down now; empty if it can
public record LoadHistory(long step, List<Point> points, double load, String hold) {
    public static final Duration STEP = Duration.ofSeconds(15);
    public static final LoadHistory NONE = new LoadHistory(0, List.of(), 0, "");
    private static final int POINTS_MAX = 240;

    public record Point(double load, long count) {
        static final Point ASLEEP = new Point(0, 0);
    }

    /// The steps in between count as asleep, because nothing is measured then.
    LoadHistory withSample(Point point, String reason, Instant now) {
        long next = Math.max(step, now.getEpochSecond() / STEP.toSeconds());
        List<Point> all = new ArrayList<>(points);
        all.addAll(Collections.nCopies(points.isEmpty() ? 1 : (int) Math.min(POINTS_MAX, next - step), Point.ASLEEP));
        Point last = all.removeLast();
        all.add(new Point(Math.max(last.load(), point.load()), Math.max(last.count(), point.count())));
        return new LoadHistory(
                next, List.copyOf(all.subList(Math.max(0, all.size() - POINTS_MAX), all.size())), point.load(), reason);
    }

    /// The history of a service that has slept since the last point.
    public LoadHistory asleepUntil(Instant now) {
        return withSample(Point.ASLEEP, "", now);
    }
}
