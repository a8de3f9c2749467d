package io.panal.node.engine.images;

import io.panal.api.host.PlatformSpec;
import io.panal.containers.store.StoredImage;
import io.panal.http.HttpRefusal;
import io.panal.images.manifest.Platform;
import java.util.List;

/// Validates the platforms that a client requests against a stored image, which has a single platform.
final class RequestedPlatforms {
    private RequestedPlatforms() {}

    /// Verifies that an image provides every requested platform.
    ///
    /// @param name the image's name, for the error message
    /// @throws HttpRefusal with status 404 and dockerd's message if the image has another platform
    static void require(StoredImage image, String name, Iterable<PlatformSpec> requested) throws HttpRefusal {
        for (PlatformSpec spec : requested) {
            if (!toPlatform(spec).canRun(platformOf(image))) {
                throw new HttpRefusal(
                        404,
                        "image with reference %s was found but does not provide the specified platform (%s)"
                                .formatted(name, spec));
            }
        }
    }

    /// Converts a platform from a request to a [Platform].
    ///
    /// @throws HttpRefusal with status 400 if the OS or the architecture is missing
    static Platform toPlatform(PlatformSpec requested) throws HttpRefusal {
        if (requested.os().isEmpty() || requested.architecture().isEmpty()) {
            throw new HttpRefusal(400, "both OS and Architecture must be provided");
        }
        return new Platform(requested.os(), requested.architecture(), requested.variant());
    }

    static Platform platformOf(StoredImage image) {
        return new Platform(
                image.configuration().operatingSystem(), image.configuration().architecture(), "");
    }

    /// Rejects a request for several platforms, with status 400. API versions before 1.52 lack that feature, and
    /// this host stores a single platform of each image.
    ///
    /// @param apiSupportsMultiple whether the client's API version has the feature, which selects the message
    static void rejectMultiple(List<PlatformSpec> requested, boolean apiSupportsMultiple) throws HttpRefusal {
        if (requested.size() > 1) {
            throw new HttpRefusal(
                    400,
                    apiSupportsMultiple
                            ? "multi-platform images are not supported: specify one platform"
                            : "multiple platform parameters not supported");
        }
    }
}
