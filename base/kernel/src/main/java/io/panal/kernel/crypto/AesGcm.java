package io.panal.kernel.crypto;

import java.io.ByteArrayOutputStream;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.nio.ByteBuffer;
import java.security.AlgorithmParameters;
import java.security.InvalidAlgorithmParameterException;
import java.security.InvalidKeyException;
import java.security.Key;
import java.security.NoSuchAlgorithmException;
import java.security.SecureRandom;
import java.security.spec.AlgorithmParameterSpec;
import java.util.Arrays;
import javax.crypto.AEADBadTagException;
import javax.crypto.Cipher;
import javax.crypto.CipherSpi;
import javax.crypto.NoSuchPaddingException;
import javax.crypto.ShortBufferException;
import javax.crypto.spec.GCMParameterSpec;
import org.jspecify.annotations.Nullable;

/// Implements the JCA cipher AES-GCM with OpenSSL, for 12-byte nonces and 16-byte tags, the parameters that TLS
/// uses.
///
/// The first `init` rejects other parameters; `Cipher` then chooses the JDK's implementation.
final class AesGcm extends CipherSpi {
    /// The only supported length of the GCM nonce (IV), as used by TLS.
    private static final int NONCE_BYTES = 12;
    /// The only supported length of the GCM authentication tag.
    private static final int TAG_BYTES = 16;
    /// The AES block size.
    private static final int BLOCK_BYTES = 16;

    /// OpenSSL's native cipher state, which performs the encryption.
    private final GcmContext context = new GcmContext();
    /// The AES key of the last `init`, kept to skip the key setup and to detect nonce reuse.
    private byte[] key = {};
    /// The IV of the current message.
    private byte[] nonce = {};
    /// The cipher's direction: true to encrypt, false to decrypt.
    private boolean encrypts;
    /// Indicates that `init` was called for the current message; `doFinal` clears the flag.
    private boolean isInitialized;
    /// The input of earlier `update` calls. All input is processed in `doFinal`, because decrypted data must not
    /// be released before the tag is verified.
    private final ByteArrayOutputStream bufferedInput = new ByteArrayOutputStream(0);

    @Override
    protected void engineInit(int mode, Key secret, @Nullable AlgorithmParameterSpec parameters, SecureRandom random)
            throws InvalidKeyException, InvalidAlgorithmParameterException {
        if (mode != Cipher.ENCRYPT_MODE && mode != Cipher.DECRYPT_MODE) {
            throw new InvalidKeyException("this cipher encrypts and decrypts only; it does not wrap keys");
        }
        if (!(parameters instanceof GCMParameterSpec gcm)
                || gcm.getTLen() != TAG_BYTES * Byte.SIZE
                || gcm.getIV().length != NONCE_BYTES) {
            throw new InvalidAlgorithmParameterException("AES-GCM needs a nonce of 12 bytes and a tag of 16 bytes");
        }
        byte[] bytes = secret.getEncoded();
        if (bytes == null || !GcmContext.isValidKeyLength(bytes.length)) {
            throw new InvalidKeyException("not an AES key of 16, 24 or 32 bytes");
        }
        boolean isSameKey = Arrays.equals(key, bytes);
        boolean toEncrypt = mode == Cipher.ENCRYPT_MODE;
        if (toEncrypt && encrypts && isSameKey && Arrays.equals(nonce, gcm.getIV())) {
            throw new InvalidAlgorithmParameterException("Cannot reuse iv for GCM encryption");
        }
        nonce = gcm.getIV();
        if (isSameKey && toEncrypt == encrypts) {
            context.restart(nonce);
        } else {
            context.start(bytes, nonce, toEncrypt);
        }
        key = bytes;
        encrypts = toEncrypt;
        bufferedInput.reset();
        isInitialized = true;
    }

    @Override
    protected void engineInit(int mode, Key secret, SecureRandom random) throws InvalidKeyException {
        throw new InvalidKeyException("AES-GCM needs a nonce in a GCMParameterSpec");
    }

    @Override
    protected void engineInit(int mode, Key secret, AlgorithmParameters parameters, SecureRandom random)
            throws InvalidKeyException, InvalidAlgorithmParameterException {
        throw new InvalidAlgorithmParameterException("AES-GCM accepts parameters only as GCMParameterSpec");
    }

