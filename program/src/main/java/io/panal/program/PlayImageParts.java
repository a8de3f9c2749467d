package io.panal.program;

import io.panal.images.debian.DebianImages;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/// Builds the parts of the playground's image that come from Debian's packages, for `setup/image.sh`.
public final class PlayImageParts {
    /// The images that the lab and the lessons pull, which are bundled for offline use.
    private static final List<String> BUNDLED_IMAGES = List.of("busybox", "debian", "nginx", "postgres", "registry");

    private PlayImageParts() {}

    /// Builds the system image and the bundled images, and writes each image's directory as a line to a file, the
    /// system's first.
    ///
    /// @param args the output file, the cache directory, and the system's packages
    public static void main(String[] args) {
        Consumer<String> progress = step -> System.err.println("panal image: " + step);
        try {
            Path cache = Path.of(args[1]);
            List<String> packages = List.of(args).subList(2, args.length);
            List<Path> directories = new ArrayList<>();
            directories.add(DebianImages.system(packages, cache, progress).directory());
            for (String name : BUNDLED_IMAGES) {
                directories.add(DebianImages.find("library/" + name, "latest", cache, progress)
                        .orElseThrow()
                        .directory());
            }
            Files.write(
                    Path.of(args[0]), directories.stream().map(Path::toString).toList());
        } catch (IOException failed) {
            progress.accept(String.valueOf(failed.getMessage()));
            System.exit(1);
        }
    }
}
