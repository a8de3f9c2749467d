package io.panal.containers.store;

import java.util.HexFormat;
import java.util.stream.Stream;

/// The compression format of an image layer.
public enum Compression {
    /// A plain tar archive without compression.
    NONE("", ""),
    GZIP("1f8b", "+gzip"),
    ZSTD("28b52ffd", "+zstd");

    /// The number of leading bytes of a blob that suffice to detect the compression.
    public static final int MAGIC_BYTES_MAX = 4;

    /// The OCI media type of an uncompressed layer.
    private static final String TAR_MEDIA_TYPE = "application/vnd.oci.image.layer.v1.tar";

    /// The first bytes of a blob in this format, in hexadecimal.
    private final String magicHex;
    /// The suffix of the layer's OCI media type, such as `+gzip`.
    private final String mediaTypeSuffix;

    /// Defines a format by its magic number and media type suffix.
    ///
    /// @param magicHex the first bytes of a compressed blob, in hexadecimal
    Compression(String magicHex, String mediaTypeSuffix) {
        this.magicHex = magicHex;
        this.mediaTypeSuffix = mediaTypeSuffix;
    }

    /// Detects a layer's compression from the magic number; returns [#NONE] if no format matches.
    ///
    /// @param head the first bytes of the layer
    public static Compression of(byte[] head) {
        String text = HexFormat.of().formatHex(head);
        return Stream.of(GZIP, ZSTD)
                .filter(known -> text.startsWith(known.magicHex))
                .findFirst()
                .orElse(NONE);
    }

    /// Returns the OCI media type of a layer with this compression.
    public String mediaType() {
        return TAR_MEDIA_TYPE + mediaTypeSuffix;
    }
}
