package io.panal.network.plan;

import io.panal.core.codec.Codec;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;

/// Stores a [TaskPlan], so that the next daemon knows the task's network.
///
/// The directory is emptied by a reboot, which also ends the namespaces.
///
/// @param path the path of the file, whose name is the task's id
public record TaskPlanFile(Path path) {
    public void write(TaskPlan plan) throws IOException {
        Path complete = path.resolveSibling(path.getFileName() + ".new");
        Files.write(complete, Codec.BINARY.write(plan));
        Files.move(complete, path, StandardCopyOption.ATOMIC_MOVE, StandardCopyOption.REPLACE_EXISTING);
    }

    /// @throws Codec.Malformed if the file is damaged
    public TaskPlan read() throws IOException {
        return Codec.BINARY.read(Files.readAllBytes(path), TaskPlan.class);
    }
}
