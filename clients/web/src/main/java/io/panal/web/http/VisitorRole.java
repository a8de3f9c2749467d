package io.panal.web.http;

import com.fasterxml.jackson.annotation.JsonProperty;

/// The server-wide permissions of a visitor, which apply without the key of a playground session. A teacher may do
/// everything, and a student may create sessions.
public enum VisitorRole {
    /// Everything.
    @JsonProperty("teacher")
    TEACHER,
    /// Create sessions.
    @JsonProperty("student")
    STUDENT,
    @JsonProperty("none")
    NONE;

    /// Returns whether this role may create playground sessions, as teachers and students may.
    public boolean canCreateSessions() {
        return this != NONE;
    }
}
