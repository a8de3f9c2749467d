package io.panal.volumes.transfer;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.panal.kernel.disk.DurableFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Optional;
import java.util.Set;

/// Detects outside changes to a standby's copy, by a checksum of all paths and file modification times as of the
/// last replication round.
///
/// @param place the directory that contains the copy as `_data`
record StandbyFingerprint(Path place) {
    /// Stores a checksum of the volume replica's paths and modification times, to detect outside changes later.
    void save() throws IOException {
        file().write(computeChecksum());
    }

    /// Checks a volume's replica against the checksum from the last replication pass, if any.
    ///
    /// @throws IOException if a file was added, deleted or written to since [#save]
    void verify() throws IOException {
        Optional<byte[]> saved = file().read();
        if (saved.isPresent() && !Arrays.equals(saved.get(), computeChecksum())) {
            throw new IOException(
                    "something else has changed or deleted its files: restore a backup, or delete %s on its node to use it as it is"
                            .formatted(file().path()));
        }
    }

    /// Returns whether the standby replica is untouched since the last replication: no file was added, deleted or
    /// written to. False if no checksum was saved.
    boolean isUnchanged() throws IOException {
        Optional<byte[]> saved = file().read();
        return saved.isPresent() && Arrays.equals(saved.get(), computeChecksum());
    }

    /// Returns the file with the saved checksum of the volume replica's paths and modification times.
    private DurableFile file() {
        return new DurableFile(place.resolve("inventory"));
    }

    /// Hashes all paths and file modification times in the volume's replica, without reading contents.
    private byte[] computeChecksum() throws IOException {
        Checksum[] total = {Checksum.ZERO};
        new VolumeTree(place.resolve("_data"), Set.of(Journal.STAGING_DIRECTORY))
                .walk(
                        (path, _) -> {
                            if (!new String(path, ISO_8859_1).equals(Journal.STAGING_DIRECTORY)) {
                                total[0] = total[0].plus(Checksum.of(path));
                            }
                        },
                        Optional.of((path, inode) -> total[0] =
                                total[0].plus(Checksum.of(path).hashWith(new Checksum(inode.modifiedNanos(), 0)))));
        return ByteBuffer.allocate(Long.BYTES).putLong(total[0].low()).array();
    }
}
