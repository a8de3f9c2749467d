package io.panal.images.transfer;

import java.time.Duration;
import java.util.function.Consumer;

/// Reports a layer's transfer progress at most once every 100 ms.
final class ProgressThrottle {
    /// The minimum time between two progress lines for a layer.
    private static final long INTERVAL_NANOS = Duration.ofMillis(100).toNanos();

    /// Receives the rate-limited progress lines.
    private final Consumer<PullProgress> progress;
    /// The layer's short id, as shown in progress lines.
    private final String layer;
    /// The status text of the progress lines, such as "Downloading".
    private final String status;
    /// The layer's size in bytes.
    private final long total;
    /// The `System.nanoTime()` of the last progress line.
    private long lastReportNanos = System.nanoTime() - INTERVAL_NANOS;

    ProgressThrottle(Consumer<PullProgress> progress, String layer, String status, long total) {
        this.progress = progress;
        this.layer = layer;
        this.status = status;
        this.total = total;
    }

    /// Reports the total bytes transferred so far, unless the last report is less than 100 ms old.
    void onProgress(long transferredBytes) {
        long now = System.nanoTime();
        if (now - lastReportNanos >= INTERVAL_NANOS) {
            lastReportNanos = now;
            progress.accept(PullProgress.step(layer, status, transferredBytes, total));
        }
    }
}
