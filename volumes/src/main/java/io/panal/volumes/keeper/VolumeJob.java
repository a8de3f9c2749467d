package io.panal.volumes.keeper;

import static java.lang.System.Logger.Level.WARNING;

import io.panal.core.agent.VolumeReports;
import java.io.IOException;
import java.util.Optional;
import java.util.function.Consumer;

/// Long work on its own thread, with its latest news for the leader.
final class VolumeJob {
    private static final System.Logger LOG = System.getLogger(VolumeJob.class.getName());

    private final Thread thread;
    private volatile Optional<VolumeReports.OrderStatus> status = Optional.empty();

    /// The work itself.
    interface Operation {
        /// @param progress receives news before the end
        /// @throws IOException with a message for the user
        VolumeReports.OrderStatus run(Consumer<VolumeReports.OrderStatus> progress) throws IOException, InterruptedException;
    }

    /// Starts the work.
    ///
    /// @param id the id of the transfer or backup
    /// @param onEnded called after the last news
    VolumeJob(String id, Operation work, Runnable onEnded) {
        thread = Thread.ofVirtual().name("volume-" + id).start(() -> {
            try {
                status = Optional.of(work.run(latest -> status = Optional.of(latest)));
            } catch (IOException | RuntimeException failed) {
                String reason = failed instanceof IOException ? String.valueOf(failed.getMessage()) : failed.toString();
                LOG.log(WARNING, () -> "work on a volume failed id=%s reason=%s".formatted(id, reason));
                status = Optional.of(new VolumeReports.Failed(id, reason));
            } catch (InterruptedException _) {
                Thread.currentThread().interrupt();
            }
            onEnded.run();
        });
    }

    Optional<VolumeReports.OrderStatus> status() {
        return status;
    }

    boolean isRunning() {
        return thread.isAlive();
    }

    /// Returns at once; the work ends soon.
    void cancel() {
        thread.interrupt();
    }
}
