package io.panal.core.host;

import java.util.List;
import java.util.Optional;

/// Parameters of requests for images.
public final class ImageParameters {
    static final String INVALID_PLATFORM = "failed to parse platform";

    private ImageParameters() {}

    /// `GET /images/json`.
    ///
    /// @param all       includes intermediate images of builds
    /// @param manifests includes the available platforms
    /// @param filter    a pattern for names; later versions have only `filters`
    public record Listing(
            boolean all,
            @Parameter(since = 47) boolean manifests,
            @Parameter(value = "shared-size", since = 42) boolean sharedSize,
            @Parameter(until = 40) String filter) {}

    /// `GET /images/X/json`.
    public record Inspection(
            @Parameter(since = 48) boolean manifests,
            @Parameter(since = 49, errorPrefix = INVALID_PLATFORM) Optional<PlatformSpec> platform) {}

    /// `GET /images/X/history`.
    public record History(
            @Parameter(since = 48, errorPrefix = INVALID_PLATFORM) Optional<PlatformSpec> platform) {}

    /// `GET /images/get`, `GET /images/X/get` and `POST /images/load`.
    ///
    /// @param platforms empty for all
    public record Archive(
            List<String> names,

            @Parameter(value = "platform", since = 48, errorPrefix = INVALID_PLATFORM)
            List<PlatformSpec> platforms) {}

    /// `POST /images/X/push`.
    public record Push(
            String tag,
            @Parameter(since = 46, errorPrefix = INVALID_PLATFORM) Optional<PlatformSpec> platform) {}

    /// `DELETE /images/X`.
    ///
    /// @param noprune keeps the intermediate images of its build
    public record Removal(
            boolean force,
            boolean noprune,
            @Parameter(since = 50, errorPrefix = INVALID_PLATFORM) List<PlatformSpec> platforms) {}
}
