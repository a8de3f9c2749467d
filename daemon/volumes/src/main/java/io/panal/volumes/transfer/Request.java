package io.panal.volumes.transfer;

import java.io.IOException;
import java.util.stream.Stream;

/// A command in the protocol that copies a volume between nodes. The source node sends these commands to the
/// target node after the version handshake.
enum Request {
    /// Makes the target compare each following [FileEntry] with the copy, and respond with the files that need a
    /// patch.
    OFFER(1),
    /// Makes the target update a file block by block to match the source.
    PATCH(2),
    /// Makes the target run rsync, for names, links and attributes.
    RSYNC(3),

    /// Makes the target respond with the checksum of the copy's tree.
    VERIFY(6),
    /// Makes the target sync the copy to disk.
    FLUSH(7),
    /// Ends the copy pass.
    FINISH(8),
    /// Makes the target node record the checksums of unchanging directories, so that the final copy pass can skip
    /// these directories.
    SETTLE(9),
    /// Negotiates with the target node which directories a volume copy skips. The target lists the recorded
    /// directories that are still unchanged, and the source selects from the list.
    SKIP(10);

    /// The version of the volume copy protocol, which must be equal on both nodes.
    static final int PROTOCOL_VERSION = 2;

    /// The byte that identifies this volume copy command on the wire.
    private final int code;

    Request(int code) {
        this.code = code;
    }

    /// Writes this volume copy command's code to the target node, without flushing.
    void write(TransferConnection wire) throws IOException {
        wire.out.writeByte(code);
    }

    /// Reads the next volume copy command from the source node.
    static Request read(TransferConnection wire) throws IOException {
        int code = wire.in.readUnsignedByte();
        return Stream.of(values())
                .filter(request -> request.code == code)
                .findFirst()
                .orElseThrow(() -> new IOException("the source sent the unknown request " + code));
    }
}
