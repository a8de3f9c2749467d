package io.panal.volumes.transfer;

import java.io.IOException;
import java.time.Duration;

/// The outcome of freezing the containers of some volumes for a consistent copy.
///
/// @param length the duration of the pause; zero if no container was running
/// @param isDisturbed whether a container started, stopped or was resumed meanwhile, so that the copy may be
///     inconsistent
public record Pause(Duration length, boolean isDisturbed) {
    /// An operation that runs while the containers of some volumes are paused.
    public interface Action {
        /// Executes the operation, such as a final copy or a snapshot. The containers stay paused until the
        /// call ends.
        void run() throws IOException, InterruptedException;
    }
}
