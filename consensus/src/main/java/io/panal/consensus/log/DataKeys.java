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

/// The keys that encrypt the log and its snapshots (AES-256-GCM). All members have the same keys, and entries are
/// sent encrypted.
///
/// An encrypted record names its key, so that old entries stay readable when a new key is used. First all members
/// receive a new key, then it is used, and finally it is settled: nothing on disk is encrypted with a former key.
public final class DataKeys {
    /// Older keys are dropped: what they encrypted was deleted long ago.
    private static final int KEYS_MAX = 100;

    private final TreeMap<Integer, DataKey> keys;
    private final int activeId;
    private final int settledId;

    /// @param purpose why the key was created: another number requests another key; 0 for a swarm without
    ///   autolock
    private record DataKey(EncryptionKey key, long purpose) {}

    private DataKeys(Map<Integer, DataKey> keys, int used, int settled) {
        this.keys = new TreeMap<>(keys);
        this.activeId = used;
        this.settledId = settled;
        while (this.keys.size() > KEYS_MAX) {
            this.keys.pollFirstEntry();
        }
    }

    /// Creates the first key.
    public static DataKeys create() {
        return new DataKeys(Map.of(1, new DataKey(EncryptionKey.generate(), 0)), 1, 1);
    }

    /// Adds a key that is not used yet; changes nothing if it is already there.
    DataKeys withKey(int id, EncryptionKey key, long purpose) {
        var more = new TreeMap<>(keys);
        more.putIfAbsent(id, new DataKey(key, purpose));
        return new DataKeys(more, activeId, settledId);
    }

    /// Encrypts with this key from now on.
    DataKeys withActiveKey(int id) {
        return keys.containsKey(id) ? new DataKeys(keys, Math.max(activeId, id), settledId) : this;
    }

    /// Records that nothing on disk is encrypted with a key before this one.
    DataKeys withSettledKey(int id) {
        return new DataKeys(keys, activeId, Math.max(settledId, id));
    }

    /// Combines the keys of both and takes the more advanced progress.
    DataKeys merge(DataKeys others) {
        var all = new TreeMap<>(keys);
        all.putAll(others.keys);
        return new DataKeys(all, Math.max(activeId, others.activeId), Math.max(settledId, others.settledId));
    }

    int newestId() {
        return keys.lastKey();
    }

    int activeId() {
        return activeId;
    }

    int settledId() {
        return settledId;
    }

    /// The purpose of the newest key.
    long purpose() {
        return keys.lastEntry().getValue().purpose();
    }

    /// Reads the result of [#encode].
    ///
    /// @throws IOException if the bytes have another format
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

    /// The unencrypted keys: encrypt them for this disk, or send them to another manager over mutual TLS.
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

    /// @param associatedData data that must be equal when the content is decrypted; not part of the result
    byte[] seal(byte[] content, byte[] associatedData) {
        byte[] sealed = requireKey(activeId).seal(content, associatedData);
        return ByteBuffer.allocate(Integer.BYTES + sealed.length)
                .putInt(activeId)
                .put(sealed)
                .array();
    }

    /// Whether these keys include the one that encrypted the content.
    boolean canOpen(byte[] sealed) {
        return sealed.length >= Integer.BYTES
                && keys.containsKey(ByteBuffer.wrap(sealed).getInt());
    }

    /// @throws IOException if the key is missing or the content was changed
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
