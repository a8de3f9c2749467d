package io.panal.consensus.log;

import io.panal.consensus.identity.EncryptionKey;
import java.io.IOException;
import java.nio.ByteBuffer;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.server.raftlog.RaftLog;

/// A Raft log entry with one step of a data key rotation.
///
/// All members receive a key before any member uses the key, so a member that is down delays the rotation until
/// its return or removal.
sealed interface KeyStep {
    /// Distributes a new encryption key for the Raft log, without using the key yet. This entry is encrypted with
    /// the previous key.
    ///
    /// @param purpose the number of the rotation request, see [DataKeys]
    record Know(int id, EncryptionKey key, long purpose) implements KeyStep {}

    /// Switches the Raft log to an encryption key that the members have already received. The key encrypts
    /// everything after this entry.
    record Use(int id) implements KeyStep {}

    /// The key rotation step in which every manager takes a new Raft snapshot, to replace all data that is
    /// encrypted with older keys.
    record Settle(int id) implements KeyStep {}

    /// Returns the ID of the Raft log encryption key to which this key rotation step applies.
    int id();

    /// Serializes the step as a type byte and the key ID, plus the purpose and key material for a new key.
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

    /// Serializes a key rotation step as a type byte and the key ID.
    private static byte[] encode(char kind, int id) {
        return ByteBuffer.allocate(1 + Integer.BYTES)
                .put((byte) kind)
                .putInt(id)
                .array();
    }

    /// Parses a serialized key rotation step.
    ///
    /// @throws IOException if the type byte is unknown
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

    /// Scans the Raft log from index `from` for new data encryption keys, and returns those keys together with
    /// `known`. Uncommitted entries may be replaced, so use the result only to attempt decryption, and never store
    /// the result.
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

    /// Returns the key set that results from this rotation step.
    default DataKeys applyTo(DataKeys keys) {
        return switch (this) {
            case Know(int id, EncryptionKey key, long purpose) -> keys.withKey(id, key, purpose);
            case Use(int id) -> keys.withActiveKey(id);
            case Settle(int id) -> keys.withSettledKey(id);
        };
    }
}
