package io.panal.node.engine.images;

import io.panal.api.text.Printable;
import io.panal.builder.dockerfile.BuildException;
import io.panal.builder.dockerfile.BuildPlatform;
import io.panal.containers.store.StoredImage;
import io.panal.http.Call;
import io.panal.http.HttpRefusal;
import io.panal.images.manifest.Platform;
import io.panal.node.host.ImageNames;
import java.util.Optional;

/// Parses a request's `--platform`, written as `OS`, `ARCHITECTURE` or `OS/ARCHITECTURE[/VARIANT]`, and checks
/// images against that platform.
public final class Platforms {
    private Platforms() {}

    /// Parses the `platform` query parameter; empty if the client leaves the choice to this host.
    ///
    /// @throws HttpRefusal with status 400 and containerd's message, which dockerd passes on, if the platform is
    ///     invalid
    public static Optional<Platform> requestedPlatform(Call call) throws HttpRefusal {
        try {
            return BuildPlatform.parse(call.query().text("platform"));
        } catch (BuildException wrong) {
            throw new HttpRefusal(400, String.valueOf(wrong.getMessage()));
        }
    }

    /// Returns the OS and architecture in an image's configuration.
    private static Platform of(StoredImage image) {
        return new Platform(
                image.configuration().operatingSystem(), image.configuration().architecture(), "");
    }

    /// Verifies that an image matches the requested platform, if the request specifies a platform.
    ///
    /// @throws HttpRefusal with status 404, after which Docker's client pulls the image again
    public static void check(Call call, StoredImage image, String name) throws HttpRefusal {
        Optional<Platform> requested = requestedPlatform(call);
        if (requested.isPresent()) {
            check(requested.get(), image, name);
        }
    }

    /// Fails with 404 if the image cannot run on the requested platform.
    static void check(Platform requested, StoredImage image, String name) throws HttpRefusal {
        Platform actual = of(image);
        if (!actual.architecture().isEmpty() && !requested.canRun(actual)) {
            throw new HttpRefusal(
                    404,
                    "image with reference %s was found but its platform (%s) does not match the specified platform (%s)"
                            .formatted(ImageNames.familiar(name), actual, requested));
        }
    }

    /// Returns Docker's warning that an image's platform differs from this host's; empty if the image can run
    /// here, or if the client requested a platform.
    public static Optional<String> warning(Call call, StoredImage image) throws HttpRefusal {
        Platform actual = of(image);
        return requestedPlatform(call).isPresent()
                        || actual.architecture().isEmpty()
                        || Platform.ofHost().canRun(actual)
                ? Optional.empty()
                : Optional.of(
                        "The requested image's platform (%s) does not match the detected host platform (%s) and no specific platform was requested"
                                .formatted(Printable.line(actual.toString()), Platform.ofHost()));
    }
}
