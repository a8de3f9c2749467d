package io.panal.containers.store;

import java.util.HexFormat;
import java.util.stream.Stream;

/// The compression of a layer.
public enum Compression {
    /// Not compressed.
    NONE("", ""),
    GZIP("1f8b", "+gzip"),
    ZSTD("28b52ffd", "+zstd");

    /// Number of bytes at the beginning of a blob that show its compression.
    public static final int MAGIC_BYTES_MAX = 4;

    private static final String TAR_MEDIA_TYPE = "application/vnd.oci.image.layer.v1.tar";

    private final String magicHex;
    private final String mediaTypeSuffix;

    /// @param magicHex first bytes of a compressed blob, in hexadecimal
    Compression(String magicHex, String mediaTypeSuffix) {
        this.magicHex = magicHex;
        this.mediaTypeSuffix = mediaTypeSuffix;
    }

    /// @param head the first bytes of a layer
    public static Compression of(byte[] head) {
        String text = HexFormat.of().formatHex(head);
        return Stream.of(GZIP, ZSTD)
                .filter(known -> text.startsWith(known.magicHex))
                .findFirst()
                .orElse(NONE);
    }

    /// The layer's media type in OCI's manifests.
    public String mediaType() {
        return TAR_MEDIA_TYPE + mediaTypeSuffix;
    }
}