    @Override
    protected void engineUpdateAAD(byte[] bytes, int offset, int length) {
        checkReady();
        context.authenticate(MemorySegment.ofArray(bytes).asSlice(offset, length));
    }

    @Override
    protected void engineUpdateAAD(ByteBuffer bytes) {
        checkReady();
        context.authenticate(MemorySegment.ofBuffer(bytes));
        bytes.position(bytes.limit());
    }

    /// Throws unless `init` was called for the current message.
    private void checkReady() {
        if (!isInitialized) {
            throw new IllegalStateException("call init with a new nonce before each message");
        }
    }

    @Override
    protected byte[] engineUpdate(byte[] input, int offset, int length) {
        checkReady();
        bufferedInput.write(input, offset, length);
        return new byte[0];
    }

    @Override
    protected int engineUpdate(byte[] input, int offset, int length, byte[] output, int start) {
        return engineUpdate(input, offset, length).length;
    }

    @Override
    protected byte[] engineDoFinal(byte @Nullable [] input, int offset, int length) throws AEADBadTagException {
        byte[] output = new byte[engineGetOutputSize(length)];
        finish(
                input == null
                        ? MemorySegment.NULL
                        : MemorySegment.ofArray(input).asSlice(offset, length),
                MemorySegment.ofArray(output));
        return output;
    }

    @Override
    protected int engineDoFinal(byte @Nullable [] input, int offset, int length, byte[] output, int start)
            throws ShortBufferException, AEADBadTagException {
        int size = engineGetOutputSize(length);
        if (output.length - start < size) {
            throw new ShortBufferException("the output needs %d bytes".formatted(size));
        }
        finish(
                input == null
                        ? MemorySegment.NULL
                        : MemorySegment.ofArray(input).asSlice(offset, length),
                MemorySegment.ofArray(output).asSlice(start, size));
        return size;
    }

    @Override
    protected int engineDoFinal(ByteBuffer input, ByteBuffer output) throws ShortBufferException, AEADBadTagException {
        int size = engineGetOutputSize(input.remaining());
        if (output.remaining() < size) {
            throw new ShortBufferException("the output needs %d bytes".formatted(size));
        }
        finish(MemorySegment.ofBuffer(input), MemorySegment.ofBuffer(output).asSlice(0, size));
        input.position(input.limit());
        output.position(output.position() + size);
        return size;
    }

    /// Encrypts or decrypts the buffered input followed by `last`, and appends or verifies the tag.
    ///
    /// @param output a segment with exactly the result's length
    private void finish(MemorySegment last, MemorySegment output) throws AEADBadTagException {
        checkReady();
        isInitialized = false;
        MemorySegment input = last;
        if (bufferedInput.size() > 0) {
            bufferedInput.write(last.toArray(ValueLayout.JAVA_BYTE), 0, (int) last.byteSize());
            input = MemorySegment.ofArray(bufferedInput.toByteArray());
            bufferedInput.reset();
        }
        if (encrypts) {
            context.encrypt(input, output);
        } else if (input.byteSize() < TAG_BYTES || !context.decrypt(input, output)) {
            throw new AEADBadTagException("Tag mismatch");
        }
    }

    @Override
    protected int engineGetOutputSize(int length) {
        int all = bufferedInput.size() + length;
        return encrypts ? all + TAG_BYTES : Math.max(0, all - TAG_BYTES);
    }

    @Override
    protected int engineGetBlockSize() {
        return BLOCK_BYTES;
    }

    @Override
    protected byte[] engineGetIV() {
        return nonce.clone();
    }

    @Override
    protected @Nullable AlgorithmParameters engineGetParameters() {
        return null;
    }

    @Override
    protected int engineGetKeySize(Key secret) {
        return secret.getEncoded().length * Byte.SIZE;
    }

    @Override
    protected void engineSetMode(String mode) throws NoSuchAlgorithmException {
        throw new NoSuchAlgorithmException(mode);
    }

    @Override
    protected void engineSetPadding(String padding) throws NoSuchPaddingException {
        throw new NoSuchPaddingException(padding);
    }
}
