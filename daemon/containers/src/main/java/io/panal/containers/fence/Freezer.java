package io.panal.containers.fence;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;

/// Freezes and thaws the processes of a cgroup, with cgroup v1 or v2.
public record Freezer(Path directory) {
    private static final Path CGROUP_ROOT = Path.of("/sys/fs/cgroup");

    /// Returns the freezer for a cgroup path, in the unified hierarchy or else in the `freezer` hierarchy of
    /// cgroup v1.
    public static Freezer of(String group) {
        Path root =
                Files.exists(CGROUP_ROOT.resolve("cgroup.controllers")) ? CGROUP_ROOT : CGROUP_ROOT.resolve("freezer");
        return new Freezer(Path.of(root.toString(), group));
    }

    /// Suspends all processes of the cgroup. Does nothing if the cgroup does not exist.
    public void freeze() throws IOException {
        writeIfExists("freezer.state", "FROZEN");
        writeIfExists("cgroup.freeze", "1");
    }

    /// Resumes all processes of the cgroup. Does nothing if the cgroup does not exist.
    public void thaw() throws IOException {
        writeIfExists("freezer.state", "THAWED");
        writeIfExists("cgroup.freeze", "0");
    }

    /// Writes to a cgroup control file, unless the file is missing, as in the other cgroup version.
    private void writeIfExists(String file, String state) throws IOException {
        if (Files.exists(directory.resolve(file))) {
            Files.writeString(directory.resolve(file), state, StandardOpenOption.WRITE);
        }
    }
}
