package io.panal.node.metrics;

import io.panal.kernel.time.Histogram;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;

/// Writes metrics in Prometheus' text format, version 0.0.4.
///
/// Source: prometheus.io, "Exposition formats".
public final class Exposition {
    /// The media type of the Prometheus text format that [#text] returns.
    public static final String CONTENT_TYPE = "text/plain; version=0.0.4; charset=utf-8";

    /// The metrics written so far, in Prometheus' text format.
    private final StringBuilder text = new StringBuilder();

    /// Writes a metric's `HELP` and `TYPE` lines, and returns the [Family] to which the samples are added.
    public Family family(Metric metric) {
        text.append("# HELP %s %s\n".formatted(metric.prometheusName(), metric.help()));
        text.append("# TYPE %s %s\n".formatted(metric.prometheusName(), metric.type()));
        return new Family(metric);
    }

    /// Writes a metric that has a single floating-point sample without labels.
    public void value(Metric metric, double value) {
        family(metric).sample(Map.of(), value);
    }

    /// Writes a metric that has a single integer sample without labels.
    public void value(Metric metric, long value) {
        family(metric).sample(Map.of(), value);
    }

    /// Writes the samples of one metric, and validates the label names of each sample.
    public final class Family {
        /// The Prometheus metric whose samples are being written.
        private final Metric metric;

        private Family(Metric metric) {
            this.metric = metric;
        }

        /// Writes one integer sample of the metric.
        ///
        /// @param labels the label values by name; the names must match the metric's declaration
        public Family sample(Map<String, String> labels, long value) {
            appendSample(metric.prometheusName(), requireDeclaredLabels(labels), Long.toString(value));
            return this;
        }

        /// Writes one floating-point sample of the metric.
        ///
        /// @param labels the label values by name; the names must match the metric's declaration
        public void sample(Map<String, String> labels, double value) {
            appendSample(metric.prometheusName(), requireDeclaredLabels(labels), formatValue(value));
        }

        /// Writes a histogram of durations in seconds as `_bucket`, `_sum` and `_count` samples.
        public Family histogram(Map<String, String> labels, Histogram times) {
            long count = 0;
            Map<String, String> bounded = new TreeMap<>(requireDeclaredLabels(labels));
            for (Histogram.Bucket bucket : times.buckets()) {
                bounded.put("le", formatValue(bucket.bound()));
                appendSample(metric.prometheusName() + "_bucket", bounded, Long.toString(bucket.count()));
                count = bucket.count();
            }
            appendSample(metric.prometheusName() + "_sum", labels, formatValue(times.totalSeconds()));
            appendSample(metric.prometheusName() + "_count", labels, Long.toString(count));
            return this;
        }

        /// Returns `labels`, or throws if the names differ from the metric's declared label names.
        private Map<String, String> requireDeclaredLabels(Map<String, String> labels) {
            if (!labels.keySet().equals(Set.copyOf(metric.labels()))) {
                throw new IllegalStateException(
                        "%s has the labels %s, not %s".formatted(metric, metric.labels(), labels));
            }
            return labels;
        }
    }

    /// Appends a Prometheus sample line, with the labels sorted by name.
    private void appendSample(String name, Map<String, String> labels, String value) {
        text.append(name);
        if (!labels.isEmpty()) {
            text.append(new TreeMap<>(labels)
                    .entrySet().stream()
                            .map(label -> label.getKey() + "=\"" + escapeLabelValue(label.getValue()) + "\"")
                            .collect(Collectors.joining(",", "{", "}")));
        }
        text.append(' ').append(value).append('\n');
    }

    /// Escapes backslashes, quotes and line feeds for a Prometheus label value.
    private static String escapeLabelValue(String value) {
        return value.replace("\\", "\\\\").replace("\"", "\\\"").replace("\n", "\\n");
    }

    /// Formats a number for Prometheus: whole numbers without a fraction, and infinity as `+Inf`.
    private static String formatValue(double value) {
        if (Double.isInfinite(value)) {
            return "+Inf";
        }
        return value == Math.rint(value) ? Long.toString((long) value) : Double.toString(value);
    }

    /// Returns all metrics written so far, in Prometheus' text format.
    public String text() {
        return text.toString();
    }
}
