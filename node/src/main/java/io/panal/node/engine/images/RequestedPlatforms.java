package io.panal.node.engine.images;

import io.panal.containers.store.StoredImage;
import io.panal.core.host.PlatformSpec;
import io.panal.http.HttpRefusal;
import io.panal.images.manifest.Platform;
import java.util.List;

/// Checks the platforms that a client asks for against a stored image, which has a single platform.
final class RequestedPlatforms {
    private RequestedPlatforms() {}

    /// @param name the image's name for messages
    /// @throws HttpRefusal 404 with dockerd's message if the image has another platform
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

    /// @throws HttpRefusal 400 if the platform is incomplete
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

    /// @throws HttpRefusal 400 for more than one platform: API versions before 1.52 do not have that, and this host
    ///   stores only one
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
