package io.panal.consensus.identity;

import io.panal.kernel.crypto.Pem;
import io.panal.kernel.disk.DurableFile;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// Stores a node's credentials: `swarm-root-ca.crt`, `swarm-node.crt`, `swarm-node.key`, each with mode 0600.
///
/// The key's file also contains the disk key, which encrypts the manager's data keys. If autolock is on, both are
/// encrypted with the unlock key, so that renaming one file changes everything at once.
public final class CertificateFiles {
    private static final String DISK_KEY = "DISK KEY";
    private static final String SEALED = "SEALED KEYS";
    private static final byte[] BOUND = SEALED.getBytes(StandardCharsets.US_ASCII);

    private final Path directory;
    private Optional<EncryptionKey> unlockKey = Optional.empty();
    private @Nullable EncryptionKey diskKey;

    /// @param directory `DATA/swarm/certificates`
    public CertificateFiles(Path directory) {
        this.directory = directory;
    }

    /// Writes all three files. The key's file also contains the certificate and decides if they differ, so that one
    /// rename changes both.
    public synchronized void save(Credentials credentials) throws IOException {
        write(roots(), credentials.rootsText());
        write(key(), kept(credentials.keyText() + Pem.text(DISK_KEY, diskKey().encoded())) + credentials.chainText());
        write(certificate(), credentials.chainText());
    }

    private String kept(String keys) {
        return unlockKey
                .map(key -> Pem.text(SEALED, key.seal(keys.getBytes(StandardCharsets.US_ASCII), BOUND)))
                .orElse(keys);
    }

    /// Writes all three files, encrypted with this unlock key, or in plain text if there is none.
    public synchronized void lockWith(Optional<EncryptionKey> key, Credentials credentials) throws IOException {
        if (!unlockKey.equals(key)) {
            unlockKey = key;
            save(credentials);
        }
    }

    public synchronized boolean isLockedWith(Optional<EncryptionKey> key) {
        return unlockKey.equals(key);
    }

    /// Like [#lockWith], and also replaces the disk key: a copy of the former files then contains no key in use.
    public synchronized void lockWith(Optional<EncryptionKey> key, EncryptionKey nextDiskKey, Credentials credentials)
            throws IOException {
        Optional<EncryptionKey> formerLock = unlockKey;
        EncryptionKey formerDisk = diskKey();
        unlockKey = key;
        diskKey = nextDiskKey;
        boolean done = false;
        try {
            save(credentials);
            done = true;
        } finally {
            if (!done) {
                unlockKey = formerLock;
                diskKey = formerDisk;
            }
        }
    }

    /// Whether [#unlock] must be called before [#load].
    public synchronized boolean isLocked() throws IOException {
        Optional<String> text = read(key());
        return unlockKey.isEmpty()
                && text.isPresent()
                && !parsed(key(), () -> Pem.blocks(text.get(), SEALED)).isEmpty();
    }

    /// Sets the unlock key.
    ///
    /// @return false if it is wrong
    public synchronized boolean unlock(EncryptionKey key) throws IOException {
        String text = read(key()).orElse("");
        for (byte[] sealed : Pem.blocks(text, SEALED)) {
            try {
                byte[] _ = key.open(sealed, BOUND);
            } catch (IOException _) {
                return false;
            }
        }
        unlockKey = Optional.of(key);
        return true;
    }

    /// Returns the saved credentials; empty if the node has never joined a swarm or has left it.
    ///
    /// @throws IOException if the files are damaged, do not belong together, or are locked
    public synchronized Optional<Credentials> load() throws IOException {
        Optional<String> rootsText = read(roots());
        Optional<String> text = read(key());
        if (rootsText.isEmpty() || text.isEmpty()) {
            return Optional.empty();
        }
        List<X509Certificate> roots = parsed(roots(), () -> Pem.certificates(rootsText.get()));
        Credentials credentials = parsed(key(), () -> {
            String keys = opened(text.get());
            List<byte[]> disk = Pem.blocks(keys, DISK_KEY);
            if (!disk.isEmpty()) {
                diskKey = EncryptionKey.decode(disk.getFirst());
            }
            return new Credentials(Pem.key(keys), Pem.certificates(text.get()), roots);
        });
        if (roots.isEmpty()) {
            throw new IOException(roots().path() + " is damaged: it contains no certificate");
        }
        if (credentials.chain().isEmpty() || !credentials.keyFits()) {
            throw new IOException(key().path() + " is damaged: its key and certificate do not belong together");
        }
        return Optional.of(credentials);
    }

    private interface Parser<T> {
        T parse() throws IOException;
    }

    private static <T> T parsed(DurableFile file, Parser<T> parser) throws IOException {
        try {
            return parser.parse();
        } catch (IOException | IllegalArgumentException unreadable) {
            throw new IOException("%s is damaged: %s".formatted(file.path(), unreadable.getMessage()), unreadable);
        }
    }

    private String opened(String text) throws IOException {
        List<byte[]> sealed = Pem.blocks(text, SEALED);
        if (sealed.isEmpty()) {
            return text;
        }
        EncryptionKey key = unlockKey.orElseThrow(() -> new IOException(directory + ": the node's keys are locked"));
        return new String(key.open(sealed.getFirst(), BOUND), StandardCharsets.US_ASCII);
    }

    /// The key for this node's own files; created on the first call.
    public synchronized EncryptionKey diskKey() {
        EncryptionKey known = diskKey;
        if (known == null) {
            known = EncryptionKey.fresh();
            diskKey = known;
        }
        return known;
    }

    /// Deletes the files when the node leaves the swarm.
    public synchronized void remove() throws IOException {
        key().remove();
        certificate().remove();
        roots().remove();
        unlockKey = Optional.empty();
        diskKey = null;
    }

    private DurableFile roots() {
        return new DurableFile(directory.resolve("swarm-root-ca.crt"));
    }

    private DurableFile certificate() {
        return new DurableFile(directory.resolve("swarm-node.crt"));
    }

    private DurableFile key() {
        return new DurableFile(directory.resolve("swarm-node.key"));
    }

    private static void write(DurableFile file, String text) throws IOException {
        file.write(text.getBytes(StandardCharsets.US_ASCII));
    }

    private static Optional<String> read(DurableFile file) throws IOException {
        return file.read().map(bytes -> new String(bytes, StandardCharsets.US_ASCII));
    }
}
