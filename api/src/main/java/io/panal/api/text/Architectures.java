package io.panal.api.text;

import java.util.Locale;

/// Normalizes the names of CPU architectures.
public final class Architectures {
    private Architectures() {}

    /// Converts the kernel's or Java's architecture name to the name used by Go and by images: `amd64`, `arm64`.
    public static String toGoName(String name) {
        return switch (name.toLowerCase(Locale.ROOT)) {
            case "x86_64" -> "amd64";
            case "aarch64" -> "arm64";
            default -> name.toLowerCase(Locale.ROOT);
        };
    }
}
