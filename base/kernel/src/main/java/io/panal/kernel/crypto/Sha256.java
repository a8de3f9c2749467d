package io.panal.kernel.crypto;

import java.lang.foreign.MemorySegment;
import java.nio.ByteBuffer;
import java.security.MessageDigestSpi;

/// Implements the JCA message digest SHA-256 with the host's OpenSSL.
final class Sha256 extends MessageDigestSpi implements Cloneable {
    /// The length of a SHA-256 digest.
    private static final int HASH_BYTES = 32;

    /// OpenSSL's `SHA256_CTX` with the running hash, kept in a Java array.
    private int[] state = new int[LibCrypto.Hash.STATE_WORDS];

    Sha256() {
        engineReset();
    }

    @Override
    protected int engineGetDigestLength() {
        return HASH_BYTES;
    }

    @Override
    protected void engineReset() {
        LibCrypto.Hash.init(state);
    }

    @Override
    protected void engineUpdate(byte input) {
        engineUpdate(new byte[] {input}, 0, 1);
    }

    @Override
    protected void engineUpdate(byte[] input, int offset, int length) {
        LibCrypto.Hash.update(state, MemorySegment.ofArray(input).asSlice(offset, length));
    }

    @Override
    protected void engineUpdate(ByteBuffer input) {
        LibCrypto.Hash.update(state, MemorySegment.ofBuffer(input));
        input.position(input.limit());
    }

    @Override
    protected byte[] engineDigest() {
        byte[] hash = new byte[HASH_BYTES];
        LibCrypto.Hash.finish(state, hash);
        engineReset();
        return hash;
    }

    @Override
    public Object clone() throws CloneNotSupportedException {
        Sha256 copy = (Sha256) super.clone();
        copy.state = state.clone();
        return copy;
    }
}
