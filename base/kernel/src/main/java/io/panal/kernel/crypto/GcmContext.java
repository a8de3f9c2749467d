package io.panal.kernel.crypto;

import static java.lang.foreign.ValueLayout.ADDRESS;
import static java.lang.foreign.ValueLayout.JAVA_BYTE;
import static java.lang.foreign.ValueLayout.JAVA_INT;

import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.MemorySegment;
import java.lang.invoke.MethodHandle;

/// Wraps OpenSSL's native context of one AES-GCM cipher (`EVP_EncryptInit(3)`). The native memory is freed when
/// this object is garbage collected.
final class GcmContext {
    /// OpenSSL's control code for reading the authentication tag after encryption.
    private static final int EVP_CTRL_GCM_GET_TAG = 0x10;
    /// OpenSSL's control code for setting the expected authentication tag during decryption.
    private static final int EVP_CTRL_GCM_SET_TAG = 0x11;
    /// The length of the GCM authentication tag.
    private static final int TAG_BYTES = 16;

    /// The OpenSSL function that allocates a cipher context.
    private static final MethodHandle EVP_CIPHER_CTX_NEW =
            LibCrypto.function("EVP_CIPHER_CTX_new", FunctionDescriptor.of(ADDRESS));
    /// The OpenSSL function that frees a cipher context.
    private static final MethodHandle EVP_CIPHER_CTX_FREE =
            LibCrypto.function("EVP_CIPHER_CTX_free", FunctionDescriptor.ofVoid(ADDRESS));
    /// The OpenSSL function that sets a cipher's algorithm, key, nonce and direction.
    private static final MethodHandle INIT = LibCrypto.function(
            "EVP_CipherInit_ex",
            FunctionDescriptor.of(JAVA_INT, ADDRESS, ADDRESS, ADDRESS, ADDRESS, ADDRESS, JAVA_INT));
    /// The OpenSSL function that encrypts, decrypts or authenticates more data.
    private static final MethodHandle UPDATE = LibCrypto.function(
            "EVP_CipherUpdate", FunctionDescriptor.of(JAVA_INT, ADDRESS, ADDRESS, ADDRESS, ADDRESS, JAVA_INT));
    /// The OpenSSL function that ends a message, and verifies the tag when decrypting.
    private static final MethodHandle FINAL =
            LibCrypto.function("EVP_CipherFinal_ex", FunctionDescriptor.of(JAVA_INT, ADDRESS, ADDRESS, ADDRESS));
    /// The OpenSSL function used to get and set the authentication tag.
    private static final MethodHandle EVP_CIPHER_CTX_CTRL = LibCrypto.function(
            "EVP_CIPHER_CTX_ctrl", FunctionDescriptor.of(JAVA_INT, ADDRESS, JAVA_INT, JAVA_INT, ADDRESS));

    /// The pointer to OpenSSL's AES-GCM algorithm for 16-byte keys.
    private static final MemorySegment AES_128 = algorithm("EVP_aes_128_gcm");
    /// The pointer to OpenSSL's AES-GCM algorithm for 24-byte keys.
    private static final MemorySegment AES_192 = algorithm("EVP_aes_192_gcm");
    /// The pointer to OpenSSL's AES-GCM algorithm for 32-byte keys.
    private static final MemorySegment AES_256 = algorithm("EVP_aes_256_gcm");

    /// The pointer to OpenSSL's `EVP_CIPHER_CTX`, which is freed on garbage collection.
    private final MemorySegment context;
    /// The out parameter in which OpenSSL stores the output's length. The value always equals the input's length,
    /// because GCM buffers nothing.
    private final MemorySegment outputLength = MemorySegment.ofArray(new int[1]);

    GcmContext() {
        try {
            context = ((MemorySegment) EVP_CIPHER_CTX_NEW.invokeExact()).reinterpret(Arena.ofAuto(), GcmContext::free);
        } catch (Throwable impossible) {
            throw LibCrypto.callFailure(impossible);
        }
    }

    /// Releases a native OpenSSL cipher context.
    private static void free(MemorySegment context) {
        try {
            EVP_CIPHER_CTX_FREE.invokeExact(context);
        } catch (Throwable impossible) {
            throw LibCrypto.callFailure(impossible);
        }
    }

    /// Calls an OpenSSL function such as `EVP_aes_128_gcm`, and returns the pointer to the algorithm.
    private static MemorySegment algorithm(String name) {
        try {
            return (MemorySegment)
                    LibCrypto.function(name, FunctionDescriptor.of(ADDRESS)).invokeExact();
        } catch (Throwable impossible) {
            throw LibCrypto.callFailure(impossible);
        }
    }

