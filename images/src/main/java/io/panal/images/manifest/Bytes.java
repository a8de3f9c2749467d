package io.panal.images.manifest;

import java.nio.charset.StandardCharsets;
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

    public int length() {
        return content.length;
    }

    /// A copy of the content.
    public byte[] toArray() {
        return content.clone();
    }

    /// The content as UTF-8.
    public String text() {
        return new String(content, StandardCharsets.UTF_8);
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
