package io.panal.builder.dockerfile;

import io.panal.images.manifest.Platform;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

/// Parses and normalizes build platforms: `linux/arm64` omits `v8`, whereas `linux/arm/v7` keeps the variant.
///
/// Source: containerd's `platforms` package.
public final class BuildPlatform {
    /// This host's platform.
    public static final Platform NATIVE = normalize(
            "linux", Platform.ofHost().architecture(), Platform.ofHost().variant());

    /// The operating systems recognized in a `--platform` value without a slash.
    private static final Set<String> SYSTEMS =
            Set.of("linux", "windows", "darwin", "macos", "freebsd", "wasi", "wasip1");
    /// The CPU architectures recognized in a `--platform` value without a slash.
    private static final Set<String> ARCHITECTURES = Set.of(
            "386", "amd64", "arm", "arm64", "loong64", "mips64", "mips64le", "ppc64", "ppc64le", "riscv64", "s390x");

    private BuildPlatform() {}

    /// Parses and normalizes a `--platform` value.
    ///
    /// @param text the platform as `OS`, `ARCHITECTURE` or `OS/ARCHITECTURE[/VARIANT]`
    /// @return empty for an empty string
    /// @throws BuildException if the value is malformed
    public static Optional<Platform> parse(String text) throws BuildException {
        if (text.isEmpty()) {
            return Optional.empty();
        }
        String[] parts = text.toLowerCase(Locale.ROOT).split("/", -1);
        if (!parts[0].matches("[a-z0-9_-][a-z0-9_.-]{0,30}")) {
            throw new BuildException(
                    "\"%s\" is an invalid OS component of \"%s\": invalid argument".formatted(parts[0], text));
        }
        if (!text.matches("[^/]+(/[A-Za-z0-9_.-]{1,30}){0,2}")) {
            throw new BuildException("\"%s\": cannot parse platform specifier: invalid argument".formatted(text));
        }
        if (parts.length > 1) {
            return Optional.of(normalize(parts[0], parts[1], parts.length > 2 ? parts[2] : ""));
        }
        Platform whole = SYSTEMS.contains(parts[0])
                ? new Platform(parts[0], NATIVE.architecture(), NATIVE.variant())
                : normalize(NATIVE.os(), parts[0], "");
        if (!ARCHITECTURES.contains(whole.architecture())) {
            throw new BuildException(
                    "\"%s\": unknown operating system or architecture: invalid argument".formatted(text));
        }
        return Optional.of(whole);
    }

    /// Returns the platform with the canonical architecture and variant, such as `amd64` for `x86_64`.
    public static Platform normalize(Platform platform) {
        return normalize(platform.os(), platform.architecture(), platform.variant());
    }

    /// Returns the platform with the canonical architecture and variant, such as `arm64` for `aarch64`.
    private static Platform normalize(String os, String architecture, String variant) {
        String named = variant.matches("[0-9]") ? "v" + variant : variant;
        return switch (architecture) {
            case "i386" -> new Platform(os, "386", "");
            case "amd64", "x86_64", "x86-64" -> new Platform(os, "amd64", named.equals("v1") ? "" : named);
            case "arm64", "aarch64" -> new Platform(os, "arm64", named.equals("v8") ? "" : named);
            case "arm", "armhf" -> new Platform(os, "arm", named.isEmpty() ? "v7" : named);
            case "armel" -> new Platform(os, "arm", "v6");
            default -> new Platform(os, architecture, variant);
        };
    }

    /// Returns whether the platform's architecture is foreign to this host, and no QEMU or Rosetta emulator is
    /// found in `binfmt_misc`.
    static boolean lacksEmulator(Platform platform) {
        String architecture = platform.architecture();
        if (architecture.isEmpty()
                || architecture.equals(NATIVE.architecture())
                || (architecture.equals("386") && NATIVE.architecture().equals("amd64"))) {
            return false;
        }
        try (DirectoryStream<Path> emulators =
                Files.newDirectoryStream(Path.of("/proc/sys/fs/binfmt_misc"), "{qemu-*,rosetta}")) {
            return !emulators.iterator().hasNext();
        } catch (IOException _) {
            return true;
        }
    }

    /// Returns the build arguments that every Dockerfile has, such as `TARGETARCH`.
    ///
    /// Source: the Dockerfile reference, "Automatic platform ARGs in the global scope".
    static Map<String, String> predefinedArguments(Platform target, String stage) {
        Map<String, String> arguments = new TreeMap<>();
        Map.of("BUILD", NATIVE, "TARGET", target).forEach((side, platform) -> {
            arguments.put(side + "PLATFORM", platform.toString());
            arguments.put(side + "OS", platform.os());
            arguments.put(side + "OSVERSION", "");
            arguments.put(side + "ARCH", platform.architecture());
            arguments.put(side + "VARIANT", platform.variant());
        });
        arguments.put("TARGETSTAGE", stage.isEmpty() ? "default" : stage);
        return arguments;
    }
}
