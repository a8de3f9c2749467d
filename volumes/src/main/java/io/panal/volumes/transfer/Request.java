package io.panal.volumes.transfer;

import java.io.IOException;
import java.util.stream.Stream;

/// A command from the source to the target of a copy pass, after the version handshake.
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
    /// Makes the target record the checksums of the directories that are not changing.
    SETTLE(9),
    /// Makes the target list the recorded directories that are still unchanged, and then skip the directories that
    /// the source selects.
    SKIP(10);

    static final int PROTOCOL_VERSION = 2;

    private final int code;

    Request(int code) {
        this.code = code;
    }

    void write(TransferConnection wire) throws IOException {
        wire.out.writeByte(code);
    }

    static Request read(TransferConnection wire) throws IOException {
        int code = wire.in.readUnsignedByte();
        return Stream.of(values())
                .filter(request -> request.code == code)
                .findFirst()
                .orElseThrow(() -> new IOException("the source sent the unknown request " + code));
    }
}
