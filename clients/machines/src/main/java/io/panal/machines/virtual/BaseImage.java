package io.panal.machines.virtual;

import io.panal.machines.host.HostCommand;
import io.panal.machines.store.ExclusiveFileLock;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Consumer;

/// The Debian disk image from which new virtual machines start, created once for all machine storages of this
/// host.
///
/// The image has no boot loader. The hypervisor boots the kernel with a command line that contains the machine's
/// settings.
public record BaseImage(Path directory) {
    /// The cache directory with the Debian disk image, kernel and initrd for virtual machines.
    private static final Path DEFAULT_DIRECTORY = Path.of("/var/cache/panal/machines/debian-12");

    /// Returns the image in the host's cache directory, without checking that the files exist.
    static BaseImage inDefaultDirectory() {
        return new BaseImage(DEFAULT_DIRECTORY);
    }

    /// Returns the host's base image, after building the image if missing.
    ///
    /// @param steps the callback that receives a message before the build, which takes minutes
    public static BaseImage ensureCreated(Consumer<String> steps) throws IOException {
        var image = new BaseImage(DEFAULT_DIRECTORY);
        Files.createDirectories(DEFAULT_DIRECTORY);
        ExclusiveFileLock.runLocked(DEFAULT_DIRECTORY.resolve("lock"), _ -> {
            if (!Files.exists(image.disk())) {
                steps.accept("Creating a disk with Debian 12 in %s. This takes some minutes, but only once..."
                        .formatted(DEFAULT_DIRECTORY));
                HostCommand.script(
                        "the disk cannot be created",
                        List.of("/bin/sh", "-s", DEFAULT_DIRECTORY.toString()),
                        loadBuildScript());
            }
        });
        return image;
    }

    /// Reads the bundled `image.sh`, which builds the Debian disk image for virtual machines.
    private static String loadBuildScript() throws IOException {
        try (var script = BaseImage.class.getResourceAsStream("image.sh")) {
            if (script == null) {
                throw new IllegalStateException("image.sh is not among the program's files");
            }
            return new String(script.readAllBytes(), StandardCharsets.UTF_8);
        }
    }

    /// Returns the path of the disk image, a file system without a partition table.
    public Path disk() {
        return directory.resolve("disk.img");
    }

    /// Returns the path of the Linux kernel that boots this image.
    public Path kernel() {
        return directory.resolve("vmlinuz");
    }

    /// Returns the path of the initial RAM disk for the image's kernel.
    public Path initrd() {
        return directory.resolve("initrd");
    }
}
