package io.panal.containers.plan;

import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import java.io.IOException;
import java.util.Objects;
import java.util.regex.Pattern;

/// A request about a container or image that failed. The message is for users.
public final class ContainersException extends IOException {
    private static final long serialVersionUID = 1L;

    /// How runc and the shim say that `clone` has failed; a dump of Go's stacks may follow.
    private static final Pattern PROCESS_LIMIT_PATTERN = Pattern.compile(
            "(?i)pthread_create failed|failed to create new OS thread|(fork|spawn|clone)[^\\n]{0,200}resource temporarily unavailable");

    /// The kind of failure.
    public enum Reason {
        /// The container, image or blob does not exist.
        MISSING,
        /// It already exists, or its state does not allow the request.
        CONFLICT,
        /// The request is invalid.
        INVALID,
        /// containerd does not respond; the request may succeed later.
        UNAVAILABLE,
        /// containerd or the runtime failed.
        FAILED
    }

    private final Reason reason;

    public ContainersException(Reason reason, String message) {
        super(message);
        this.reason = reason;
    }

    public ContainersException(StatusRuntimeException cause) {
        super(Crun.toRuncMessage(messageOf(cause.getStatus())), cause);
        this.reason = reasonOf(cause.getStatus().getCode());
    }

    public static ContainersException invalid(String message) {
        return new ContainersException(Reason.INVALID, message);
    }

    public static ContainersException missing(String message) {
        return new ContainersException(Reason.MISSING, message);
    }

    public static ContainersException conflict(String message) {
        return new ContainersException(Reason.CONFLICT, message);
    }

    public static ContainersException failure(String message) {
        return new ContainersException(Reason.FAILED, message);
    }

    /// The same kind of failure, with its context in front of the message.
    public ContainersException withContext(String context) {
        return new ContainersException(reason, context + ": " + text());
    }

    /// The reason, for users.
    public String text() {
        return Objects.requireNonNullElse(getMessage(), reason.toString());
    }

    public Reason reason() {
        return reason;
    }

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
