package io.panal.images.registry;

import java.io.Serial;

/// Rejects a request to the registry server with an error code of the OCI distribution specification.
final class RegistryFailure extends Exception {
    @Serial
    private static final long serialVersionUID = 1;

    /// The error codes of the OCI distribution specification, each with an HTTP status and a description.
    enum Code {
        BLOB_UNKNOWN(404, "blob unknown to registry"),
        BLOB_UPLOAD_INVALID(416, "blob upload invalid"),
        BLOB_UPLOAD_UNKNOWN(404, "blob upload unknown to registry"),
        DENIED(403, "this registry is read-only here; the swarm's registry accepts `docker push` on a manager"),
        DIGEST_INVALID(400, "provided digest did not match uploaded content"),
        /// A pushed manifest refers to a blob or manifest that the repository lacks.
        MANIFEST_BLOB_UNKNOWN(400, "blob unknown to registry"),
        MANIFEST_INVALID(400, "manifest invalid"),
        MANIFEST_UNKNOWN(404, "manifest unknown"),
        NAME_INVALID(400, "invalid repository name"),
        NAME_UNKNOWN(404, "repository name not known to registry"),
        PAGINATION_NUMBER_INVALID(400, "invalid number of results requested"),
        RANGE_INVALID(416, "requested range not satisfiable"),
        SIZE_INVALID(413, "content is too large"),
        TAG_INVALID(400, "manifest tag did not match URI"),
        TOOMANYREQUESTS(429, "too many requests"),
        /// A mirror could not get an image that may exist.
        UNAVAILABLE(502, "the mirror could not get the image"),
        UNSUPPORTED(405, "the operation is unsupported"),
        NOT_FOUND(404, "no such path");

        /// The HTTP status of a response with this error code.
        final int status;
        /// The `message` of the JSON error response.
        final String description;

        Code(int status, String description) {
            this.status = status;
            this.description = description;
        }
    }

    /// The OCI error code, which determines the response's HTTP status.
    private final Code code;
    /// The `detail` of the error response: the offending digest or name, or a reason.
    private final String detail;

    RegistryFailure(Code code, String detail) {
        super(code.description + ": " + detail);
        this.code = code;
        this.detail = detail;
    }

    /// Returns the OCI error code, which determines the response's HTTP status.
    Code code() {
        return code;
    }

    /// Returns the `detail` field of the error response: the offending digest or name, or a reason.
    String detail() {
        return detail;
    }
}
