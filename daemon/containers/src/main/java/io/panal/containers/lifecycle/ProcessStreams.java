package io.panal.containers.lifecycle;

import io.panal.kernel.system.NamedPipes;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/// The paths of the named pipes that the shim connects to one process's stdin, stdout and stderr.
///
/// @param input the stdin pipe; empty without stdin
/// @param error the stderr pipe; empty if both outputs share one pipe, as on a terminal
record ProcessStreams(String input, String output, String error) {
    /// Chooses the pipes' paths in a directory, without creating the pipes.
    ///
    /// @param prefix the file name prefix that distinguishes the processes of one container
    static ProcessStreams in(Path directory, String prefix, boolean terminal, boolean stdin) {
        return new ProcessStreams(
                stdin ? directory.resolve(prefix + "stdin").toString() : "",
                directory.resolve(prefix + "stdout").toString(),
                terminal ? "" : directory.resolve(prefix + "stderr").toString());
    }

    /// Creates the FIFOs for the process's stdin, stdout and stderr, where used.
    void createPipes() throws IOException {
        for (var path : new String[] {input, output, error}) {
            if (!path.isEmpty()) {
                NamedPipes.make(Path.of(path));
            }
        }
    }

    /// Deletes the FIFOs of the process's stdin, stdout and stderr. Idempotent.
    void remove() throws IOException {
        for (var path : new String[] {input, output, error}) {
            if (!path.isEmpty()) {
                Files.deleteIfExists(Path.of(path));
            }
        }
    }
}
