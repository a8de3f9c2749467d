package io.panal.volumes.relay;

import java.util.Map;

/// A request in path style that a worker asks a manager to sign.
///
/// @param path the decoded path, which begins with the bucket
/// @param headers the headers, by their names in lower case
record S3Request(String method, String path, Map<String, String> query, Map<String, String> headers, String region) {
    S3Request {
        query = Map.copyOf(query);
        headers = Map.copyOf(headers);
    }

    /// A manager's response.
    ///
    /// @param url where to send the request; empty if the permit does not cover it
    record Signed(String url, Map<String, String> headers) {
        static final Signed REFUSED = new Signed("", Map.of());

        Signed {
            headers = Map.copyOf(headers);
        }
    }
}
