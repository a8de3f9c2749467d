package io.panal.builder.dockerfile;

import io.panal.containers.lifecycle.FileArchive;
import io.panal.images.archive.FileNames;
import io.panal.images.archive.TarWriter;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.TreeSet;

/// Copies files out of an image. The calling thread's root directory must be the image's root.
final class ImageFiles {
    private ImageFiles() {}

    /// Writes the image's files that the requested paths or globs may match to a tar archive. For a glob, the
    /// whole directory before the first wildcard is written.
    static void write(TarWriter tar, List<String> requested) throws IOException {
        TreeSet<String> roots = new TreeSet<>();
        for (String pattern : requested) {
            Path plain = Path.of("/");
            for (Path part : FileNames.path("/" + pattern).normalize()) {
                if (part.toString().matches(".*[*?\\[].*")) {
                    break;
                }
                plain = plain.resolve(part);
            }
            roots.add(FileNames.text(plain));
        }
        String last = "\0";
        for (String root : roots) {
            boolean within = root.equals(last) || root.startsWith(last.equals("/") ? "/" : last + "/");
            // A link that leads nowhere counts as missing, which the caller reports.
            if (!within && Files.exists(FileNames.path(root))) {
                // The entry has the path of the link but the content of its target, because the archive may not
                // contain the links above.
                FileArchive.write(tar, FileNames.path(root).toRealPath(), root.equals("/") ? "." : root.substring(1));
                last = root;
            }
        }
    }
}
