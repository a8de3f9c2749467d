package io.panal.core.text;

import java.util.Locale;

/// Names of processors.
public final class Architectures {
    private Architectures() {}

    /// Converts the kernel's or Java's name to that of Go and of images: `amd64`, `arm64`.
    public static String toGoName(String name) {
        return switch (name.toLowerCase(Locale.ROOT)) {
            case "x86_64" -> "amd64";
            case "aarch64" -> "arm64";
            default -> name.toLowerCase(Locale.ROOT);
        };
    }
}
