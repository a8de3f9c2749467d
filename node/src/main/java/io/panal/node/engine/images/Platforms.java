package io.panal.node.engine.images;

import io.panal.containers.store.StoredImage;
import io.panal.core.text.Architectures;
import io.panal.core.text.Printable;
import io.panal.http.Call;
import io.panal.http.HttpRefusal;
import io.panal.images.manifest.Platform;
import io.panal.node.host.ImageNames;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Pattern;

/// `--platform`: the platform of an image, as `OS`, `ARCHITECTURE` or `OS/ARCHITECTURE[/VARIANT]`.
public final class Platforms {
    private static final Pattern SYSTEM = Pattern.compile(
            "aix|android|darwin|dragonfly|freebsd|hurd|illumos|ios|js|linux|macos|nacl|netbsd|openbsd|plan9|solaris|windows|zos");
    private static final Pattern ARCHITECTURE = Pattern.compile(
            "386|amd64(p32)?|arm(64)?(be)?|ppc(64(le)?)?|loong64|mips(64(p32)?)?(le)?|riscv(64)?|s390x?|sparc(64)?|wasm");

    private Platforms() {}

    /// @return empty if the client leaves the choice to this host
    /// @throws HttpRefusal 400 with containerd's message, which dockerd passes on
    public static Optional<Platform> asked(Call call) throws HttpRefusal {
        String text = call.query().text("platform");
        if (text.isEmpty()) {
            return Optional.empty();
        }
        String[] parts = text.toLowerCase(Locale.ROOT).split("/", -1);
        for (int index = 0; index < parts.length; index++) {
            if (!parts[index].matches("[a-z0-9_.-]+")) {
                throw invalid("\"%s\" is an invalid %s of \"%s\": use a form such as linux/amd64"
                        .formatted(parts[index], index == 0 ? "OS component" : "component", text));
            }
        }
        return Optional.of(
                switch (parts.length) {
                    case 1 -> completed(parts[0]);
                    case 2 -> spelled(parts[0], parts[1], "");
                    case 3 -> spelled(parts[0], parts[1], parts[2]);
                    default -> throw invalid("\"%s\": cannot parse platform specifier".formatted(text));
                });
    }

    /// Adds this host's operating system or architecture to the other of the two.
    private static Platform completed(String part) throws HttpRefusal {
        Platform here = Platform.here();
        if (SYSTEM.matcher(part).matches()) {
            return new Platform(part, here.architecture(), here.variant());
        }
        Platform platform = spelled(here.os(), part, "");
        if (!ARCHITECTURE.matcher(platform.architecture()).matches()) {
            throw invalid("\"%s\": unknown operating system or architecture".formatted(part));
        }
        return platform;
    }

    /// Replaces the names of `uname` and of distributions by those of images.
    private static Platform spelled(String os, String architecture, String variant) {
        return switch (architecture) {
            case "i386" -> new Platform(os, "386", "");
            case "x86-64" -> new Platform(os, "amd64", variant);
            case "armhf" -> new Platform(os, "arm", "v7");
            case "armel" -> new Platform(os, "arm", "v6");
            default ->
                new Platform(os, Architectures.inGo(architecture), variant.matches("[0-9]") ? "v" + variant : variant);
        };
    }

    private static HttpRefusal invalid(String why) {
        return new HttpRefusal(400, why + ": invalid argument");
    }

    private static Platform of(StoredImage image) {
        return new Platform(
                image.configuration().operatingSystem(), image.configuration().architecture(), "");
    }

    /// @throws HttpRefusal 404, after which Docker's client pulls the image again
    public static void check(Call call, StoredImage image, String name) throws HttpRefusal {
        Optional<Platform> asked = asked(call);
        if (asked.isPresent()) {
            check(asked.get(), image, name);
        }
    }

    static void check(Platform asked, StoredImage image, String name) throws HttpRefusal {
        Platform own = of(image);
        if (!own.architecture().isEmpty() && !asked.runs(own)) {
            throw new HttpRefusal(
                    404,
                    "image with reference %s was found but its platform (%s) does not match the specified platform (%s)"
                            .formatted(ImageNames.familiar(name), own, asked));
        }
    }

    /// The client's warning about an image that this host may not be able to run.
    public static Optional<String> warning(Call call, StoredImage image) throws HttpRefusal {
        Platform own = of(image);
        return asked(call).isPresent()
                        || own.architecture().isEmpty()
                        || Platform.here().runs(own)
                ? Optional.empty()
                : Optional.of(
                        "The requested image's platform (%s) does not match the detected host platform (%s) and no specific platform was requested"
                                .formatted(Printable.line(own.toString()), Platform.here()));
    }
}
