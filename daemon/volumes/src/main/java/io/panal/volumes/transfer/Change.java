package io.panal.volumes.transfer;

import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;

/// A file operation that replication applies to a volume's standby replica, as encoded on the wire and in a
/// [Journal].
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
    /// Deletes the path from the volume's replica.
    DELETE('d'),
    /// Requests a file's block checksums from the replica's node, up to the size that follows.
    SUMS('s'),
    /// Requests the size and the checksums of the [KeptBlocks]. Release 0.4.0 does not know this request.
    KEPT('k'),
    /// Asks whether the bytes and files that follow fit on the disk; a flag after them makes the standby refuse the
    /// round otherwise. Release 0.4.0 does not know this request.
    ROOM('r');

    /// The byte that identifies this file operation on the wire and in the journal.
    private final char code;

    Change(char code) {
        this.code = code;
    }

    /// Writes this file operation's code, followed by the affected path.
    void write(DataOutputStream out, String path) throws IOException {
        out.writeByte(code);
        FileEntry.writePath(out, path);
    }

    /// Reads the code of the next replicated file operation. The caller must read the path next.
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
