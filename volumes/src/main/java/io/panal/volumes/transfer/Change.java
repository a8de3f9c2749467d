package io.panal.volumes.transfer;

import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;

/// An operation that a replication round applies to a path on the standby, both on the wire and in a [Journal].
enum Change {
    /// Ends the current sequence of changes for a volume.
    END('.'),
    /// Replaces the path with an empty file or directory. The [Attributes] follow, and a flag for btrfs's `C`
    /// attribute.
    CREATE('c'),
    /// Makes the path a hard link to the file whose path follows.
    LINK('l'),
    /// Applies the block patch that follows to the file.
    PATCH('p'),
    /// Gives the file the [Attributes] that follow, and verifies the content against the checksum after the
    /// attributes.
    FINISH('f'),
    DELETE('d'),
    /// Asks the standby for the file's block checksums, up to the size that follows.
    SUMS('s');

    private final char code;

    Change(char code) {
        this.code = code;
    }

    void write(DataOutputStream out, String path) throws IOException {
        out.writeByte(code);
        FileEntry.writePath(out, path);
    }

    /// Reads the code of an operation. The caller must read the path next.
    static Change read(DataInputStream in) throws IOException {
        int code = in.readUnsignedByte();
        for (Change change : values()) {
            if (change.code == code) {
                return change;
            }
        }
        throw new IOException("the source sent the unknown change " + code);
    }
}
