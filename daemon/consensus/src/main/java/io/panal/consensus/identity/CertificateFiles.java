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

/// Stores a node's credentials in `swarm-root-ca.crt`, `swarm-node.crt` and `swarm-node.key`, each with mode 0600.
///
/// The key file also contains the disk key, which encrypts the manager's data keys. With autolock, both keys are
/// encrypted with the unlock key. A single atomic rename therefore changes everything at once.
public final class CertificateFiles {
    /// The PEM label of the AES key that encrypts this node's files at rest.
    private static final String DISK_KEY_PEM_TYPE = "DISK KEY";
    /// The PEM label of the node's keys after encryption with the autolock key.
    private static final String SEALED_KEYS_PEM_TYPE = "SEALED KEYS";
    /// The PEM label of the checksum at the end of the key file.
    private static final String CHECKSUM_PEM_TYPE = "CRC32C";
    /// The AES-GCM associated data for encrypting the keys with the unlock key.
    private static final byte[] ASSOCIATED_DATA = SEALED_KEYS_PEM_TYPE.getBytes(StandardCharsets.US_ASCII);

    /// The directory `DATA/swarm/certificates`, with the node's key, certificate and root CA files.
    private final Path directory;
    /// The autolock key that encrypts the key file; empty without autolock, or before unlocking.
    private Optional<EncryptionKey> unlockKey = Optional.empty();
    /// The key that encrypts this node's files at rest; null until loaded or generated.
    private @Nullable EncryptionKey diskKey;

    /// Creates the store without accessing any file.
    ///
    /// @param directory the directory `DATA/swarm/certificates`
    public CertificateFiles(Path directory) {
        this.directory = directory;
    }

    /// Writes the root, key and certificate files.
    ///
    /// The key file also contains the certificate, and takes precedence over the certificate file, so that one
    /// atomic rename replaces key and certificate together.
    public synchronized void save(Credentials credentials) throws IOException {
        write(rootsFile(), credentials.rootsText());
        String keys = encryptIfLocked(credentials.keyText()
                        + Pem.text(DISK_KEY_PEM_TYPE, diskKey().toBytes()))
                + credentials.chainText();
        write(keyFile(), keys + checksumBlock(keys));
        write(certificateFile(), credentials.chainText());
    }

    /// Returns a PEM block with the CRC32C of the text.
    private static String checksumBlock(String text) {
        var crc = new CRC32C();
        crc.update(text.getBytes(StandardCharsets.US_ASCII));
        return Pem.text(
                CHECKSUM_PEM_TYPE,
                ByteBuffer.allocate(Integer.BYTES).putInt((int) crc.getValue()).array());
    }

    /// Reads the key file, and verifies and strips the checksum if present; empty if the file does not exist.
    ///
    /// A corrupt certificate often still parses, and would only cause every other node to reject this node.
    ///
    /// @throws IOException if the checksum is wrong
    private Optional<String> readKeyFile() throws IOException {
        Optional<String> text = read(keyFile());
        int end =
                text.map(all -> all.indexOf("-----BEGIN " + CHECKSUM_PEM_TYPE)).orElse(-1);
        if (end < 0) {
            return text;
        }
        String content = text.get().substring(0, end);
        if (!text.get().equals(content + checksumBlock(content))) {
            throw new IOException(keyFile().path() + " is damaged: its checksum is wrong");
        }
        return Optional.of(content);
    }

    /// Returns whether the stored root CA certificates are free of corruption, by verifying signatures. Each root
    /// must be self-signed, except for an external CA's intermediate certificate, which must have signed the
    /// node's chain.
    ///
    /// A checksum cannot serve this purpose, because other programs read the file.
    private static boolean areRootsIntact(List<X509Certificate> roots, List<X509Certificate> chain) {
        Predicate<X509Certificate> claimsRoot =
                root -> root.getSubjectX500Principal().equals(root.getIssuerX500Principal());
        return roots.stream().filter(claimsRoot).allMatch(root -> isIssuedBy(root, root))
                && roots.stream()
                        .anyMatch(root -> claimsRoot.test(root)
                                || chain.stream().anyMatch(certificate -> isIssuedBy(certificate, root)));
    }

    /// Returns whether the certificate's signature and issuer name both match `issuer`.
    static boolean isIssuedBy(X509Certificate certificate, X509Certificate issuer) {
        try {
            certificate.verify(issuer.getPublicKey());
            return certificate.getIssuerX500Principal().equals(issuer.getSubjectX500Principal());
        } catch (GeneralSecurityException _) {
            return false;
        }
    }

    /// Encrypts PEM keys with the autolock key. Without autolock, returns the keys unchanged.
    private String encryptIfLocked(String keys) {
        return unlockKey
                .map(key -> Pem.text(
                        SEALED_KEYS_PEM_TYPE, key.seal(keys.getBytes(StandardCharsets.US_ASCII), ASSOCIATED_DATA)))
                .orElse(keys);
    }

