package io.panal.node.engine.images;

import io.panal.containers.store.StoredImage;
import io.panal.core.text.Printable;
import io.panal.http.Call;
import io.panal.http.HttpRefusal;
import io.panal.images.manifest.Platform;
import io.panal.node.host.ImageNames;
import java.util.Optional;

/// `--platform`: the platform of an image, as `OS`, `ARCHITECTURE` or `OS/ARCHITECTURE[/VARIANT]`.
public final class Platforms {
    private Platforms() {}

    /// @return empty if the client leaves the choice to this host
    static Optional<Platform> asked(Call call) throws HttpRefusal {
        String text = call.query().text("platform");
        if (text.isEmpty()) {
            return Optional.empty();
        }
        if (!text.matches("[A-Za-z0-9_.-]+(/[A-Za-z0-9_.-]+){0,2}")) {
            throw new HttpRefusal(400, "\"%s\": cannot parse platform specifier: invalid argument".formatted(text));
        }
        Platform here = Platform.here();
        return Optional.of(text.equals(here.os()) ? here : Platform.parse(text, here));
    }

    private static Platform of(StoredImage image) {
        return new Platform(
                image.configuration().operatingSystem(), image.configuration().architecture(), "");
    }

    /// @throws HttpRefusal 404, after which Docker's client pulls the image again
    public static void check(Call call, StoredImage image, String name) throws HttpRefusal {
        Optional<Platform> asked = asked(call);
        Platform own = of(image);
        if (asked.isPresent() && !own.architecture().isEmpty() && !asked.get().runs(own)) {
            throw new HttpRefusal(
                    404,
                    "image with reference %s was found but its platform (%s) does not match the specified platform (%s)"
                            .formatted(ImageNames.familiar(name), own, asked.get()));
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
