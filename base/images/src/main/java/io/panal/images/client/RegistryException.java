package io.panal.images.client;

import io.panal.api.reason.PullText;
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

/// Signals that a registry rejected a request or could not be reached. The message matches docker's.
public final class RegistryException extends IOException {
    @Serial
    private static final long serialVersionUID = 1;

    /// The code of Panal's own refusal to ask a registry that demands a password without one.
    static final String NO_LOGIN = "NO_LOGIN";

    /// The categories of registry failures that callers handle differently.
    public enum Kind {
        /// The manifest, blob or repository does not exist.
        MISSING,
        /// The credentials are missing or invalid, or do not permit the operation.
        DENIED,
        /// The registry did not respond in time, or has an internal error; a retry may help.
        UNREACHABLE,
        /// The request or the response is invalid; a retry does not help.
        REFUSED
    }

    /// The category of the failure, which indicates whether a retry may help.
    private final Kind kind;
    /// The registry's error code, such as `MANIFEST_UNKNOWN`; empty if there is none.
    private final String code;

    /// The description of the request that the message begins with; empty if the message names no request.
    private String request = "";
    /// Whether no server has responded since the operation began.
    private boolean isSilent;

    RegistryException(Kind kind, String code, String message) {
        super(message);
        this.kind = kind;
        this.code = code;
    }

    /// Creates a permanent failure for an invalid request or response.
    public static RegistryException invalid(String message) {
        return new RegistryException(Kind.REFUSED, "", message);
    }

    /// Creates a failure for a manifest, blob or repository that does not exist.
    public static RegistryException missing(String message) {
        return new RegistryException(Kind.MISSING, "", message);
    }

    /// Creates a transient failure for a registry that did not respond, with the message `REQUEST: REASON`.
    static RegistryException unreachable(String request, String reason) {
        RegistryException failure = unreachable(request + ": " + reason);
        failure.request = request;
        return failure;
    }

    /// Creates a transient failure for a registry that did not respond.
    static RegistryException unreachable(String message) {
        var failure = new RegistryException(Kind.UNREACHABLE, "", message);
        failure.isSilent = true;
        return failure;
    }

    /// Returns the category of the failure, which indicates for example whether a retry may help.
    public Kind kind() {
        return kind;
    }

    /// Returns whether no registry has responded at all, as on a host without internet. A rate limit, a server's
    /// error, a wrong certificate and a connection that breaks after a response all make this false.
    public boolean isSilent() {
        return isSilent && !isLocalMisconfiguration();
    }

    /// Returns a copy which records that a registry or a mirror has responded before this failure.
    public RegistryException afterResponse() {
        RegistryException copy = withMessage(String.valueOf(getMessage()));
        copy.isSilent = false;
        return copy;
    }

    /// Returns whether the registry has received a different number of bytes of an upload than the sender assumed.
    boolean isUploadOffsetMismatch() {
        return List.of("BLOB_UPLOAD_INVALID", "RANGE_INVALID").contains(code);
    }

    /// Returns whether the registry responded with `TOOMANYREQUESTS`, which asks the client to retry later.
    public boolean isRateLimited() {
        return code.equals("TOOMANYREQUESTS");
    }

    /// Returns whether a server responded, but this host's certificates or proxy credentials are wrong for that
    /// server.
    public boolean isLocalMisconfiguration() {
        return getCause() instanceof SettingsException
                || (getCause() instanceof RegistryException inner && inner.isLocalMisconfiguration());
    }

    /// Returns the HTTP status with which docker's Engine API reports this failure: 404, 401 or 500.
    public int status() {
        return switch (kind) {
            case MISSING -> 404;
            // After a pull's 401, docker 28.2 asks for a login to Docker Hub, and hides the message.
            case DENIED -> code.equals(NO_LOGIN) ? 500 : code.equals("DENIED") ? 404 : 401;
            case UNREACHABLE, REFUSED -> 500;
        };
    }

