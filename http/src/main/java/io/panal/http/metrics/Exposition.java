package io.panal.http.metrics;

import io.panal.kernel.time.Histogram;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;

/// Writes metrics in Prometheus' text format, version 0.0.4.
///
/// Source: prometheus.io, "Exposition formats".
public final class Exposition {
    /// The media type of [#text].
    public static final String CONTENT_TYPE = "text/plain; version=0.0.4; charset=utf-8";

    private final StringBuilder text = new StringBuilder();

    /// Begins a metric; add its samples to the returned [Family].
    public Family family(Metric metric) {
        text.append("# HELP %s %s\n".formatted(metric.prometheusName(), metric.help()));
        text.append("# TYPE %s %s\n".formatted(metric.prometheusName(), metric.type()));
        return new Family(metric);
    }

    /// Adds a metric without labels.
    public void value(Metric metric, double value) {
        family(metric).sample(Map.of(), value);
    }

    public void value(Metric metric, long value) {
        family(metric).sample(Map.of(), value);
    }

    /// The samples of one metric.
    public final class Family {
        private final Metric metric;

        private Family(Metric metric) {
            this.metric = metric;
        }

        /// @param labels values by name
        public Family sample(Map<String, String> labels, long value) {
            appendSample(metric.prometheusName(), requireDeclaredLabels(labels), Long.toString(value));
            return this;
        }

        public void sample(Map<String, String> labels, double value) {
            appendSample(metric.prometheusName(), requireDeclaredLabels(labels), formatValue(value));
        }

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

        private Map<String, String> requireDeclaredLabels(Map<String, String> labels) {
            if (!labels.keySet().equals(Set.copyOf(metric.labels()))) {
                throw new IllegalStateException(
                        "%s has the labels %s, not %s".formatted(metric, metric.labels(), labels));
            }
            return labels;
        }
    }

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

    private static String escapeLabelValue(String value) {
        return value.replace("\\", "\\\\").replace("\"", "\\\"").replace("\n", "\\n");
    }

    private static String formatValue(double value) {
        if (Double.isInfinite(value)) {
            return "+Inf";
        }
        return value == Math.rint(value) ? Long.toString((long) value) : Double.toString(value);
    }

    public String text() {
        return text.toString();
    }
}
