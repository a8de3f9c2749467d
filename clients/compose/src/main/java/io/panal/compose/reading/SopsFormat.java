package io.panal.compose.reading;

import java.nio.charset.StandardCharsets;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Pattern;

/// The formats in which sops (3.13) stores an encrypted file.
///
/// Panal detects the format from the content. sops relies on the file name, which may have changed.
public enum SopsFormat {
    /// Arbitrary content, encrypted as one value inside a JSON wrapper.
    BINARY,
    /// Lines of `NAME=value` with encrypted values.
    DOTENV,
    /// An INI file with encrypted values.
    INI,
    /// A JSON document with encrypted values.
    JSON,
    /// A YAML document with encrypted values.
    YAML;

    /// The compose extension key that controls decryption. With the value [#KEEP] beside a file's path, the file
    /// is deployed still encrypted.
    public static final String KEY = "x-sops";

    /// The value of [#KEY] that disables decryption of a file.
    public static final String KEEP = "keep";

    /// The start of each value that sops has encrypted.
    private static final String CIPHERTEXT_PREFIX = "ENC[AES256_GCM,data:";

    /// Detects the sops format of a file from the content.
    ///
    /// @return the format; empty if the content is not encrypted with sops
    public static Optional<SopsFormat> of(byte[] content) {
        String text = new String(content, StandardCharsets.ISO_8859_1);
        if (!text.contains(CIPHERTEXT_PREFIX)) {
            return Optional.empty();
        }
        if (containsPattern(text, "\\A\\s*+\\{") && containsPattern(text, "\"sops\"\\s*+:\\s*+\\{")) {
            boolean hasOnlyData =
                    containsPattern(text, "\\A\\s*+\\{\\s*+\"data\"\\s*+:\\s*+\"[^\"]*+\"\\s*+,\\s*+\"sops\"");
            return Optional.of(hasOnlyData ? BINARY : JSON);
        }
        if (containsPattern(text, "^sops:")) {
            return Optional.of(YAML);
        }
        if (containsPattern(text, "^\\[sops]")) {
            return Optional.of(INI);
        }
        // Any variable counts, so that a file which has lost its last lines does not pass as plain text.
        return containsPattern(text, "^[\\w.-]++=" + Pattern.quote(CIPHERTEXT_PREFIX))
                ? Optional.of(DOTENV)
                : Optional.empty();
    }

    /// Returns this format as the value for sops's `--input-type`.
    public String inputType() {
        return name().toLowerCase(Locale.ROOT);
    }

    /// Returns whether decrypted values may differ from the original text, because sops parses the values in this
    /// file format.
    public boolean isParsed() {
        return this != BINARY && this != DOTENV;
    }

    private static boolean containsPattern(String text, String pattern) {
        return Pattern.compile(pattern, Pattern.MULTILINE).matcher(text).find();
    }
}
