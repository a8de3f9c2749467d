package io.panal.images.transfer;

import java.time.Duration;
import java.util.function.Consumer;

/// Reports a layer's transfer progress at most once every 100 ms.
final class ProgressThrottle {
    private static final long INTERVAL_NANOS = Duration.ofMillis(100).toNanos();

    private final Consumer<PullProgress> progress;
    private final String layer;
    private final String status;
    private final long total;
    private long lastReportNanos = System.nanoTime() - INTERVAL_NANOS;

    ProgressThrottle(Consumer<PullProgress> progress, String layer, String status, long total) {
        this.progress = progress;
        this.layer = layer;
        this.status = status;
        this.total = total;
    }

    void onProgress(long transferredBytes) {
        long now = System.nanoTime();
        if (now - lastReportNanos >= INTERVAL_NANOS) {
            lastReportNanos = now;
            progress.accept(PullProgress.step(layer, status, transferredBytes, total));
        }
    }
}
