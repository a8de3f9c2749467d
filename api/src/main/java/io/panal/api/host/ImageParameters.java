package io.panal.api.host;

import java.util.List;
import java.util.Optional;

/// The records for the query parameters of the image routes.
public final class ImageParameters {
    /// The error prefix for a malformed `platform` query parameter.
    static final String INVALID_PLATFORM = "failed to parse platform";

    private ImageParameters() {}

    /// The query parameters of `GET /images/json`.
    ///
    /// @param all whether to include intermediate images of builds
    /// @param manifests whether to include the available platforms
    /// @param filter a name pattern; API versions after 1.40 have only the filter `reference`
    public record Listing(
            boolean all,
            @Parameter(since = 47) boolean manifests,
            @Parameter(value = "shared-size", since = 42) boolean sharedSize,
            @Parameter(until = 40) String filter) {}

    /// The query parameters of `GET /images/X/json` (`docker image inspect`).
    public record Inspection(
            @Parameter(since = 48) boolean manifests,

            @Parameter(since = 49, errorPrefix = INVALID_PLATFORM)
            Optional<PlatformSpec> platform) {}

    /// The query parameters of `GET /images/X/history` (`docker history`).
    public record History(
            @Parameter(since = 48, errorPrefix = INVALID_PLATFORM)
            Optional<PlatformSpec> platform) {}

    /// The query parameters of `GET /images/get`, `GET /images/X/get` and `POST /images/load` (`docker save` and
    /// `docker load`).
    ///
    /// @param platforms the platforms to include; empty for all
    public record Archive(
            List<String> names,

            @Parameter(value = "platform", since = 48, errorPrefix = INVALID_PLATFORM)
            List<PlatformSpec> platforms) {}

    /// The query parameters of `POST /images/X/push` (`docker push`).
    public record Push(
            String tag,

            @Parameter(since = 46, errorPrefix = INVALID_PLATFORM)
            Optional<PlatformSpec> platform) {}

    /// The query parameters of `DELETE /images/X`.
    ///
    /// @param noprune whether to keep the intermediate images of the image's build
    public record Removal(
            boolean force,
            boolean noprune,

            @Parameter(since = 50, errorPrefix = INVALID_PLATFORM)
            List<PlatformSpec> platforms) {}
}
