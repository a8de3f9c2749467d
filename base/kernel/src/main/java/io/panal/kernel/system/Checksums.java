package io.panal.kernel.system;

import java.nio.ByteBuffer;

/// Computes the internet checksum of RFC 1071.
final class Checksums {
    private Checksums() {}

    /// Returns the internet checksum of a packet: the complement of the one's complement sum of all 16-bit words.
    ///
    /// @param words an even number of bytes, with zeros in the checksum field
    static short of(byte[] words) {
        ByteBuffer rest = ByteBuffer.wrap(words);
        int total = 0;
        while (rest.remaining() >= 2) {
            total += rest.getShort() & 0xffff;
        }
        while (total >>> 16 != 0) {
            total = (total & 0xffff) + (total >>> 16);
        }
        return (short) ~total;
    }
}
