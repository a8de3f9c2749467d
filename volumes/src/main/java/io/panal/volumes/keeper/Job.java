package io.panal.volumes.keeper;

import static java.lang.System.Logger.Level.WARNING;

import io.panal.core.agent.VolumeReports;
import java.io.IOException;
import java.util.Optional;
import java.util.function.Consumer;

/// Long work on its own thread, with its latest news for the leader.
final class Job {
    private static final System.Logger LOG = System.getLogger(Job.class.getName());

    private final Thread thread;
    private volatile Optional<VolumeReports.News> news = Optional.empty();

    /// The work itself.
    interface Work {
        /// @param progress receives news before the end
        /// @throws IOException with a message for the user
        VolumeReports.News run(Consumer<VolumeReports.News> progress) throws IOException, InterruptedException;
    }

    /// Starts the work.
    ///
    /// @param id the id of the transfer or backup
    /// @param ended called after the last news
    Job(String id, Work work, Runnable ended) {
        thread = Thread.ofVirtual().name("volume-" + id).start(() -> {
            try {
                news = Optional.of(work.run(latest -> news = Optional.of(latest)));
            } catch (IOException | RuntimeException failed) {
                String reason = failed instanceof IOException ? String.valueOf(failed.getMessage()) : failed.toString();
                LOG.log(WARNING, () -> "work on a volume failed id=%s reason=%s".formatted(id, reason));
                news = Optional.of(new VolumeReports.Failed(id, reason));
            } catch (InterruptedException _) {
                Thread.currentThread().interrupt();
            }
            ended.run();
        });
    }

    Optional<VolumeReports.News> news() {
        return news;
    }

    boolean isRunning() {
        return thread.isAlive();
    }

    /// Returns at once; the work ends soon.
    void cancel() {
        thread.interrupt();
    }
}
