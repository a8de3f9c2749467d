package io.panal.containers.images;

import io.panal.core.agent.TaskImage;
import java.io.IOException;

/// Makes the images of tasks available in this host's store.
public interface ImageSource {
    /// Pulls a task's image if missing, and returns the image's name in the store.
    ///
    /// @throws IOException if the pull fails, with the registry's reason for the user
    String ensure(TaskImage image) throws IOException, InterruptedException;

    /// Clears cached pull failures, so that the next call contacts even a registry that has just refused.
    default void clearCachedFailures() {}
}
