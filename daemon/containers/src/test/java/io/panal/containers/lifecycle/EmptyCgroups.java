package io.panal.containers.lifecycle;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/// Removes the empty parent cgroups of a test's containers.
final class EmptyCgroups {
    private EmptyCgroups() {}

    static void remove(String cgroup) throws IOException {
        var root = Path.of("/sys/fs/cgroup");
        Files.deleteIfExists(root.resolve(cgroup));
        try (var controllers = Files.list(root)) {
            for (var controller : controllers.filter(Files::isDirectory).toList()) {
                Files.deleteIfExists(controller.resolve(cgroup));
            }
        }
    }
}
