package io.panal.machines.virtual;

import io.panal.machines.host.HostCommand;
import io.panal.machines.store.ExclusiveFileLock;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Consumer;

/// The disk from which new virtual machines start. It is created once for all storages of this host.
///
/// It has no boot loader. The hypervisor starts its kernel with a command line that contains the machine's
/// settings.
public record BaseImage(Path directory) {
    private static final Path DEFAULT_DIRECTORY = Path.of("/var/cache/panal/machines/debian-12");

    static BaseImage inDefaultDirectory() {
        return new BaseImage(DEFAULT_DIRECTORY);
    }

    /// Creates the disk unless it exists.
    ///
    /// @param steps gets a line before a step that takes minutes
    public static BaseImage ensureCreated(Consumer<String> steps) throws IOException {
        var image = new BaseImage(DEFAULT_DIRECTORY);
        Files.createDirectories(DEFAULT_DIRECTORY);
        ExclusiveFileLock.runLocked(DEFAULT_DIRECTORY.resolve("lock"), _ -> {
            if (!Files.exists(image.disk())) {
                steps.accept("Creating a disk with Debian 12 in %s. This takes some minutes, but only once..."
                        .formatted(DEFAULT_DIRECTORY));
                HostCommand.script("the disk cannot be created", List.of("/bin/sh", "-s", DEFAULT_DIRECTORY.toString()), loadBuildScript());
            }
        });
        return image;
    }

    private static String loadBuildScript() throws IOException {
        try (var script = BaseImage.class.getResourceAsStream("image.sh")) {
            if (script == null) {
                throw new IllegalStateException("image.sh is not among the program's files");
            }
            return new String(script.readAllBytes(), StandardCharsets.UTF_8);
        }
    }

    /// A file system without partitions.
    public Path disk() {
        return directory.resolve("disk.img");
    }

    public Path kernel() {
        return directory.resolve("vmlinuz");
    }

    public Path initrd() {
        return directory.resolve("initrd");
    }
}
