package io.panal.volumes.transfer;

import java.io.IOException;
import java.time.Duration;

/// A time in which the containers of some volumes were frozen.
///
/// @param length zero if none ran
/// @param isDisturbed whether one started, stopped or was thawed, so that the work does not show one moment
public record Pause(Duration length, boolean isDisturbed) {
    /// What is done meanwhile.
    public interface Action {
        void run() throws IOException, InterruptedException;
    }
}
