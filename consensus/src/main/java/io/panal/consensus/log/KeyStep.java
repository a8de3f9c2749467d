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

    default byte[] encode() {
        return switch (this) {
            case Know(int id, EncryptionKey key, long purpose) ->
                ByteBuffer.allocate(1 + Integer.BYTES + Long.BYTES + EncryptionKey.BYTES)
                        .put((byte) 'k')
                        .putInt(id)
                        .putLong(purpose)
                        .put(key.toBytes())
                        .array();
            case Use(int id) -> encode('u', id);
            case Settle(int id) -> encode('s', id);
        };
    }

    private static byte[] encode(char kind, int id) {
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
    static DataKeys collectKeys(RaftLog log, long from, DataKeys known) throws IOException {
        DataKeys keys = known;
        for (long index = Math.max(from, log.getStartIndex()); index < log.getNextIndex(); index++) {
            LogEntryProto entry = log.get(index);
            byte[] sealed = entry == null || !entry.hasStateMachineLogEntry()
                    ? new byte[0]
                    : entry.getStateMachineLogEntry().getLogData().toByteArray();
            if (keys.canOpen(sealed)) {
                ByteBuffer content = ByteBuffer.wrap(keys.open(sealed, RatisStateMachine.ENTRY_ASSOCIATED_DATA));
                if (Proposal.isKeyStep(content) && Proposal.step(content) instanceof Know newKey) {
                    keys = newKey.applyTo(keys);
                }
            }
        }
        return keys;
    }

    default DataKeys applyTo(DataKeys keys) {
        return switch (this) {
            case Know(int id, EncryptionKey key, long purpose) -> keys.withKey(id, key, purpose);
            case Use(int id) -> keys.withActiveKey(id);
            case Settle(int id) -> keys.withSettledKey(id);
        };
    }
}
