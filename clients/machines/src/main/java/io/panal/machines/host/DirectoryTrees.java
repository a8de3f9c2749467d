package io.panal.machines.host;

import io.panal.kernel.system.FileTrees;
import io.panal.machines.model.MachineFailure;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/// Deletes the large directory trees of machines quickly, with `rm`.
final class DirectoryTrees {
    private DirectoryTrees() {}

    /// Deletes a directory tree without crossing into other file systems; does nothing if the directory is
    /// missing.
    ///
    /// A machine's disk has tens of thousands of files, and `rm` is several times faster than a walk in Java.
    static void delete(Path directory) throws IOException {
        if (!Files.exists(directory)) {
            return;
        }
        var result = HostCommand.run(List.of("rm", "-rf", "--one-file-system", directory.toString()), "");
        if (result.status() == 0) {
            return;
        }
        try {
            // On btrfs a volume is a subvolume, which `rm` takes for another file system.
            FileTrees.deleteWithSubvolumes(directory);
        } catch (IOException again) {
            throw new MachineFailure(
                    "cannot remove %s: %s".formatted(directory, result.errors().strip()));
        }
    }
}
