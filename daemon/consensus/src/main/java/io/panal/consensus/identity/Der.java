package io.panal.consensus.identity;

import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;

/// Encodes the subset of ASN.1 DER (X.690) that a certificate signing request needs.
final class Der {
    /// The ASN.1 tag of a BIT STRING.
    private static final int BIT_STRING = 0x03;
    /// The ASN.1 tag of a UTF8String.
    private static final int UTF8_STRING = 0x0c;
    /// The ASN.1 tag of a SEQUENCE.
    private static final int SEQUENCE = 0x30;
    /// The ASN.1 tag of a SET.
    private static final int SET = 0x31;
    /// The bit that marks DER's multi-byte length form, for 128 or more content bytes.
    private static final int LONG_LENGTH_FLAG = 0x80;

    private Der() {}

    /// Wraps already encoded elements in an ASN.1 SEQUENCE.
    static byte[] sequence(byte[]... parts) {
        return encodeTagLengthValue(SEQUENCE, parts);
    }

    /// Encodes a SET with a single element. Several elements are unsupported, because DER would require sorting.
    static byte[] set(byte[] part) {
        return encodeTagLengthValue(SET, part);
    }

    /// Encodes text as an ASN.1 UTF8String.
    static byte[] utf8String(String text) {
        return encodeTagLengthValue(UTF8_STRING, text.getBytes(StandardCharsets.UTF_8));
    }

    /// Encodes whole bytes as a BIT STRING, with no unused bits.
    static byte[] bitString(byte[] bytes) {
        return encodeTagLengthValue(BIT_STRING, new byte[] {0}, bytes);
    }

    /// Encodes one DER element whose content is the concatenation of `parts`.
    private static byte[] encodeTagLengthValue(int tag, byte[]... parts) {
        var content = new ByteArrayOutputStream();
        for (byte[] part : parts) {
            content.writeBytes(part);
        }
        var whole = new ByteArrayOutputStream();
        whole.write(tag);
        int length = content.size();
        if (length >= LONG_LENGTH_FLAG) {
            int bytes = (Integer.SIZE - Integer.numberOfLeadingZeros(length) + Byte.SIZE - 1) / Byte.SIZE;
            whole.write(LONG_LENGTH_FLAG | bytes);
            for (int shift = (bytes - 1) * Byte.SIZE; shift >= 0; shift -= Byte.SIZE) {
                whole.write(length >>> shift);
            }
        } else {
            whole.write(length);
        }
        whole.writeBytes(content.toByteArray());
        return whole.toByteArray();
    }
}
