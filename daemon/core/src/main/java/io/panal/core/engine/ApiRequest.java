package io.panal.core.engine;

import io.panal.api.request.Query;

/// An Engine API request as plain data.
///
/// @param method the HTTP method in upper case
/// @param path the decoded path without the version prefix, beginning with `/`
/// @param body the request body; empty if none
/// @param registryAuth the `X-Registry-Auth` header; empty if absent
public record ApiRequest(String method, String path, Query query, String body, String registryAuth) {
    /// Creates a GET request from a path and a raw query string.
    public static ApiRequest get(String path, String query) {
        return new ApiRequest("GET", path, Query.parse(query), "", "");
    }

    /// Returns a copy of this request with a different body.
    public ApiRequest withBody(String other) {
        return new ApiRequest(method, path, query, other, registryAuth);
    }
}
