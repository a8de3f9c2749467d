package io.panal.containers.images;

import io.panal.core.agent.TaskImage;
import java.io.IOException;

/// Provides the images of tasks.
public interface ImageSource {
    /// Returns the image's name in the store; pulls the image if it is missing.
    ///
    /// @throws IOException with the registry's reason, for the user
    String ensure(TaskImage image) throws IOException, InterruptedException;

    /// The next call asks a registry again, also one that has just refused.
    default void clearCachedFailures() {}
}
