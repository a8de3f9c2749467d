package io.panal.consensus.log;

import io.panal.consensus.identity.EncryptionKey;
import io.panal.kernel.disk.DurableFile;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;
import java.util.function.UnaryOperator;

/// Stores the Raft log's encryption keys (data keys) in a file that is encrypted with this node's disk key. Both
/// kinds of key may change while the member runs.
final class KeyRing {
    /// The AES-GCM associated data that marks a ciphertext as the key file.
    private static final byte[] ASSOCIATED_DATA = {'k'};

    /// Provides the paths of the key files.
    private final ConsensusSettings settings;
    /// The current encryption keys of the Raft log and snapshots.
    private volatile DataKeys keys;
    /// This node's key-encryption key, which protects the key file.
    private EncryptionKey diskKey;

    private KeyRing(ConsensusSettings settings, DataKeys keys) {
        this.settings = settings;
        this.keys = keys;
        diskKey = settings.diskKey();
    }

    /// Creates the store for the Raft log's encryption keys, and saves the given keys in an encrypted file.
    static KeyRing create(ConsensusSettings settings, DataKeys keys) throws IOException {
        KeyRing ring = new KeyRing(settings, keys);
        ring.file().save(ring.encryptKeys(ring.diskKey));
        return ring;
    }

    /// Loads the Raft log's encryption keys from a file that is encrypted with this node's disk key. Recovers from
    /// an interrupted rotation of the disk key.
    ///
    /// @throws IOException also if the directory contains no keys, or the disk key cannot decrypt the file
    static KeyRing load(ConsensusSettings settings) throws IOException {
        Optional<byte[]> saved = new DurableFile(settings.dataKeysFile()).load();
        if (saved.isEmpty()) {
            throw new IOException(settings.directory() + " holds no log");
        }
        // After a crash during a change, either the previous or the next disk key is in use.
        DurableFile next = new DurableFile(settings.nextDataKeysFile());
        Optional<byte[]> opened = tryDecrypt(settings.diskKey(), saved.get());
        if (opened.isEmpty() && next.load().isPresent()) {
            opened = tryDecrypt(settings.diskKey(), next.load().get());
        }
        KeyRing ring = create(
                settings,
                DataKeys.decode(opened.orElseThrow(
                        () -> new DamagedLogException(settings.dataKeysFile(), "this node's key does not open it"))));
        next.remove();
        return ring;
    }

    /// Encrypts the keys of a closed log with another key, and returns false if `current` does not open them.
    static boolean reseal(Path directory, EncryptionKey current, EncryptionKey next) throws IOException {
        var file = new DurableFile(ConsensusSettings.dataKeysFileIn(directory));
        Optional<byte[]> opened = file.load().flatMap(bytes -> tryDecrypt(current, bytes));
        if (opened.isPresent()) {
            file.save(next.seal(opened.get(), ASSOCIATED_DATA));
        }
        return opened.isPresent();
    }

    /// Returns whether a closed log has keys that this key does not open.
    static boolean isLocked(Path directory, EncryptionKey key) throws IOException {
        return new DurableFile(ConsensusSettings.dataKeysFileIn(directory))
                .load()
                .filter(bytes -> tryDecrypt(key, bytes).isEmpty())
                .isPresent();
    }

    /// Decrypts a key file's content with the node's disk key; empty if decryption fails.
    private static Optional<byte[]> tryDecrypt(EncryptionKey key, byte[] sealed) {
        try {
            return Optional.of(key.open(sealed, ASSOCIATED_DATA));
        } catch (IOException _) {
            return Optional.empty();
        }
    }

    /// Returns the current encryption keys of the Raft log and snapshots.
    DataKeys keys() {
        return keys;
    }

    /// Applies a change to the Raft log's encryption keys, and stores the result durably. Keeps the previous keys
    /// if the write fails.
    synchronized void update(UnaryOperator<DataKeys> step) throws IOException {
        DataKeys before = keys;
        keys = step.apply(before);
        try {
            file().save(encryptKeys(diskKey));
        } catch (IOException e) {
            keys = before;
            throw e;
        }
    }

    /// Re-encrypts the file of Raft log keys with a new key-encryption key (disk key). To survive a crash, first
    /// writes a copy under the new key, then runs `activation`, and then replaces the original.
    synchronized void rotateDiskKey(EncryptionKey next, Consensus.DiskKeyChange activation) throws IOException {
        DurableFile after = new DurableFile(settings.nextDataKeysFile());
        after.save(encryptKeys(next));
        activation.apply();
        diskKey = next;
        file().save(encryptKeys(next));
        after.remove();
    }

    /// Returns the encrypted file with the Raft log's encryption keys.
    private DurableFile file() {
        return new DurableFile(settings.dataKeysFile());
    }

    /// Serializes the Raft log's encryption keys, and encrypts the result with `key`.
    private byte[] encryptKeys(EncryptionKey key) {
        return key.seal(keys.encode(), ASSOCIATED_DATA);
    }
}
