package io.panal.consensus.log;

import io.panal.consensus.identity.EncryptionKey;
import io.panal.kernel.disk.DurableFile;
import java.io.IOException;
import java.util.Optional;
import java.util.function.UnaryOperator;

/// Stores this member's data keys in a file encrypted with the disk key. Both kinds of key may change while the
/// member runs.
final class KeyRing {
    private static final byte[] ASSOCIATED_DATA = {'k'};

    private final ConsensusSettings settings;
    private volatile DataKeys keys;
    private EncryptionKey diskKey;

    private KeyRing(ConsensusSettings settings, DataKeys keys) {
        this.settings = settings;
        this.keys = keys;
        diskKey = settings.diskKey();
    }

    /// Creates a key ring with the given data keys, and writes the encrypted key file.
    static KeyRing create(ConsensusSettings settings, DataKeys keys) throws IOException {
        KeyRing ring = new KeyRing(settings, keys);
        ring.file().save(ring.encryptKeys(ring.diskKey));
        return ring;
    }

    /// Reads and decrypts the data key file, and recovers from an interrupted change of the disk key.
    ///
    /// @throws IOException also if the directory contains no keys, or the disk key cannot decrypt the file
    static KeyRing load(ConsensusSettings settings) throws IOException {
        Optional<byte[]> saved = new DurableFile(settings.dataKeysFile()).load();
        if (saved.isEmpty()) {
            throw new IOException(settings.directory() + " holds no log");
        }
        // After a crash during a change, either the previous or the next disk key is in use.
        DurableFile next = new DurableFile(settings.nextDataKeysFile());
        Optional<byte[]> opened = tryDecrypt(settings, saved.get());
        if (opened.isEmpty() && next.load().isPresent()) {
            opened = tryDecrypt(settings, next.load().get());
        }
        KeyRing ring = create(
                settings,
                DataKeys.decode(opened.orElseThrow(
                        () -> new DamagedLogException(settings.dataKeysFile(), "this node's key does not open it"))));
        next.remove();
        return ring;
    }

    private static Optional<byte[]> tryDecrypt(ConsensusSettings settings, byte[] sealed) {
        try {
            return Optional.of(settings.diskKey().open(sealed, ASSOCIATED_DATA));
        } catch (IOException _) {
            return Optional.empty();
        }
    }

    DataKeys keys() {
        return keys;
    }

    /// Updates the data keys and stores the result durably. Keeps the previous keys if the write fails.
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

    /// Re-encrypts the data keys with another disk key, which the callback activates between two writes. At every
    /// moment, the active disk key can decrypt a stored copy.
    synchronized void rotateDiskKey(EncryptionKey next, Consensus.DiskKeyChange activation) throws IOException {
        DurableFile after = new DurableFile(settings.nextDataKeysFile());
        after.save(encryptKeys(next));
        activation.apply();
        diskKey = next;
        file().save(encryptKeys(next));
        after.remove();
    }

    private DurableFile file() {
        return new DurableFile(settings.dataKeysFile());
    }

    private byte[] encryptKeys(EncryptionKey key) {
        return key.seal(keys.encode(), ASSOCIATED_DATA);
    }
}
