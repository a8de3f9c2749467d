package io.panal.volumes.transfer;

import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;

/// What a round does to a path of a standby, on the wire and in a [Journal].
enum Change {
    /// No more changes of this volume for now.
    END('.'),
    /// Replace it with an empty file or directory: its [Attributes] follow, and whether it has btrfs's `C`.
    CREATE('c'),
    /// Make it a name of the file whose path follows.
    LINK('l'),
    /// Apply the patch that follows.
    PATCH('p'),
    /// Give it the [Attributes] that follow, and compare its content with the sum after them.
    FINISH('f'),
    DELETE('d'),
    /// Send the sums of its blocks, up to the size that follows.
    SUMS('s');

    private final char code;

    Change(char code) {
        this.code = code;
    }

    void write(DataOutputStream out, String path) throws IOException {
        out.writeByte(code);
        FileEntry.writePath(out, path);
    }

    /// The path comes next.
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
