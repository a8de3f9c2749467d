package io.panal.volumes.transfer;

import java.io.IOException;
import java.util.stream.Stream;

/// What the source asks of the target, after both have said what they can do.
enum Request {
    /// Compare each [FileEntry] that follows with yours, and name the files whose blocks you want.
    OFFER(1),
    /// Make this file equal to mine, block by block.
    PATCH(2),
    /// Run rsync, for names, links and attributes.
    RSYNC(3),

    /// Send the sum of your tree.
    VERIFY(6),
    /// Write all to the disk.
    FLUSH(7),
    /// The pass is over.
    FINISH(8),
    /// Note the sums of the directories that hold still.
    SETTLE(9),
    /// Name those that have not changed since, and leave out the ones that I then name.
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
