package io.panal.client.engine;

import java.io.IOException;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/// The daemon answered with an error.
public final class RefusedException extends IOException {
    private static final long serialVersionUID = 1L;

    private final int status;
    private final String reason;

    RefusedException(int status, String reason) {
        super("Error response from daemon: " + reason);
        this.status = status;
        this.reason = reason;
    }

    /// The daemon's words.
    public String reason() {
        return reason;
    }

    /// The HTTP status, 400 to 599.
    public int status() {
        return status;
    }

    /// The refusals on which commands decide. The Engine API has no code for them, only Docker's words, and this is
    /// the one place that reads these.
    public enum Kind {
        /// There is no leader at the moment, or it is busy.
        UNAVAILABLE("does not have a leader", "deadline exceeded", "code = Unavailable", "try again$"),
        /// The node is a worker or is locked, which does not pass by itself.
        NO_MANAGER("swarm manager", "needs to be unlocked"),
        /// The object has a newer version than the one that was read.
        OUT_OF_SEQUENCE("update out of sequence"),
        /// The update would change the content of a secret or config.
        CONTENT_CHANGED("only updates to Labels are allowed"),
        /// The daemon cannot choose the address that it advertises.
        NO_ADDRESS("could not choose an IP address to advertise", "could not find the system's IP address"),
        OTHER;

        private final Pattern messagePattern;

        Kind(String... words) {
            this.messagePattern = Pattern.compile(String.join("|", words));
        }
    }

    public Kind kind() {
        Kind kind = Stream.of(Kind.values())
                .filter(candidate -> candidate.messagePattern.matcher(reason).find())
                .findFirst()
                .orElseThrow();
        return kind == Kind.OTHER && status == 503 ? Kind.UNAVAILABLE : kind;
    }

    /// The service that has the port for which another one was refused.
    public Optional<String> portHolder() {
        Matcher holder = Pattern.compile("in use by service '([^']+)'").matcher(reason);
        return holder.find() ? Optional.of(holder.group(1)) : Optional.empty();
    }

    public boolean isNotFound() {
        return status == 404;
    }
}
