package io.panal.containers.lifecycle;

import io.panal.kernel.system.NamedPipes;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/// Paths of the named pipes of one process, for its shim.
///
/// @param input empty if the process has no input
/// @param error empty if both outputs use one pipe, as on a terminal
record ProcessStreams(String input, String output, String error) {
    /// Chooses the paths without creating the pipes.
    ///
    /// @param prefix distinguishes the processes of one container
    static ProcessStreams in(Path directory, String prefix, boolean terminal, boolean stdin) {
        return new ProcessStreams(
                stdin ? directory.resolve(prefix + "stdin").toString() : "",
                directory.resolve(prefix + "stdout").toString(),
                terminal ? "" : directory.resolve(prefix + "stderr").toString());
    }

    void createPipes() throws IOException {
        for (var path : new String[] {input, output, error}) {
            if (!path.isEmpty()) {
                NamedPipes.make(Path.of(path));
            }
        }
    }

    void remove() throws IOException {
        for (var path : new String[] {input, output, error}) {
            if (!path.isEmpty()) {
                Files.deleteIfExists(Path.of(path));
            }
        }
    }
}
