package io.panal.images.transfer;

import java.time.Duration;
import java.util.function.Consumer;

/// Limits how often a layer's progress is reported.
final class ProgressThrottle {
    private static final long PAUSE = Duration.ofMillis(100).toNanos();

    private final Consumer<PullProgress> progress;
    private final String layer;
    private final String status;
    private final long total;
    private long told = System.nanoTime() - PAUSE;

    ProgressThrottle(Consumer<PullProgress> progress, String layer, String status, long total) {
        this.progress = progress;
        this.layer = layer;
        this.status = status;
        this.total = total;
    }

    void onProgress(long current) {
        long now = System.nanoTime();
        if (now - told >= PAUSE) {
            told = now;
            progress.accept(PullProgress.step(layer, status, current, total));
        }
    }
}
