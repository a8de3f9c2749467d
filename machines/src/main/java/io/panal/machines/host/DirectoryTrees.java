package io.panal.machines.host;

import io.panal.kernel.system.FileTrees;
import io.panal.machines.model.MachineFailure;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/// Directories with everything in them.
final class DirectoryTrees {
    private DirectoryTrees() {}

    /// Deletes a directory without crossing into other file systems; does nothing if it is missing.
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
