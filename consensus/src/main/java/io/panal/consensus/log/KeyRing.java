package io.panal.consensus.log;

import io.panal.consensus.identity.EncryptionKey;
import io.panal.kernel.disk.DurableFile;
import java.io.IOException;
import java.util.Optional;
import java.util.function.UnaryOperator;

/// This member's data keys, stored encrypted with the disk key. Both may change while the member runs.
final class KeyRing {
    private static final byte[] BOUND = {'k'};

    private final ConsensusSettings settings;
    private volatile DataKeys keys;
    private EncryptionKey diskKey;

    private KeyRing(ConsensusSettings settings, DataKeys keys) {
        this.settings = settings;
        this.keys = keys;
        diskKey = settings.diskKey();
    }

    /// Stores a new member's keys.
    static KeyRing begin(ConsensusSettings settings, DataKeys keys) throws IOException {
        KeyRing ring = new KeyRing(settings, keys);
        ring.file().save(ring.sealed(ring.diskKey));
        return ring;
    }

    /// @throws IOException also if the directory contains no keys, or the disk key cannot decrypt them
    static KeyRing load(ConsensusSettings settings) throws IOException {
        Optional<byte[]> saved = new DurableFile(settings.keys()).load();
        if (saved.isEmpty()) {
            throw new IOException(settings.directory() + " holds no log");
        }
        // After a crash during a change, either the former or the next disk key is in use.
        DurableFile next = new DurableFile(settings.nextKeys());
        Optional<byte[]> opened = opened(settings, saved.get());
        if (opened.isEmpty() && next.load().isPresent()) {
            opened = opened(settings, next.load().get());
        }
        KeyRing ring = begin(
                settings,
                DataKeys.decode(opened.orElseThrow(
                        () -> new DamagedLogException(settings.keys(), "this node's key does not open it"))));
        next.remove();
        return ring;
    }

    private static Optional<byte[]> opened(ConsensusSettings settings, byte[] sealed) {
        try {
            return Optional.of(settings.diskKey().open(sealed, BOUND));
        } catch (IOException _) {
            return Optional.empty();
        }
    }

    DataKeys keys() {
        return keys;
    }

    /// Changes the keys; they are on disk when this returns.
    synchronized void change(UnaryOperator<DataKeys> step) throws IOException {
        DataKeys before = keys;
        keys = step.apply(before);
        try {
            file().save(sealed(diskKey));
        } catch (IOException e) {
            keys = before;
            throw e;
        }
    }

    /// Encrypts the keys with another disk key, which is put into use in between; one of the two can read them at
    /// every moment.
    synchronized void move(EncryptionKey next, Consensus.DiskKeyChange use) throws IOException {
        DurableFile after = new DurableFile(settings.nextKeys());
        after.save(sealed(next));
        use.make();
        diskKey = next;
        file().save(sealed(next));
        after.remove();
    }

    private DurableFile file() {
        return new DurableFile(settings.keys());
    }

    private byte[] sealed(EncryptionKey with) {
        return with.seal(keys.encoded(), BOUND);
    }
}
