package io.panal.core.api;

/// A request of the Engine API.
///
/// @param method the HTTP method in capital letters
/// @param path the path without the version prefix, decoded, beginning with `/`
/// @param body empty if there is none
/// @param registryAuth the header `X-Registry-Auth`; empty if there is none
public record ApiRequest(String method, String path, Query query, String body, String registryAuth) {
    /// A GET request.
    public static ApiRequest get(String path, String query) {
        return new ApiRequest("GET", path, Query.parse(query), "", "");
    }

    /// The same request with another body.
    public ApiRequest withBody(String other) {
        return new ApiRequest(method, path, query, other, registryAuth);
    }
}
