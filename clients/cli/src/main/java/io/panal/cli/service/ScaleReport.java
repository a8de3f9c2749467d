package io.panal.cli.service;

import io.panal.cli.table.Columns;
import io.panal.client.json.JsonObject;
import io.panal.client.text.Text;
import io.panal.client.view.ScalingView;
import java.math.BigDecimal;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Gatherers;

/// Formats the autoscaling section of `service why`.
final class ScaleReport {
    /// The characters of a sparkline, from zero to the maximum.
    private static final String BARS = "_▁▂▃▄▅▆▇█";
    /// The maximum width of a sparkline, in characters.
    private static final int COLUMNS = 60;
    /// The sampling rate of the autoscaler's load history.
    private static final int POINTS_PER_MINUTE = 4;

    private ScaleReport() {}

    /// Formats a service's scaling limits, load history and recent scaling steps.
    ///
    /// @param status the JSON of the leader's `ScaleStatus`
    static String format(ScalingView status) {
        String idle = status.isStopped()
                ? "It is stopped, until `service scale` gives it a count above 0.\n"
                : "It is asleep, and the next request to its route wakes it.\n";
        var text = new StringBuilder("It scales from %d to %d tasks. ".formatted(status.min(), status.max()));
        text.append(status.count() == 0 ? idle : "Its load is %s.\n".formatted(status.load()));
        if (!status.hold().isEmpty()) {
            text.append("It does not scale down now: %s.\n".formatted(status.hold()));
        }
        List<JsonObject> points = status.points();
        if (points.size() > 1) {
            text.append("\nThe last %d min:\n".formatted(Math.ceilDiv(points.size(), POINTS_PER_MINUTE)))
                    .append(formatSparkline(status.measure().equals("cpu") ? "cores" : "requests", points, "Load"))
                    .append(formatSparkline("tasks", points, "Count"));
        }
        List<ScalingView.Step> steps = status.steps();
        Instant now = Instant.parse(status.measuredAt());
        return text
                + (steps.isEmpty()
                        ? ""
                        : "\n"
                                + Columns.align(steps.reversed().stream()
                                        .map(step -> "%s\t%d\t%s\n"
                                                .formatted(
                                                        Text.formatAge(step.changedAt(), now),
                                                        step.count(),
                                                        step.reason()))
                                        .collect(Collectors.joining("", "STEP\tTASKS\tREASON\n", ""))));
    }

    /// Draws one field of the autoscaler's history as a one-line bar chart, followed by the peak value.
    private static String formatSparkline(String title, List<JsonObject> points, String field) {
        List<Double> values = points.stream()
                .map(point -> point.decimal(field))
                .gather(Gatherers.windowFixed(Math.ceilDiv(points.size(), COLUMNS)))
                .map(some -> Collections.max(some))
                .toList();
        double top = Collections.max(values);
        var bars = new StringBuilder();
        values.forEach(value ->
                bars.append(BARS.charAt(top == 0 ? 0 : (int) Math.ceil(value / top * (BARS.length() - 1)))));
        return "  %-9s %s  up to %s\n"
                .formatted(
                        title,
                        bars,
                        BigDecimal.valueOf(Math.round(top * 100), 2)
                                .stripTrailingZeros()
                                .toPlainString());
    }
}
