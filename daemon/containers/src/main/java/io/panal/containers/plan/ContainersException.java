package io.panal.containers.plan;

import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import java.io.IOException;
import java.util.Objects;
import java.util.regex.Pattern;

/// Signals a failed operation on a container or image. The message is for users.
public final class ContainersException extends IOException {
    private static final long serialVersionUID = 1L;

    /// Matches the messages with which runc and the shim report a failed `clone`. A dump of Go's stacks may
    /// follow.
    private static final Pattern PROCESS_LIMIT_PATTERN = Pattern.compile(
            "(?i)pthread_create failed|failed to create new OS thread|(fork|spawn|clone)[^\\n]{0,200}resource temporarily unavailable");

    /// The category of a failed container or image operation.
    public enum Reason {
        /// The container, image or blob does not exist.
        MISSING,
        /// The object already exists, or the object's state does not allow the request.
        CONFLICT,
        /// The request has an invalid argument.
        INVALID,
        /// A temporary failure, because containerd does not respond; a retry may succeed.
        UNAVAILABLE,
        /// An internal failure of containerd or the runtime.
        FAILED
    }

    /// The failure's category, such as missing, conflict or invalid.
    private final Reason reason;

    /// Creates an exception with a failure category and a message for users.
    public ContainersException(Reason reason, String message) {
        super(message);
        this.reason = reason;
    }

    /// Converts a gRPC error from containerd to a failure category and a message for users.
    public ContainersException(StatusRuntimeException cause) {
        super(Crun.toRuncMessage(messageOf(cause.getStatus())), cause);
        this.reason = reasonOf(cause.getStatus().getCode());
    }

    /// Creates the exception for a request with an invalid argument.
    public static ContainersException invalid(String message) {
        return new ContainersException(Reason.INVALID, message);
    }

    /// Creates the exception for a container, image or blob that does not exist.
    public static ContainersException missing(String message) {
        return new ContainersException(Reason.MISSING, message);
    }

    /// Creates the exception for a request that conflicts with an existing object or state.
    public static ContainersException conflict(String message) {
        return new ContainersException(Reason.CONFLICT, message);
    }

    /// Creates the exception for a general failure, such as an error of containerd or the runtime.
    public static ContainersException failure(String message) {
        return new ContainersException(Reason.FAILED, message);
    }

    /// Returns an exception of the same category, with the context prefixed to the message.
    public ContainersException withContext(String context) {
        return new ContainersException(reason, context + ": " + text());
    }

    /// Returns the error message for users, which is never null.
    public String text() {
        return Objects.requireNonNullElse(getMessage(), reason.toString());
    }

    /// Returns the failure's category, such as missing, conflict or invalid.
    public Reason reason() {
        return reason;
    }

    /// Converts containerd's gRPC error to a message for users, with advice for process limits and timeouts.
    private static String messageOf(Status status) {
        String description = status.getDescription();
        if (description != null && PROCESS_LIMIT_PATTERN.matcher(description).find()) {
            return "no process can be started: the container or this host has reached its limit of processes; see `panal doctor`";
        }
        if (status.getCode() == Status.Code.DEADLINE_EXCEEDED) {
            return "containerd has not responded in time; see `panal doctor`";
        }
        // containerd adds an internal path at the beginning and the kind of error at the end, which do not help
        // users.
        return description == null
                ? "containerd: " + status.getCode()
                : description.replaceAll("^mount callback failed on [^:]*: |: unknown$", "");
    }

    /// Maps a gRPC status code from containerd to a failure category.
    private static Reason reasonOf(Status.Code code) {
        return switch (code) {
            case NOT_FOUND -> Reason.MISSING;
            case ALREADY_EXISTS, FAILED_PRECONDITION, ABORTED -> Reason.CONFLICT;
            case INVALID_ARGUMENT, OUT_OF_RANGE -> Reason.INVALID;
            case UNAVAILABLE, DEADLINE_EXCEEDED, CANCELLED -> Reason.UNAVAILABLE;
            case OK,
                    UNKNOWN,
                    PERMISSION_DENIED,
                    RESOURCE_EXHAUSTED,
                    UNIMPLEMENTED,
                    INTERNAL,
                    DATA_LOSS,
                    UNAUTHENTICATED -> Reason.FAILED;
        };
    }
}
