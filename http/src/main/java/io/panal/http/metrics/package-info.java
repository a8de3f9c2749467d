/// Lists the daemon's metrics, and writes them in Prometheus' text format. Start at [Metric].
///
/// **Invariant:** measures nothing; each sample has the labels that its metric declares.
@NullMarked
package io.panal.http.metrics;

import org.jspecify.annotations.NullMarked;
