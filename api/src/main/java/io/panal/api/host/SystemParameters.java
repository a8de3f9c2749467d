package io.panal.api.host;

import java.util.List;

/// Groups the query parameters of the Engine API's requests about the whole host.
public final class SystemParameters {
    private SystemParameters() {}

    /// The query parameters of `GET /system/df`, which reports disk usage.
    ///
    /// @param types the object types to report: `container`, `image`, `volume` and `build-cache`; empty for all
    /// @param verbose a boolean as a string (see [Boolean#parseBoolean]); empty for the older response format
    public record Usage(
            @Parameter(value = "type", since = 42) List<String> types,
            @Parameter(since = 52) String verbose) {}
}
