package io.panal.core.model;

import com.fasterxml.jackson.annotation.JsonValue;
import io.panal.core.text.Printable;
import java.time.Instant;
import java.util.List;
import java.util.Locale;
import java.util.Objects;

/// Something that is wrong, with what to do about it. A node reports those that it observes; it may be hostile, so
/// the texts are cut.
///
/// @param subject tells conditions of one kind apart, such as a container's name or a peer's id; may be empty
/// @param cause one sentence without a full stop
/// @param cure advice; a command in it stands between backticks
public record Condition(Kind kind, String subject, Severity severity, Instant since, String cause, String cure) {
    /// So many of one node are stored, the most severe ones first.
    public static final int OF_NODE_MAX = 20;

    private static final int SUBJECT_CHARACTERS_MAX = 200;
    private static final int TEXT_CHARACTERS_MAX = 1000;

    /// What was checked. Causes come before what usually follows from them.
    public enum Kind {
        DAEMON,
        RUNTIME,
        DISK,
        MEMORY,
        PROCESSES,
        CLOCK,
        PORTS,
        NETWORKS,
        MEMBERSHIP,
        CERTIFICATES,
        PEERS,
        LEADER,
        NODES,
        QUORUM,
        VOLUMES,
        ROUTES,
        SERVICES,
        BACKUP,
        ALERTS;

        @JsonValue
        public String word() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    /// The worst first.
    public enum Severity {
        /// Something does not work now.
        CRITICAL,
        /// Somebody must look soon.
        WARNING,
        /// It may be meant so, or cannot be observed. It raises no alert.
        NOTE;

        @JsonValue
        public String word() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    public Condition {
        Objects.requireNonNull(kind, "a condition needs a kind");
        Objects.requireNonNull(severity, "a condition needs a severity");
        Objects.requireNonNull(since, "a condition needs a time");
        subject = Printable.line(subject, SUBJECT_CHARACTERS_MAX);
        cause = Printable.line(cause, TEXT_CHARACTERS_MAX);
        cure = Printable.line(cure, TEXT_CHARACTERS_MAX);
    }

    /// Without subject and time, as are the next two.
    public static Condition critical(Kind kind, String cause, String cure) {
        return new Condition(kind, "", Severity.CRITICAL, Instant.EPOCH, cause, cure);
    }

    public static Condition warning(Kind kind, String cause, String cure) {
        return new Condition(kind, "", Severity.WARNING, Instant.EPOCH, cause, cure);
    }

    public static Condition note(Kind kind, String cause, String cure) {
        return new Condition(kind, "", Severity.NOTE, Instant.EPOCH, cause, cure);
    }

    public Condition withSubject(String next) {
        return new Condition(kind, next, severity, since, cause, cure);
    }

    public Condition withSince(Instant next) {
        return new Condition(kind, subject, severity, next, cause, cure);
    }

    public Condition withCause(String next) {
        return new Condition(kind, subject, severity, since, next, cure);
    }

    /// The same as long as the condition lasts, although its texts may change.
    public String key() {
        return kind.word() + (subject.isEmpty() ? "" : "/" + subject);
    }

    /// Whether a new task would probably not work on a node with this condition.
    public boolean hindersTasks() {
        return severity == Severity.CRITICAL
                && List.of(Kind.DAEMON, Kind.RUNTIME, Kind.DISK, Kind.MEMORY, Kind.PROCESSES, Kind.PEERS)
                        .contains(kind);
    }
}