    /// Returns a copy whose message has the prefix that `docker pull` uses for this error, such as "manifest for
    /// IMAGE not found".
    public RegistryException withPullPrefix(Reference reference) {
        String message = switch (code) {
            case "MANIFEST_UNKNOWN" -> PullText.MANIFEST_NOT_FOUND.format(reference.familiar(), getMessage());
            case "NAME_UNKNOWN" -> PullText.REPOSITORY_NOT_FOUND.format(reference.familiarName(), getMessage());
            case "DENIED" -> PullText.PULL_DENIED.format(reference.familiarName(), getMessage());
            default -> String.valueOf(getMessage());
        };
        return withMessage(message);
    }

    /// Returns a copy with advice for the user appended to the message.
    public RegistryException withAdvice(String advice) {
        return withMessage(getMessage() + "; " + advice);
    }

    private RegistryException withMessage(String message) {
        RegistryException copy = new RegistryException(kind, code, message);
        copy.request = request;
        copy.isSilent = isSilent;
        copy.initCause(this);
        return copy;
    }

    /// Returns a copy whose message begins with the description of the request, or this exception if the prefix is
    /// already present.
    RegistryException withRequestPrefix(String request) {
        if (this.request.equals(request)) {
            return this;
        }
        RegistryException copy = withMessage(request + ": " + getMessage());
        copy.request = request;
        return copy;
    }

    /// Converts a registry's error response to an exception with docker's message.
    ///
    /// @param isOutOfScope whether the registry reported `insufficient_scope`, which docker shows as "denied"
    static RegistryException of(int status, byte[] body, boolean isOutOfScope) {
        if (status == 401 && isOutOfScope) {
            return new RegistryException(Kind.DENIED, "DENIED", "denied: requested access to the resource is denied");
        }
        Optional<RegistryException> reportedError = errors(body).stream()
                .findFirst()
                .map(error -> of(status, error.path("code").asString("UNKNOWN"), errorMessage(error)));
        return reportedError.orElseGet(() -> switch (status) {
            case 401 -> of(status, "UNAUTHORIZED", details(body).orElse("authentication required"));
            case 403 -> of(status, "DENIED", details(body).orElse("requested access to the resource is denied"));
            case 404 -> of(status, "NOT_FOUND", PullText.REGISTRY_RESPONDS_404.format());
            case 429 -> of(status, "TOOMANYREQUESTS", "too many requests");
            default ->
                new RegistryException(
                        status >= 500 ? Kind.UNREACHABLE : Kind.REFUSED,
                        "",
                        "received unexpected HTTP status: " + status
                                + details(body).map(": "::concat).orElse(""));
        });
    }

    /// Returns whether the body of an error response says what is wrong.
    static boolean hasReason(byte[] body) {
        return !errors(body).isEmpty() || details(body).isPresent();
    }

    /// Creates a failure from an HTTP status and a registry error code, such as `MANIFEST_UNKNOWN`.
    private static RegistryException of(int status, String code, String message) {
        Kind kind = switch (code) {
            case "MANIFEST_UNKNOWN", "NAME_UNKNOWN", "BLOB_UNKNOWN", "NOT_FOUND" -> Kind.MISSING;
            case "DENIED", "UNAUTHORIZED" -> Kind.DENIED;
            default -> status >= 500 || status == 429 ? Kind.UNREACHABLE : Kind.REFUSED;
        };
        String words = code.toLowerCase(Locale.ROOT).replace('_', ' ');
        // All that GHCR says is "denied".
        return new RegistryException(
                kind, code, kind == Kind.DENIED && words.equals(message) ? words : words + ": " + message);
    }

    /// Returns the `message` of an entry in a registry's error response, or "no reason given".
    private static String errorMessage(JsonNode error) {
        String message = error.path("message").asString("");
        return message.isEmpty() ? "no reason given" : message;
    }

    /// Returns the `errors` array of a registry's response body; empty if the body is not JSON.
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

    /// Returns the details of a token server's error, such as `{"details": "incorrect username or password"}`.
    private static Optional<String> details(byte[] body) {
        try {
            String details = JsonMapper.shared().readTree(body).path("details").asString("");
            return details.isEmpty() ? Optional.empty() : Optional.of(details);
        } catch (JacksonException notJson) {
            return Optional.empty();
        }
    }
}
