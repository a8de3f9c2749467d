package io.panal.network.encryption;

import java.nio.ByteBuffer;
import java.security.GeneralSecurityException;
import java.util.Optional;
import javax.crypto.Cipher;
import javax.crypto.spec.IvParameterSpec;
import javax.crypto.spec.SecretKeySpec;

/// Encrypts and decrypts frames by ChaCha20-Poly1305 (RFC 8439).
///
/// A packet has an authenticated header, the encrypted frame and a tag of 16 bytes. The header contains the kind of
/// packet (1 byte), the VXLAN id (3), the key's generation (4), the sender's run id (8), and the frame's number (8),
/// which is also the nonce.
final class Frames {
    static final byte PACKET_TYPE = 1;
    static final int HEADER_BYTES = 24;
    static final int TAG_BYTES = 16;

    private static final String CIPHER = "ChaCha20-Poly1305";
    private static final int NONCE_BYTES = 12;
    private static final int VNI_BITS = 24;

    private Frames() {}

    /// @param generation the generation of the network's key
    /// @param sender run id of the sending node
    record Header(int vni, int generation, long sender, long number) {
        /// Reads a header; empty if the packet is not an encrypted frame.
        static Optional<Header> read(byte[] packet, int length) {
            if (length <= HEADER_BYTES + TAG_BYTES || packet[0] != PACKET_TYPE) {
                return Optional.empty();
            }
            ByteBuffer bytes = ByteBuffer.wrap(packet);
            int vni = bytes.getInt(0) & ((1 << VNI_BITS) - 1);
            return Optional.of(new Header(vni, bytes.getInt(4), bytes.getLong(8), bytes.getLong(16)));
        }

        private void write(byte[] packet) {
            ByteBuffer.wrap(packet)
                    .putInt((PACKET_TYPE << VNI_BITS) | vni)
                    .putInt(generation)
                    .putLong(sender)
                    .putLong(number);
        }
    }

    /// Encrypts with one key. The caller must use each number only once.
    static final class Encryptor {
        private final KeyedCipher key;

        Encryptor(byte[] key) {
            this.key = new KeyedCipher(key);
        }

        /// @param packet receives header, encrypted frame and tag, from its beginning
        /// @return the packet's length
        int encrypt(Header header, byte[] frame, int length, byte[] packet) {
            header.write(packet);
            try {
                Cipher cipher = key.initCipher(Cipher.ENCRYPT_MODE, header.number());
                cipher.updateAAD(packet, 0, HEADER_BYTES);
                return HEADER_BYTES + cipher.doFinal(frame, 0, length, packet, HEADER_BYTES);
            } catch (GeneralSecurityException impossible) {
                throw new IllegalStateException(
                        "a frame of %d bytes cannot be encrypted".formatted(length), impossible);
            }
        }
    }

    /// Decrypts with one key, and accepts each number only once.
    static final class Decryptor {
        private final KeyedCipher key;
        private final ReplayWindow window = new ReplayWindow();

        Decryptor(byte[] key) {
            this.key = new KeyedCipher(key);
        }

        /// @param length the length of the packet
        /// @return the frame's length; -1 if the number was used before, or if the tag is wrong
        int decrypt(Header header, byte[] packet, int length, byte[] frame) {
            if (!window.isAcceptable(header.number())) {
                return -1;
            }
            try {
                Cipher cipher = key.initCipher(Cipher.DECRYPT_MODE, header.number());
                cipher.updateAAD(packet, 0, HEADER_BYTES);
                int decrypted = cipher.doFinal(packet, HEADER_BYTES, length - HEADER_BYTES, frame, 0);
                window.mark(header.number());
                return decrypted;
            } catch (GeneralSecurityException forged) {
                return -1;
            }
        }
    }

    private static final class KeyedCipher {
        private final SecretKeySpec key;
        private final Cipher cipher;
        private final ByteBuffer nonce = ByteBuffer.allocate(NONCE_BYTES);

        KeyedCipher(byte[] key) {
            this.key = new SecretKeySpec(key, "ChaCha20");
            try {
                cipher = Cipher.getInstance(CIPHER);
            } catch (GeneralSecurityException missing) {
                throw new IllegalStateException("every Java has " + CIPHER, missing);
            }
        }

        Cipher initCipher(int mode, long number) throws GeneralSecurityException {
            nonce.putLong(NONCE_BYTES - Long.BYTES, number);
            cipher.init(mode, key, new IvParameterSpec(nonce.array()));
            return cipher;
        }
    }
}
