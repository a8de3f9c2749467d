package io.panal.images.client;

import io.panal.images.outside.SettingsException;
import io.panal.images.reference.Reference;
import java.io.IOException;
import java.io.Serial;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/// A registry refused a request or could not be reached. The message is docker's.
public final class RegistryException extends IOException {
    @Serial
    private static final long serialVersionUID = 1;

    /// The reason, as far as callers handle it differently.
    public enum Kind {
        /// The manifest, blob or repository does not exist.
        MISSING,
        /// The user is not allowed to do this.
        DENIED,
        /// There was no answer in time, or the registry has an internal error; repeating the request may help.
        UNREACHABLE,
        /// Request or answer are invalid; repeating the request does not help.
        REFUSED
    }

    private final Kind kind;
    private final String code;

    /// The request that the message names; empty for none.
    private String request = "";

    RegistryException(Kind kind, String code, String message) {
        super(message);
        this.kind = kind;
        this.code = code;
    }

    /// Request or answer are invalid.
    public static RegistryException invalid(String message) {
        return new RegistryException(Kind.REFUSED, "", message);
    }

    /// Something does not exist.
    public static RegistryException missing(String message) {
        return new RegistryException(Kind.MISSING, "", message);
    }

    static RegistryException unreachable(String request, String reason) {
        RegistryException failure = unreachable(request + ": " + reason);
        failure.request = request;
        return failure;
    }

    static RegistryException unreachable(String message) {
        return new RegistryException(Kind.UNREACHABLE, "", message);
    }

    /// The reason, as far as callers handle it differently.
    public Kind kind() {
        return kind;
    }

    /// Whether the registry has another number of bytes of an upload than the sender assumed.
    boolean isUploadOffsetMismatch() {
        return code.equals("BLOB_UPLOAD_INVALID") || code.equals("RANGE_INVALID");
    }

    /// Whether the registry asks to try again later.
    public boolean isRateLimited() {
        return code.equals("TOOMANYREQUESTS");
    }

    /// Whether a server has answered, but this host's certificates or its proxy's login do not fit.
    public boolean isLocalMisconfiguration() {
        return getCause() instanceof SettingsException
                || (getCause() instanceof RegistryException inner && inner.isLocalMisconfiguration());
    }

    /// The status with which docker's Engine API answers.
    public int status() {
        return switch (kind) {
            case MISSING -> 404;
            case DENIED -> code.equals("DENIED") ? 404 : 401;
            case UNREACHABLE, REFUSED -> 500;
        };
    }

    /// The same failure with the prefix of `docker pull`.
    public RegistryException withPullPrefix(Reference reference) {
        String prefix = switch (code) {
            case "MANIFEST_UNKNOWN" -> "manifest for %s not found: ".formatted(reference.familiar());
            case "NAME_UNKNOWN" -> "repository %s not found: ".formatted(reference.familiarName());
            case "DENIED" ->
                "pull access denied for %s, repository does not exist or may require 'docker login': "
                        .formatted(reference.familiarName());
            default -> "";
        };
        RegistryException copy = new RegistryException(kind, code, prefix + getMessage());
        copy.initCause(this);
        return copy;
    }

    /// The same failure, followed by what the user can do.
    public RegistryException withAdvice(String advice) {
        RegistryException copy = new RegistryException(kind, code, getMessage() + "; " + advice);
        copy.request = request;
        copy.initCause(this);
        return copy;
    }

    /// The same failure with its request as prefix, unless it already has one.
    RegistryException withRequestPrefix(String request) {
        if (this.request.equals(request)) {
            return this;
        }
        RegistryException copy = new RegistryException(kind, code, request + ": " + getMessage());
        copy.request = request;
        copy.initCause(this);
        return copy;
    }

    /// Reads a registry's error answer.
    ///
    /// @param isOutOfScope the registry answered `insufficient_scope`, for which docker says denied
    static RegistryException of(int status, byte[] body, boolean isOutOfScope) {
        if (status == 401 && isOutOfScope) {
            return new RegistryException(Kind.DENIED, "DENIED", "denied: requested access to the resource is denied");
        }
        Optional<RegistryException> reportedError = errors(body).stream()
                .findFirst()
                .map(error -> of(status, error.path("code").asString("UNKNOWN"), errorMessage(error)));
        return reportedError.orElseGet(() -> switch (status) {
            case 401 -> of(status, "UNAUTHORIZED", "authentication required");
            case 403 -> of(status, "DENIED", "requested access to the resource is denied");
            case 404 -> of(status, "NOT_FOUND", "the registry responded with 404 Not Found");
            case 429 -> of(status, "TOOMANYREQUESTS", "too many requests");
            default ->
                new RegistryException(
                        status >= 500 ? Kind.UNREACHABLE : Kind.REFUSED,
                        "",
                        "received unexpected HTTP status: " + status + detailsSuffix(body));
        });
    }

    private static RegistryException of(int status, String code, String message) {
        Kind kind = switch (code) {
            case "MANIFEST_UNKNOWN", "NAME_UNKNOWN", "BLOB_UNKNOWN", "NOT_FOUND" -> Kind.MISSING;
            case "DENIED", "UNAUTHORIZED" -> Kind.DENIED;
            default -> status >= 500 || status == 429 ? Kind.UNREACHABLE : Kind.REFUSED;
        };
        return new RegistryException(kind, code, code.toLowerCase(Locale.ROOT).replace('_', ' ') + ": " + message);
    }

    private static String errorMessage(JsonNode error) {
        String message = error.path("message").asString("");
        return message.isEmpty() ? "no reason given" : message;
    }

    private static List<JsonNode> errors(byte[] body) {
        try {
            return List.copyOf(JsonMapper.shared()
                    .readTree(body)
                    .path("errors")
                    .valueStream()
                    .toList());
        } catch (JacksonException notJson) {
            return List.of();
        }
    }

    /// Token servers answer `{"details": "incorrect username or password"}`.
    private static String detailsSuffix(byte[] body) {
        try {
            String details = JsonMapper.shared().readTree(body).path("details").asString("");
            return details.isEmpty() ? "" : ": " + details;
        } catch (JacksonException notJson) {
            return "";
        }
    }
}
