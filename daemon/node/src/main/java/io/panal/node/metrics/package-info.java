/// Lists the daemon's metrics, and writes samples in Prometheus' text format. Start reading at [Metric].
///
/// **Invariant:** the package measures nothing; each sample has exactly the labels that the metric declares.
@NullMarked
package io.panal.node.metrics;

import org.jspecify.annotations.NullMarked;
