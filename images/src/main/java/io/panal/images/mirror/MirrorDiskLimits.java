package io.panal.images.mirror;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/// How much a mirror may download. Its clients get larger images from the registry itself.
///
/// @param disk a directory on the mirror's disk
/// @param imageBytesMax maximum size of one image, as its registry states it
/// @param freeBytesMin free space that must be left on the disk
public record MirrorDiskLimits(Path disk, long imageBytesMax, long freeBytesMin) {
    /// 20 GiB for an image, and 2 GiB that stay free.
    public static MirrorDiskLimits defaultsFor(Path disk) {
        return new MirrorDiskLimits(disk, 20L << 30, 2L << 30);
    }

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
