package io.panal.images.manifest;

import java.util.Arrays;

/// A few immutable bytes, equal if their content is equal.
public final class Bytes {
    private final byte[] content;

    private Bytes(byte[] content) {
        this.content = content;
    }

    /// A copy of the bytes.
    public static Bytes copyOf(byte[] content) {
        return new Bytes(content.clone());
    }

    /// A copy of the content.
    public byte[] toArray() {
        return content.clone();
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof Bytes that && Arrays.equals(content, that.content);
    }

    @Override
    public int hashCode() {
        return Arrays.hashCode(content);
    }

    @Override
    public String toString() {
        return content.length + " bytes";
    }
}
