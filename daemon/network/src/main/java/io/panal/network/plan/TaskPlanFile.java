package io.panal.network.plan;

import io.panal.api.codec.Codec;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;

/// Stores a [TaskPlan], so that a restarted daemon can adopt the task's network.
///
/// A reboot empties the directory, and also destroys the namespaces.
///
/// @param path the file, which is named after the task ID
public record TaskPlanFile(Path path) {
    /// Serializes the plan, and replaces the file atomically.
    public void write(TaskPlan plan) throws IOException {
        Path complete = path.resolveSibling(path.getFileName() + ".new");
        Files.write(complete, Codec.BINARY.write(plan));
        Files.move(complete, path, StandardCopyOption.ATOMIC_MOVE, StandardCopyOption.REPLACE_EXISTING);
    }

    /// Reads the plan that this or a previous daemon stored.
    ///
    /// @throws Codec.Malformed if the file is corrupt
    public TaskPlan read() throws IOException {
        return Codec.BINARY.read(Files.readAllBytes(path), TaskPlan.class);
    }
}
