package io.panal.machines.host;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/// Finds programs of the host, even if root's path lacks their directory, as after a plain `su`.
final class Programs {
    private static final List<String> SYSTEM_DIRECTORIES = List.of("/usr/local/sbin", "/usr/sbin", "/sbin", "/usr/bin", "/bin");

    private Programs() {}

    /// The path of a program. The caller's own PATH comes first.
    static Optional<Path> find(String program) {
        return searchDirectories().stream()
                .map(directory -> Path.of(directory, program))
                .filter(Files::isExecutable)
                .findFirst();
    }

    /// A PATH for programs, and for the programs that they start.
    static String searchPath() {
        return String.join(":", searchDirectories());
    }

    private static List<String> searchDirectories() {
        var directories = new ArrayList<String>();
        for (var directory : System.getenv().getOrDefault("PATH", "").split(":", -1)) {
            if (directory.startsWith("/")) {
                directories.add(directory);
            }
        }
        SYSTEM_DIRECTORIES.stream().filter(directory -> !directories.contains(directory)).forEach(directories::add);
        return directories;
    }
}
