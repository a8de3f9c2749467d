package io.panal.images.manifest;

import java.util.Arrays;

/// A small immutable byte array that is compared by content.
public final class Bytes {
    /// The wrapped bytes, which are never modified or exposed.
    private final byte[] content;

    private Bytes(byte[] content) {
        this.content = content;
    }

    /// Creates an immutable value from a defensive copy of `content`.
    public static Bytes copyOf(byte[] content) {
        return new Bytes(content.clone());
    }

    /// Returns the content as a new array that the caller may modify.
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