    /// Rewrites the files with the keys encrypted by a new unlock key, or in plain text if `key` is empty. Does
    /// nothing if the unlock key is unchanged.
    public synchronized void lockWith(Optional<EncryptionKey> key, Credentials credentials) throws IOException {
        if (!unlockKey.equals(key)) {
            lockWith(key, diskKey(), credentials);
        }
    }

    /// Returns the unlock key in use; empty without autolock.
    public synchronized Optional<EncryptionKey> unlockKey() {
        return unlockKey;
    }

    /// Returns whether `key` is the unlock key in use, where empty means no autolock.
    public synchronized boolean isLockedWith(Optional<EncryptionKey> key) {
        return unlockKey.equals(key);
    }

    /// Rotates the unlock key and the disk key (key-encryption key) together, and rewrites the credential files.
    /// An old copy of the files then reveals no key in use. If writing fails, the previous keys remain in memory.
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

    /// Returns whether the stored keys are encrypted by autolock, so that [#unlock] must be called before [#load].
    public synchronized boolean isLocked() throws IOException {
        Optional<String> text = readKeyFile();
        return unlockKey.isEmpty()
                && text.isPresent()
                && !parseFile(keyFile(), () -> Pem.blocks(text.get(), SEALED_KEYS_PEM_TYPE))
                        .isEmpty();
    }

    /// Verifies an unlock key against the key file, and keeps the key for later reads and writes.
    ///
    /// @return false if the key is wrong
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

    /// Loads and verifies the saved credentials; empty if the node has never joined a swarm or has left the swarm.
    ///
    /// @throws IOException if the files are corrupt, do not match, or are locked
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
            throw new IOException(
                    rootsFile().path() + " is damaged: it contains no certificate with a valid signature");
        }
        if (credentials.chain().isEmpty() || !credentials.keyMatchesCertificate()) {
            throw new IOException(keyFile().path() + " is damaged: its key and certificate do not belong together");
        }
        return Optional.of(credentials);
    }

    /// A callback that parses the content of one credential file.
    private interface Parser<T> {
        /// Parses the file's content.
        ///
        /// @throws IOException if the content is malformed
        T parse() throws IOException;
    }

    /// Runs the parser, and converts any parse failure to an exception that names the corrupt file.
    private static <T> T parseFile(DurableFile file, Parser<T> parser) throws IOException {
        try {
            return parser.parse();
        } catch (IOException | IllegalArgumentException unreadable) {
            throw new IOException("%s is damaged: %s".formatted(file.path(), unreadable.getMessage()), unreadable);
        }
    }

    /// Returns the key file's PEM keys, decrypted if autolock has encrypted the keys.
    ///
    /// @throws IOException if the unlock key is missing or wrong
    private String decryptIfLocked(String text) throws IOException {
        List<byte[]> sealed = Pem.blocks(text, SEALED_KEYS_PEM_TYPE);
        if (sealed.isEmpty()) {
            return text;
        }
        EncryptionKey key = unlockKey.orElseThrow(() -> new IOException(directory + ": the node's keys are locked"));
        return new String(key.open(sealed.getFirst(), ASSOCIATED_DATA), StandardCharsets.US_ASCII);
    }

    /// Returns the key that encrypts this node's own files, and generates the key if none was loaded.
    public synchronized EncryptionKey diskKey() {
        EncryptionKey known = diskKey;
        if (known == null) {
            known = EncryptionKey.generate();
            diskKey = known;
        }
        return known;
    }

    /// Deletes the key, certificate and root CA files and discards the keys in memory, when the node leaves the
    /// swarm.
    public synchronized void remove() throws IOException {
        keyFile().remove();
        certificateFile().remove();
        rootsFile().remove();
        unlockKey = Optional.empty();
        diskKey = null;
    }

    /// Returns the file with the trusted root CA certificates.
    private DurableFile rootsFile() {
        return new DurableFile(directory.resolve("swarm-root-ca.crt"));
    }

    /// Returns the file with the node's certificate chain.
    private DurableFile certificateFile() {
        return new DurableFile(directory.resolve("swarm-node.crt"));
    }

    /// Returns the file with the node's private key, disk key and certificate chain.
    private DurableFile keyFile() {
        return new DurableFile(directory.resolve("swarm-node.key"));
    }

    /// Replaces a credential file atomically with PEM text.
    private static void write(DurableFile file, String text) throws IOException {
        file.write(text.getBytes(StandardCharsets.US_ASCII));
    }

    /// Returns a credential file's PEM text; empty if the file does not exist.
    private static Optional<String> read(DurableFile file) throws IOException {
        return file.read().map(bytes -> new String(bytes, StandardCharsets.US_ASCII));
    }
}
