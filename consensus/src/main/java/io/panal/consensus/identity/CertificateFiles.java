package io.panal.consensus.identity;

import io.panal.kernel.crypto.Pem;
import io.panal.kernel.disk.DurableFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/// Stores a node's credentials: `swarm-root-ca.crt`, `swarm-node.crt`, `swarm-node.key`, each with mode 0600.
///
/// The key's file also contains the disk key, which encrypts the manager's data keys. If autolock is on, both are
/// encrypted with the unlock key, so that renaming one file changes everything at once.
public final class CertificateFiles {
    private static final String DISK_KEY_PEM_TYPE = "DISK KEY";
    private static final String SEALED_KEYS_PEM_TYPE = "SEALED KEYS";
    private static final String CHECKSUM_PEM_TYPE = "CRC32C";
    private static final byte[] ASSOCIATED_DATA = SEALED_KEYS_PEM_TYPE.getBytes(StandardCharsets.US_ASCII);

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
        write(rootsFile(), credentials.rootsText());
        String keys = encryptIfLocked(credentials.keyText() + Pem.text(DISK_KEY_PEM_TYPE, diskKey().toBytes())) + credentials.chainText();
        write(keyFile(), keys + checksumBlock(keys));
        write(certificateFile(), credentials.chainText());
    }

    private static String checksumBlock(String text) {
        var crc = new CRC32C();
        crc.update(text.getBytes(StandardCharsets.US_ASCII));
        return Pem.text(
                CHECKSUM_PEM_TYPE,
                ByteBuffer.allocate(Integer.BYTES).putInt((int) crc.getValue()).array());
    }

    /// A damaged certificate can often still be read, and would only make every other node refuse this one.
    private Optional<String> readKeyFile() throws IOException {
        Optional<String> text = read(keyFile());
        int end = text.map(all -> all.indexOf("-----BEGIN " + CHECKSUM_PEM_TYPE)).orElse(-1);
        if (end < 0) {
            return text;
        }
        String content = text.get().substring(0, end);
        if (!text.get().equals(content + checksumBlock(content))) {
            throw new IOException(keyFile().path() + " is damaged: its checksum is wrong");
        }
        return Optional.of(content);
    }

    /// A root signs itself, unless it is an external CA's intermediate one; other programs read that file, so it has no
    /// checksum.
    private static boolean areRootsIntact(List<X509Certificate> roots, List<X509Certificate> chain) {
        Predicate<X509Certificate> claimsRoot =
                root -> root.getSubjectX500Principal().equals(root.getIssuerX500Principal());
        return roots.stream().filter(claimsRoot).allMatch(root -> isIssuedBy(root, root))
                && roots.stream()
                        .anyMatch(root -> claimsRoot.test(root)
                                || chain.stream().anyMatch(certificate -> isIssuedBy(certificate, root)));
    }

    static boolean isIssuedBy(X509Certificate certificate, X509Certificate issuer) {
        try {
            certificate.verify(issuer.getPublicKey());
            return certificate.getIssuerX500Principal().equals(issuer.getSubjectX500Principal());
        } catch (GeneralSecurityException _) {
            return false;
        }
    }

    private String encryptIfLocked(String keys) {
        return unlockKey
                .map(key -> Pem.text(SEALED_KEYS_PEM_TYPE, key.seal(keys.getBytes(StandardCharsets.US_ASCII), ASSOCIATED_DATA)))
                .orElse(keys);
    }

    /// Writes all three files, encrypted with this unlock key, or in plain text if there is none.
    public synchronized void lockWith(Optional<EncryptionKey> key, Credentials credentials) throws IOException {
        if (!unlockKey.equals(key)) {
            lockWith(key, diskKey(), credentials);
        }
    }

    public synchronized boolean isLockedWith(Optional<EncryptionKey> key) {
        return unlockKey.equals(key);
    }

    /// Like [#lockWith], and also replaces the disk key: a copy of the former files then contains no key in use.
    public synchronized void lockWith(Optional<EncryptionKey> key, EncryptionKey nextDiskKey, Credentials credentials)
            throws IOException {
        Optional<EncryptionKey> previousLock = unlockKey;
        EncryptionKey previousDisk = diskKey();
        unlockKey = key;
        diskKey = nextDiskKey;
        boolean done = false;
        try {
            save(credentials);
            done = true;
        } finally {
            if (!done) {
                unlockKey = previousLock;
                diskKey = previousDisk;
            }
        }
    }

    /// Whether [#unlock] must be called before [#load].
    public synchronized boolean isLocked() throws IOException {
        Optional<String> text = readKeyFile();
        return unlockKey.isEmpty()
                && text.isPresent()
                && !parseFile(keyFile(), () -> Pem.blocks(text.get(), SEALED_KEYS_PEM_TYPE)).isEmpty();
    }

    /// Sets the unlock key.
    ///
    /// @return false if it is wrong
    public synchronized boolean unlock(EncryptionKey key) throws IOException {
        String text = readKeyFile().orElse("");
        for (byte[] sealed : Pem.blocks(text, SEALED_KEYS_PEM_TYPE)) {
            try {
                byte[] _ = key.open(sealed, ASSOCIATED_DATA);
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
        Optional<String> rootsText = read(rootsFile());
        Optional<String> text = readKeyFile();
        if (rootsText.isEmpty() || text.isEmpty()) {
            return Optional.empty();
        }
        List<X509Certificate> roots = parseFile(rootsFile(), () -> Pem.certificates(rootsText.get()));
        Credentials credentials = parseFile(keyFile(), () -> {
            String keys = decryptIfLocked(text.get());
            List<byte[]> disk = Pem.blocks(keys, DISK_KEY_PEM_TYPE);
            if (!disk.isEmpty()) {
                diskKey = EncryptionKey.decode(disk.getFirst());
            }
            return new Credentials(Pem.key(keys), Pem.certificates(text.get()), roots);
        });
        if (!areRootsIntact(roots, credentials.chain())) {
            throw new IOException(rootsFile().path() + " is damaged: it contains no certificate with a valid signature");
        }
        if (credentials.chain().isEmpty() || !credentials.keyMatchesCertificate()) {
            throw new IOException(keyFile().path() + " is damaged: its key and certificate do not belong together");
        }
        return Optional.of(credentials);
    }

    private interface Parser<T> {
        T parse() throws IOException;
    }

    private static <T> T parseFile(DurableFile file, Parser<T> parser) throws IOException {
        try {
            return parser.parse();
        } catch (IOException | IllegalArgumentException unreadable) {
            throw new IOException("%s is damaged: %s".formatted(file.path(), unreadable.getMessage()), unreadable);
        }
    }

    private String decryptIfLocked(String text) throws IOException {
        List<byte[]> sealed = Pem.blocks(text, SEALED_KEYS_PEM_TYPE);
        if (sealed.isEmpty()) {
            return text;
        }
        EncryptionKey key = unlockKey.orElseThrow(() -> new IOException(directory + ": the node's keys are locked"));
        return new String(key.open(sealed.getFirst(), ASSOCIATED_DATA), StandardCharsets.US_ASCII);
    }

    /// The key for this node's own files; created on the first call.
    public synchronized EncryptionKey diskKey() {
        EncryptionKey known = diskKey;
        if (known == null) {
            known = EncryptionKey.generate();
            diskKey = known;
        }
        return known;
    }

    /// Deletes the files when the node leaves the swarm.
    public synchronized void remove() throws IOException {
        keyFile().remove();
        certificateFile().remove();
        rootsFile().remove();
        unlockKey = Optional.empty();
        diskKey = null;
    }

    private DurableFile rootsFile() {
        return new DurableFile(directory.resolve("swarm-root-ca.crt"));
    }

    private DurableFile certificateFile() {
        return new DurableFile(directory.resolve("swarm-node.crt"));
    }

    private DurableFile keyFile() {
        return new DurableFile(directory.resolve("swarm-node.key"));
    }

    private static void write(DurableFile file, String text) throws IOException {
        file.write(text.getBytes(StandardCharsets.US_ASCII));
    }

    private static Optional<String> read(DurableFile file) throws IOException {
        return file.read().map(bytes -> new String(bytes, StandardCharsets.US_ASCII));
    }
}
