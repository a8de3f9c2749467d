package io.panal.images.manifest;

import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.function.Function;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/// The operating system and CPU architecture for which an image was built, with Go's names: `linux`, `amd64`,
/// `v8`.
///
/// @param variant the CPU variant; empty if the architecture has none
public record Platform(String os, String architecture, String variant) {
    /// Returns the platform of this host, such as `linux/amd64`.
    public static Platform ofHost() {
        String java = System.getProperty("os.arch").toLowerCase(Locale.ROOT);
        return switch (java) {
            case "amd64", "x86_64" -> new Platform("linux", "amd64", "");
            case "aarch64", "arm64" -> new Platform("linux", "arm64", "v8");
            case "arm" -> new Platform("linux", "arm", "v7");
            default -> new Platform("linux", java, "");
        };
    }

    /// Reads the platform from an image's JSON configuration; missing fields become empty strings.
    public static Platform of(JsonNode document) {
        return new Platform(
                document.path("os").asString(""),
                document.path("architecture").asString(""),
                document.path("variant").asString(""));
    }

    /// Writes this platform's fields into an image's JSON configuration, or into an entry of an index.
    public void writeTo(ObjectNode document) {
        document.put("architecture", architecture).put("os", os).remove("variant");
        if (!variant.isEmpty()) {
            document.put("variant", variant);
        }
    }

    /// Returns whether this platform can run programs that were built for the platform `built`.
    ///
    /// A missing variant matches any variant, and a CPU also runs programs for older variants.
    public boolean canRun(Platform built) {
        if (!os.equals(built.os) || !architecture.equals(built.architecture)) {
            return false;
        }
        return variant.isEmpty() || built.variant.compareTo(variant) <= 0;
    }

    /// Returns the runnable candidate with the newest CPU variant that is not newer than this platform's variant.
    /// The first candidate wins a tie.
    public <T> Optional<T> best(List<T> candidates, Function<T, Optional<Platform>> platform) {
        Comparator<String> newest = Comparator.<String, Boolean>comparing(offered -> offered.compareTo(variant) <= 0)
                .thenComparing(offered -> offered.compareTo(variant) <= 0 ? offered : "");
        return candidates.stream()
                .filter(candidate ->
                        platform.apply(candidate).filter(this::canRun).isPresent())
                .max(Comparator.comparing(candidate -> platform.apply(candidate).orElseThrow().variant, newest));
    }

    @Override
    public String toString() {
        return os + "/" + architecture + (variant.isEmpty() ? "" : "/" + variant);
    }
}