    /// Returns whether the length suits AES: 16, 24 or 32 bytes.
    static boolean isValidKeyLength(int bytes) {
        return bytes == 16 || bytes == 24 || bytes == 32;
    }

    /// Begins an AES-GCM message with a new key, nonce and direction.
    void start(byte[] key, byte[] nonce, boolean encrypts) {
        MemorySegment algorithm = switch (key.length) {
            case 16 -> AES_128;
            case 24 -> AES_192;
            default -> AES_256;
        };
        init(algorithm, MemorySegment.ofArray(key), nonce, encrypts ? 1 : 0);
    }

    /// Begins the next message with a new nonce, and keeps the key and the direction.
    void restart(byte[] nonce) {
        init(MemorySegment.NULL, MemorySegment.NULL, nonce, -1);
    }

    /// Calls OpenSSL's `EVP_CipherInit_ex`. A null pointer keeps the previous algorithm or key.
    ///
    /// @param direction the value 1 to encrypt, 0 to decrypt, or -1 for no change
    private void init(MemorySegment algorithm, MemorySegment key, byte[] nonce, int direction) {
        try {
            LibCrypto.check("EVP_CipherInit_ex", (int) INIT.invokeExact(
                    context, algorithm, MemorySegment.NULL, key, MemorySegment.ofArray(nonce), direction));
        } catch (Throwable impossible) {
            throw LibCrypto.callFailure(impossible);
        }
    }

    /// Adds associated data (AAD), which is authenticated but not encrypted. Must be called before the message's
    /// content.
    void authenticate(MemorySegment bytes) {
        update(bytes, MemorySegment.NULL);
    }

    /// Encrypts or decrypts `input` into `output`. With an empty `output`, only authenticates the input as
    /// associated data.
    private void update(MemorySegment input, MemorySegment output) {
        try {
            for (long done = 0; done < input.byteSize(); done += LibCrypto.PIECE) {
                int length = (int) Math.min(LibCrypto.PIECE, input.byteSize() - done);
                MemorySegment into = output.byteSize() == 0 ? MemorySegment.NULL : output.asSlice(done, length);
                LibCrypto.check("EVP_CipherUpdate", (int)
                        UPDATE.invokeExact(context, into, outputLength, input.asSlice(done, length), length));
            }
        } catch (Throwable impossible) {
            throw LibCrypto.callFailure(impossible);
        }
    }

    /// Encrypts a whole message, and appends the authentication tag.
    ///
    /// @param output a segment 16 bytes longer than the input, for the tag; may be the same memory
    void encrypt(MemorySegment input, MemorySegment output) {
        long length = input.byteSize();
        update(withoutOverlap(input, output), output.asSlice(0, length));
        try {
            LibCrypto.check(
                    "EVP_CipherFinal_ex", (int) FINAL.invokeExact(context, output.asSlice(length), outputLength));
            LibCrypto.check("EVP_CTRL_GCM_GET_TAG", (int)
                    EVP_CIPHER_CTX_CTRL.invokeExact(context, EVP_CTRL_GCM_GET_TAG, TAG_BYTES, output.asSlice(length)));
        } catch (Throwable impossible) {
            throw LibCrypto.callFailure(impossible);
        }
    }

    /// Decrypts a whole message, and returns whether the authentication tag is valid.
    ///
    /// @param input the ciphertext followed by the tag
    /// @param output a segment 16 bytes shorter than the input; may be the same memory; zeroed if the tag is wrong
    boolean decrypt(MemorySegment input, MemorySegment output) {
        long length = input.byteSize() - TAG_BYTES;
        MemorySegment tag = MemorySegment.ofArray(input.asSlice(length).toArray(JAVA_BYTE));
        update(withoutOverlap(input, output).asSlice(0, length), output);
        try {
            LibCrypto.check("EVP_CTRL_GCM_SET_TAG", (int)
                    EVP_CIPHER_CTX_CTRL.invokeExact(context, EVP_CTRL_GCM_SET_TAG, TAG_BYTES, tag));
            // EVP_CipherFinal_ex writes nothing for GCM, but needs a valid pointer.
            boolean isRight = (int) FINAL.invokeExact(context, tag, outputLength) == 1;
            if (!isRight) {
                output.fill((byte) 0);
            }
            return isRight;
        } catch (Throwable impossible) {
            throw LibCrypto.callFailure(impossible);
        }
    }

    /// Returns a copy of the input if input and output partly overlap, and otherwise the input. OpenSSL accepts
    /// only identical or disjoint memory.
    private static MemorySegment withoutOverlap(MemorySegment input, MemorySegment output) {
        return input.address() != output.address()
                        && input.asOverlappingSlice(output).isPresent()
                ? MemorySegment.ofArray(input.toArray(JAVA_BYTE))
                : input;
    }
}
