package io.panal.consensus.log;

import io.panal.consensus.identity.EncryptionKey;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Map;
import java.util.TreeMap;

/// The immutable set of keys that encrypt the Raft log and snapshots (AES-256-GCM). All members have the same
/// keys, and entries are replicated encrypted.
///
/// Each encrypted record contains its key's ID, so old entries stay readable after a rotation. A new key is first
/// distributed to all members, then used, and finally *settled*: nothing on disk is encrypted with a previous key.
public final class DataKeys {
    /// Limits how many encryption keys of the Raft log are retained. Older keys are dropped, because the data
    /// encrypted with those keys was deleted long ago.
    private static final int KEYS_MAX = 100;

    /// The Raft log's encryption keys, by ascending key ID.
    private final TreeMap<Integer, DataKey> keys;
    /// The ID of the key that encrypts new entries and snapshots.
    private final int activeId;
    /// The ID of the oldest key with which data on disk may still be encrypted.
    private final int settledId;

    /// A Raft log encryption key, tagged with the key rotation request that created the key.
    ///
    /// @param purpose the number that identifies the request, so that a different number calls for a new key; 0
    ///     for a swarm without autolock
    private record DataKey(EncryptionKey key, long purpose) {}

    private DataKeys(Map<Integer, DataKey> keys, int used, int settled) {
        this.keys = new TreeMap<>(keys);
        this.activeId = used;
        this.settledId = settled;
        while (this.keys.size() > KEYS_MAX) {
            this.keys.pollFirstEntry();
        }
    }

    /// Creates the key set of a new log, with one random key.
    public static DataKeys create() {
        return new DataKeys(Map.of(1, new DataKey(EncryptionKey.generate(), 0)), 1, 1);
    }

    /// Returns a copy with an additional encryption key for the Raft log, without activating that key. An existing
    /// key with the same ID is kept.
    DataKeys withKey(int id, EncryptionKey key, long purpose) {
        var more = new TreeMap<>(keys);
        more.putIfAbsent(id, new DataKey(key, purpose));
        return new DataKeys(more, activeId, settledId);
    }

    /// Returns a copy that encrypts with the given key. An unknown or older ID changes nothing.
    DataKeys withActiveKey(int id) {
        return keys.containsKey(id) ? new DataKeys(keys, Math.max(activeId, id), settledId) : this;
    }

    /// Returns a copy that marks the rotation to key `id` as complete: no data on disk uses an older key.
    DataKeys withSettledKey(int id) {
        return new DataKeys(keys, activeId, Math.max(settledId, id));
    }

    /// Returns the union of two sets of encryption keys. The key rotation state, such as the active key, is the
    /// newer of the two.
    DataKeys merge(DataKeys others) {
        var all = new TreeMap<>(keys);
        all.putAll(others.keys);
        return new DataKeys(all, Math.max(activeId, others.activeId), Math.max(settledId, others.settledId));
    }

    /// Returns the ID of the most recent encryption key, which may not be in use yet.
    int newestId() {
        return keys.lastKey();
    }

    /// Returns the ID of the key that encrypts new entries and snapshots.
    int activeId() {
        return activeId;
    }

    /// Returns the ID of the oldest key with which data on disk may still be encrypted.
    int settledId() {
        return settledId;
    }

    /// Returns the ID of the key rotation request that created the Raft log's newest encryption key; 0 for a swarm
    /// without autolock.
    long purpose() {
        return keys.lastEntry().getValue().purpose();
    }

    /// Parses keys that [#encode] has serialized.
    ///
    /// @throws IOException if the bytes are malformed
    public static DataKeys decode(byte[] encoded) throws IOException {
        var keys = new TreeMap<Integer, DataKey>();
        try (var in = new DataInputStream(new ByteArrayInputStream(encoded))) {
            int used = in.readInt();
            int settled = in.readInt();
            int count = in.readUnsignedByte();
            for (int i = 0; i < count; i++) {
                int id = in.readInt();
                long purpose = in.readLong();
                keys.put(id, new DataKey(EncryptionKey.decode(in.readNBytes(EncryptionKey.BYTES)), purpose));
            }
            if (!keys.containsKey(used)) {
                throw new IOException("no data key");
            }
            return new DataKeys(keys, used, settled);
        }
    }

    /// Serializes the keys in plain text. Encrypt the result before writing to disk, and send the result to other
    /// managers only over mutual TLS.
    public byte[] encode() {
        var bytes = new ByteArrayOutputStream();
        try (var out = new DataOutputStream(bytes)) {
            out.writeInt(activeId);
            out.writeInt(settledId);
            out.writeByte(keys.size());
            for (var held : keys.entrySet()) {
                out.writeInt(held.getKey());
                out.writeLong(held.getValue().purpose());
                out.write(held.getValue().key().toBytes());
            }
        } catch (IOException e) {
            throw new IllegalStateException("memory cannot be written", e);
        }
        return bytes.toByteArray();
    }

    /// Encrypts content with the active key, and prefixes the key's ID.
    ///
    /// @param associatedData the authenticated data that must be equal at decryption; not part of the result
    byte[] seal(byte[] content, byte[] associatedData) {
        byte[] sealed = requireKey(activeId).seal(content, associatedData);
        return ByteBuffer.allocate(Integer.BYTES + sealed.length)
                .putInt(activeId)
                .put(sealed)
                .array();
    }

    /// Returns whether this set contains the key needed to decrypt a record.
    boolean canOpen(byte[] sealed) {
        return sealed.length >= Integer.BYTES
                && keys.containsKey(ByteBuffer.wrap(sealed).getInt());
    }

    /// Decrypts and authenticates a record that [#seal] has encrypted.
    ///
    /// @throws IOException if the key is missing or the content was modified
    byte[] open(byte[] sealed, byte[] associatedData) throws IOException {
        if (sealed.length < Integer.BYTES) {
            throw new IOException("a sealed record is cut");
        }
        int id = ByteBuffer.wrap(sealed).getInt();
        if (!keys.containsKey(id)) {
            throw new IOException("a record is sealed with data key " + id + ", which this node does not hold");
        }
        return requireKey(id).open(Arrays.copyOfRange(sealed, Integer.BYTES, sealed.length), associatedData);
    }

    private EncryptionKey requireKey(int id) {
        DataKey held = keys.get(id);
        if (held == null) {
            throw new IllegalStateException("data key %d is not held".formatted(id));
        }
        return held.key();
    }
}
