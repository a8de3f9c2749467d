package io.panal.volumes.keeper;

import static java.lang.System.Logger.Level.WARNING;

import io.panal.core.agent.VolumeReports;
import java.io.IOException;
import java.util.Optional;
import java.util.function.Consumer;

/// Runs a long operation on a volume, such as a transfer or a backup, on a virtual thread, and holds the latest
/// status for the leader.
final class VolumeJob {
    private static final System.Logger LOG = System.getLogger(VolumeJob.class.getName());

    /// The virtual thread that runs the transfer, backup or other volume operation.
    private final Thread thread;
    /// The job's latest progress or final result for the leader; initially empty.
    private volatile Optional<VolumeReports.OrderStatus> status = Optional.empty();

    /// The background work on a volume, such as a transfer or a backup.
    interface Operation {
        /// Executes a long volume job, such as a transfer or a backup, and returns the final status for the
        /// leader.
        ///
        /// @param progress the callback for intermediate statuses
        /// @throws IOException with a message for the user
        VolumeReports.OrderStatus run(Consumer<VolumeReports.OrderStatus> progress)
                throws IOException, InterruptedException;
    }

    /// Starts an operation on a new virtual thread. An exception becomes the status `Failed`.
    ///
    /// @param id the ID of the transfer or backup
    /// @param onEnded the callback to run after the final status is set, or after a cancellation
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

    /// Returns the job's latest progress or final result for the leader; initially empty.
    Optional<VolumeReports.OrderStatus> status() {
        return status;
    }

    boolean isRunning() {
        return thread.isAlive();
    }

    /// Interrupts the job's thread, without waiting for the job to end.
    void cancel() {
        thread.interrupt();
    }
}
