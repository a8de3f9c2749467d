package io.panal.images.mirror;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/// Limits the disk space that a mirror uses for downloads. Clients pull larger images directly from the public
/// registry.
///
/// @param disk a directory on the mirror's disk
/// @param imageBytesMax the maximum size of one image, as the registry declares the size
/// @param freeBytesMin the free space that must be left on the disk
public record MirrorDiskLimits(Path disk, long imageBytesMax, long freeBytesMin) {
    /// Returns the default limits for a disk: at most 20 GiB for an image, and 2 GiB that must stay free.
    public static MirrorDiskLimits defaultsFor(Path disk) {
        return new MirrorDiskLimits(disk, 20L << 30, 2L << 30);
    }

    /// Throws if an image of `bytes` is too large for the mirror, or would leave too little free disk space.
    void requireSpace(long bytes) throws IOException {
        if (bytes > imageBytesMax) {
            throw new IOException(
                    "it has %d MiB, the mirror accepts at most %d MiB".formatted(bytes >> 20, imageBytesMax >> 20));
        }
        long free = Files.getFileStore(disk).getUsableSpace();
        if (free - bytes < freeBytesMin) {
            throw new IOException("it has %d MiB, but of %d MiB free space %d MiB must stay free"
                    .formatted(bytes >> 20, free >> 20, freeBytesMin >> 20));
        }
    }
}
