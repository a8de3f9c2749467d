package io.panal.containers.store;

import io.panal.kernel.system.CommandLines;
import java.lang.System.Logger.Level;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/// Kills containerd shims that no container needs any more.
///
/// containerd 1.6 leaks a shim if the caller of `Tasks.Delete` disconnects during the call, as a killed daemon
/// does. The shim's container is already deleted by then.
public final class OrphanedShims {
    private static final System.Logger LOG = System.getLogger(OrphanedShims.class.getName());
    /// The executable name by which shim processes are recognized.
    private static final String PROGRAM = "containerd-shim-runc-v2";

    private OrphanedShims() {}

    /// Kills the shims of this containerd that have no task. Must not be called while a container is starting.
    ///
    /// @param socket the socket of this containerd, which identifies the shims
    /// @param tasks the IDs of the containers that have a task
    public static void killAll(Path socket, Set<String> tasks) {
        ProcessHandle.allProcesses().forEach(process -> {
            var id = containerIdOf(process, socket);
            // A shared shim keeps the name of its first container.
            if (id.isPresent()
                    && !tasks.contains(id.get())
                    && process.children().findAny().isEmpty()) {
                LOG.log(Level.INFO, () -> "ended shim without a task id=%s pid=%d".formatted(id.get(), process.pid()));
                process.destroyForcibly();
            }
        });
    }

    /// Returns the ID of the container for which a shim was started; empty if the process is not a shim of this
    /// containerd.
    public static Optional<String> containerIdOf(ProcessHandle process, Path socket) {
        var words = List.of(CommandLines.of(process).split("\0"));
        boolean ours = words.stream().anyMatch(word -> word.endsWith(PROGRAM))
                && optionValue(words, "-address").equals(Optional.of(socket.toString()))
                && optionValue(words, "-namespace").equals(Optional.of(Containerd.NAMESPACE));
        return ours ? optionValue(words, "-id") : Optional.empty();
    }

    /// Returns the argument that follows an option in a command line, if any.
    private static Optional<String> optionValue(List<String> arguments, String option) {
        int at = arguments.indexOf(option);
        return at < 0 || at + 1 >= arguments.size() ? Optional.empty() : Optional.of(arguments.get(at + 1));
    }
}
