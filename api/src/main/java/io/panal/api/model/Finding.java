package io.panal.api.model;

import io.panal.api.model.Condition.Kind;
import io.panal.api.model.Condition.Severity;
import io.panal.api.reason.Reason;
import io.panal.api.reason.StoredSentences;
import java.time.Instant;

/// A fault that the leader has found. Unlike a node's [Condition] it is never stored, so it keeps its reasons.
///
/// @param subject the affected item, which distinguishes findings of the same kind; may be empty
public record Finding(Kind kind, String subject, Severity severity, Instant since, Reason cause, Reason remedy) {
    /// Converts a condition that a node has reported.
    public static Finding of(Condition condition) {
        return new Finding(
                condition.kind(),
                condition.subject(),
                condition.severity(),
                condition.since(),
                StoredSentences.recover(condition.cause()),
                StoredSentences.recover(condition.cure()));
    }

    /// Creates a critical finding, with no subject or start time yet.
    public static Finding critical(Kind kind, Reason cause, Reason remedy) {
        return new Finding(kind, "", Severity.CRITICAL, Instant.EPOCH, cause, remedy);
    }

    /// Creates a warning, with no subject or start time yet.
    public static Finding warning(Kind kind, Reason cause, Reason remedy) {
        return new Finding(kind, "", Severity.WARNING, Instant.EPOCH, cause, remedy);
    }

    /// Creates a note, with no subject or start time yet.
    public static Finding note(Kind kind, Reason cause, Reason remedy) {
        return new Finding(kind, "", Severity.NOTE, Instant.EPOCH, cause, remedy);
    }

    /// Returns a copy that names the affected item.
    public Finding withSubject(String next) {
        return new Finding(kind, next, severity, since, cause, remedy);
    }

    /// Returns a copy with the time at which the fault began.
    public Finding withSince(Instant next) {
        return new Finding(kind, subject, severity, next, cause, remedy);
    }

    /// Returns a copy with another description of the fault.
    public Finding withCause(Reason next) {
        return new Finding(kind, subject, severity, since, next, remedy);
    }

    /// Returns the finding in English, with the limits of a condition.
    Condition toCondition() {
        return new Condition(kind, subject, severity, since, cause.sentence(), remedy.sentence());
    }
}
