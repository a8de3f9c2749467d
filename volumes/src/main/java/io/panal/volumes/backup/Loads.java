package io.panal.volumes.backup;

import static java.lang.System.Logger.Level.INFO;
import static java.lang.System.Logger.Level.WARNING;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/// Tries to load each restored dump until that succeeds, because a database may listen before it is ready.
final class Loads {
    private static final System.Logger LOG = System.getLogger(Loads.class.getName());
    private static final Duration FIRST_PAUSE = Duration.ofSeconds(1);
    private static final Duration LONGEST_PAUSE = Duration.ofSeconds(30);

    /// Clients wait without a limit while a notice begins with "loading".
    private static final String LOADING = "loading the restored dump";

    private final Map<Path, Attempt> attempts = new ConcurrentHashMap<>();

    /// @param pause before the next attempt
    /// @param failure of the last one; empty if none has failed
    private record Attempt(boolean isRunning, Duration pause, String failure) {}

    /// Begins an attempt unless one runs. Does not block.
    ///
    /// @param ended called after each attempt; the next one begins only when this is called again
    /// @return what the volume waits for
    String pursue(Path data, VolumeUsers.Work load, Runnable ended) {
        Attempt last = attempts.getOrDefault(data, new Attempt(false, FIRST_PAUSE, ""));
        if (!last.isRunning()) {
            attempts.put(data, new Attempt(true, last.pause(), last.failure()));
            Thread _ = Thread.ofVirtual().name("volume-load").start(() -> {
                attempt(data, load, last.pause());
                ended.run();
            });
        }
        return last.failure().isEmpty() ? LOADING : "the restored dump is not loaded yet, because " + last.failure();
    }

    private void attempt(Path data, VolumeUsers.Work load, Duration pause) {
        try {
            Thread.sleep(pause);
            load.run();
            attempts.remove(data);
            LOG.log(INFO, () -> "restored dump loaded path=" + data);
        } catch (IOException | RuntimeException failed) {
            LOG.log(
                    WARNING,
                    () -> "could not load a restored dump yet path=%s reason=%s".formatted(data, failed.getMessage()));
            Duration next = pause.multipliedBy(2).compareTo(LONGEST_PAUSE) < 0 ? pause.multipliedBy(2) : LONGEST_PAUSE;
            attempts.put(data, new Attempt(false, next, String.valueOf(failed.getMessage())));
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
    }
}
