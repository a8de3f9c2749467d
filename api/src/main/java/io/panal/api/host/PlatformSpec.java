package io.panal.api.host;

import com.fasterxml.jackson.annotation.JsonProperty;

/// An image's platform, in the JSON format of the parameter `platform`.
///
/// Source: opencontainers/image-spec, `image-index.md`.
@GoName("v1.Platform")
public record PlatformSpec(
        @JsonProperty("os") String os,
        @JsonProperty("architecture") String architecture,
        @JsonProperty("variant") String variant) {
    @Override
    public String toString() {
        return os + "/" + architecture + (variant.isEmpty() ? "" : "/" + variant);
    }
}
