package io.panal.client.engine;

import io.panal.api.reason.ConflictText;
import io.panal.api.reason.StoredSentences;
import java.io.IOException;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/// Signals that the daemon responded with an HTTP error status.
public final class RefusedException extends IOException {
    private static final long serialVersionUID = 1L;

    /// What precedes the sentence in an error of the swarm, which Docker words as gRPC does.
    private static final String DESCRIPTION_MARK = " desc = ";

    /// The HTTP status of the daemon's response, 400 to 599.
    private final int status;
    /// The daemon's error message, without the `Error response from daemon` prefix.
    private final String reason;

    RefusedException(int status, String reason) {
        super("Error response from daemon: " + reason);
        this.status = status;
        this.reason = reason;
    }

    /// Returns the daemon's error message, without the `Error response from daemon` prefix.
    public String reason() {
        return reason;
    }

    /// Returns the HTTP status, 400 to 599.
    public int status() {
        return status;
    }

    /// The categories of daemon errors that commands react to. The Engine API has no error codes, only Docker's
    /// messages, and this enum is the only place that parses the messages.
    public enum Kind {
        /// The swarm has no leader at the moment, or the leader is busy.
        UNAVAILABLE("does not have a leader", "deadline exceeded", "code = Unavailable", "try again$"),
        /// The node is a worker or is locked, so a retry does not help.
        NO_MANAGER("swarm manager", "needs to be unlocked"),
        /// The object has changed since the client read the version in the request.
        OUT_OF_SEQUENCE("update out of sequence"),
        /// The update would change the content of a secret or config.
        CONTENT_CHANGED("only updates to Labels are allowed"),
        /// The daemon cannot choose an IP address to advertise.
        NO_ADDRESS("could not choose an IP address to advertise", "could not find the system's IP address"),
        /// A daemon error whose message matches no other category.
        OTHER;

        /// Matches the daemon's error messages of this category.
        private final Pattern messagePattern;

        Kind(String... words) {
            this.messagePattern = Pattern.compile(String.join("|", words));
        }

        /// Classifies a daemon's error message.
        public static Kind of(String reason) {
            return Stream.of(values())
                    .filter(kind -> kind.messagePattern.matcher(reason).find())
                    .findFirst()
                    .orElseThrow();
        }
    }

    /// Classifies the error by message. An unrecognized error with status 503 counts as `UNAVAILABLE`.
    public Kind kind() {
        Kind kind = Kind.of(reason);
        return kind == Kind.OTHER && status == 503 ? Kind.UNAVAILABLE : kind;
    }

    /// Returns the name of the service that already uses the requested port, if the error is a port conflict.
    public Optional<String> portHolder() {
        int description = reason.lastIndexOf(DESCRIPTION_MARK);
        return ConflictText.findHolder(StoredSentences.recover(
                description < 0 ? reason : reason.substring(description + DESCRIPTION_MARK.length())));
    }

    /// Returns whether the status is 404: the object does not exist, or the daemon lacks the endpoint.
    public boolean isNotFound() {
        return status == 404;
    }
}
