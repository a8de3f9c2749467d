package io.panal.network.wireguard;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.NoSuchAlgorithmException;
import java.security.interfaces.XECPrivateKey;
import java.util.Arrays;
import java.util.Base64;
import java.util.HexFormat;
import java.util.List;

/// This node's WireGuard key pair, in Base64. The private key never leaves the host.
record NodeKey(String privateKey, String publicKey) {
    private static final int KEY_BYTES = 32;

    /// Reads the key pair from a file, which is created with a new pair if it is missing.
    static NodeKey loadOrCreate(Path file) throws IOException {
        if (!Files.exists(file)) {
            NodeKey key = generate();
            Path draft = file.resolveSibling(file.getFileName() + ".new");
            Files.deleteIfExists(draft);
            Files.createFile(draft, PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------")));
            Files.write(draft, List.of(key.privateKey, key.publicKey));
            Files.move(draft, file, StandardCopyOption.ATOMIC_MOVE);
        }
        List<String> lines = Files.readAllLines(file);
        if (lines.size() != 2) {
            throw new IOException(file + " has no WireGuard key: remove the file, and restart Panal");
        }
        return new NodeKey(lines.getFirst(), lines.getLast());
    }

    /// Generates a key pair.
    static NodeKey generate() {
        try {
            KeyPair pair = KeyPairGenerator.getInstance("X25519").generateKeyPair();
            // The raw public key is the end of its X.509 form (RFC 8410, section 4).
            byte[] encoded = pair.getPublic().getEncoded();
            Base64.Encoder base64 = Base64.getEncoder();
            return new NodeKey(
                    base64.encodeToString(
                            ((XECPrivateKey) pair.getPrivate()).getScalar().orElseThrow()),
                    base64.encodeToString(Arrays.copyOfRange(encoded, encoded.length - KEY_BYTES, encoded.length)));
        } catch (NoSuchAlgorithmException impossible) {
            throw new IllegalStateException("every JDK has X25519", impossible);
        }
    }

    /// Returns the name of the interface with this key. wireguard-go names its control socket after the interface,
    /// across all network namespaces.
    String interfaceName() {
        return "panalw" + HexFormat.of().formatHex(Base64.getDecoder().decode(publicKey), 0, 4);
    }

    /// Returns the public key only, so that the private key never appears in a log.
    @Override
    public String toString() {
        return publicKey;
    }
}
