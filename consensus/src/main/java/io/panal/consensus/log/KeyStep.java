package io.panal.consensus.log;

import io.panal.consensus.identity.EncryptionKey;
import java.io.IOException;
import java.nio.ByteBuffer;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.server.raftlog.RaftLog;

/// An entry of the log that changes the data keys.
///
/// All members receive a key before one uses it: a member that is down delays the change until it returns or is
/// removed.
sealed interface KeyStep {
    /// Adds a key for later use; this entry is encrypted with the former key.
    ///
    /// @param purpose see [DataKeys]
    record Know(int id, EncryptionKey key, long purpose) implements KeyStep {}

    /// Encrypts everything with this key from here on.
    record Use(int id) implements KeyStep {}

    /// Deletes everything that was encrypted before the key was used from every disk; a snapshot replaces it.
    record Settle(int id) implements KeyStep {}

    int id();

    default byte[] encoded() {
        return switch (this) {
            case Know(int id, EncryptionKey key, long purpose) ->
                ByteBuffer.allocate(1 + Integer.BYTES + Long.BYTES + EncryptionKey.BYTES)
                        .put((byte) 'k')
                        .putInt(id)
                        .putLong(purpose)
                        .put(key.encoded())
                        .array();
            case Use(int id) -> encoded('u', id);
            case Settle(int id) -> encoded('s', id);
        };
    }

    private static byte[] encoded(char kind, int id) {
        return ByteBuffer.allocate(1 + Integer.BYTES)
                .put((byte) kind)
                .putInt(id)
                .array();
    }

    static KeyStep decode(byte[] encoded) throws IOException {
        ByteBuffer in = ByteBuffer.wrap(encoded);
        byte kind = in.get();
        int id = in.getInt();
        return switch (kind) {
            case 'k' -> {
                long purpose = in.getLong();
                byte[] key = new byte[in.remaining()];
                in.get(key);
                yield new Know(id, EncryptionKey.decode(key), purpose);
            }
            case 'u' -> new Use(id);
            case 's' -> new Settle(id);
            default -> throw new IOException("a change of keys of unknown kind " + kind);
        };
    }

    /// Returns the known keys and those in the log from an index on. Uncommitted entries may be replaced, so use the
    /// result only to try keys, and do not store it.
    static DataKeys toldIn(RaftLog log, long from, DataKeys known) throws IOException {
        DataKeys keys = known;
        for (long index = Math.max(from, log.getStartIndex()); index < log.getNextIndex(); index++) {
            LogEntryProto entry = log.get(index);
            byte[] sealed = entry == null || !entry.hasStateMachineLogEntry()
                    ? new byte[0]
                    : entry.getStateMachineLogEntry().getLogData().toByteArray();
            if (keys.canOpen(sealed)) {
                ByteBuffer content = ByteBuffer.wrap(keys.open(sealed, RatisStateMachine.ENTRY));
                if (Proposal.isKeys(content) && Proposal.step(content) instanceof Know told) {
                    keys = told.applied(keys);
                }
            }
        }
        return keys;
    }

    default DataKeys applied(DataKeys keys) {
        return switch (this) {
            case Know(int id, EncryptionKey key, long purpose) -> keys.knowing(id, key, purpose);
            case Use(int id) -> keys.using(id);
            case Settle(int id) -> keys.settledOn(id);
        };
    }
}
