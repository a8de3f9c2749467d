package io.panal.network.encryption;

import java.nio.ByteBuffer;
import java.security.GeneralSecurityException;
import java.util.Optional;
import javax.crypto.Cipher;
import javax.crypto.spec.IvParameterSpec;
import javax.crypto.spec.SecretKeySpec;

/// Encrypts and decrypts Ethernet frames with ChaCha20-Poly1305 (RFC 8439).
///
/// A packet consists of an authenticated header, the encrypted frame and a 16-byte tag. The header contains the
/// packet type (1 byte), the VXLAN ID (3), the key generation (4), the sender's run ID (8), and the frame's
/// sequence number (8), which is also the nonce.
final class Frames {
    /// The first byte of a packet that contains an encrypted frame rather than a handshake.
    static final byte PACKET_TYPE = 1;
    /// The size of the plaintext header in front of each encrypted frame.
    static final int HEADER_BYTES = 24;
    /// The size of the Poly1305 authentication tag after each encrypted frame.
    static final int TAG_BYTES = 16;

    private static final String CIPHER = "ChaCha20-Poly1305";
    private static final int NONCE_BYTES = 12;
    /// The width of the VXLAN ID, which follows the packet's type byte.
    private static final int VNI_BITS = 24;

    private Frames() {}

    /// The authenticated plaintext header of an encrypted frame.
    ///
    /// @param generation the generation of the network key
    /// @param sender the sender's run ID, a random number chosen at each start of the network
    /// @param number the sequence number, which is also the nonce
    record Header(int vni, int generation, long sender, long number) {
        /// Parses a packet's header, or returns empty if the packet is not an encrypted frame.
        static Optional<Header> read(byte[] packet, int length) {
            if (length <= HEADER_BYTES + TAG_BYTES || packet[0] != PACKET_TYPE) {
                return Optional.empty();
            }
            ByteBuffer bytes = ByteBuffer.wrap(packet);
            int vni = bytes.getInt(0) & ((1 << VNI_BITS) - 1);
            return Optional.of(new Header(vni, bytes.getInt(4), bytes.getLong(8), bytes.getLong(16)));
        }

        /// Serializes this header into the first 24 bytes of a packet.
        private void write(byte[] packet) {
            ByteBuffer.wrap(packet)
                    .putInt((PACKET_TYPE << VNI_BITS) | vni)
                    .putInt(generation)
                    .putLong(sender)
                    .putLong(number);
        }
    }

    /// Encrypts frames with a single key. The caller must never reuse a sequence number.
    static final class Encryptor {
        /// The ChaCha20-Poly1305 key and cipher for outgoing frames.
        private final KeyedCipher key;

        Encryptor(byte[] key) {
            this.key = new KeyedCipher(key);
        }

        /// Encrypts the first `length` bytes of a frame into a packet.
        ///
        /// @param packet the buffer that receives the header, the ciphertext and the tag, from offset 0
        /// @return the packet's length in bytes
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

    /// Decrypts frames with a single key, and rejects replayed sequence numbers.
    static final class Decryptor {
        /// The ChaCha20-Poly1305 key and cipher for incoming frames.
        private final KeyedCipher key;
        /// Tracks the accepted sequence numbers, to reject replayed frames.
        private final ReplayWindow window = new ReplayWindow();

        Decryptor(byte[] key) {
            this.key = new KeyedCipher(key);
        }

        /// Authenticates a packet, and decrypts the content into `frame`.
        ///
        /// @param length the packet's length in bytes
        /// @return the frame's length; -1 if the packet is a replay or the tag is wrong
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

    /// A ChaCha20-Poly1305 key with a reusable cipher instance and nonce buffer.
    private static final class KeyedCipher {
        private final SecretKeySpec key;
        private final Cipher cipher;
        /// The reusable nonce buffer, whose last eight bytes are the frame's sequence number.
        private final ByteBuffer nonce = ByteBuffer.allocate(NONCE_BYTES);

        KeyedCipher(byte[] key) {
            this.key = new SecretKeySpec(key, "ChaCha20");
            try {
                cipher = Cipher.getInstance(CIPHER);
            } catch (GeneralSecurityException missing) {
                throw new IllegalStateException("every Java has " + CIPHER, missing);
            }
        }

        /// Returns the cipher, initialized with a frame's sequence number as the nonce.
        Cipher initCipher(int mode, long number) throws GeneralSecurityException {
            nonce.putLong(NONCE_BYTES - Long.BYTES, number);
            cipher.init(mode, key, new IvParameterSpec(nonce.array()));
            return cipher;
        }
    }
}
