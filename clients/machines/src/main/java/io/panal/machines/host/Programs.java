package io.panal.machines.host;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/// Locates executables on the host, even if root's `PATH` lacks the system directories, as after a plain `su`.
final class Programs {
    /// The directories that are searched for executables even if missing from `PATH`.
    private static final List<String> SYSTEM_DIRECTORIES =
            List.of("/usr/local/sbin", "/usr/sbin", "/sbin", "/usr/bin", "/bin");

    private Programs() {}

    /// Returns the path of an executable, or empty if the program is not installed. Searches the caller's `PATH`
    /// first, then the system directories.
    static Optional<Path> find(String program) {
        return searchDirectories().stream()
                .map(directory -> Path.of(directory, program))
                .filter(Files::isExecutable)
                .findFirst();
    }

    /// Returns the `PATH` value for child processes and their descendants: the caller's absolute directories,
    /// followed by the system directories.
    static String searchPath() {
        return String.join(":", searchDirectories());
    }

    /// Returns the absolute directories of `PATH`, followed by the system directories.
    private static List<String> searchDirectories() {
        var directories = new ArrayList<String>();
        for (var directory : System.getenv().getOrDefault("PATH", "").split(":", -1)) {
            if (directory.startsWith("/")) {
                directories.add(directory);
            }
        }
        SYSTEM_DIRECTORIES.stream()
                .filter(directory -> !directories.contains(directory))
                .forEach(directories::add);
        return directories;
    }
}
