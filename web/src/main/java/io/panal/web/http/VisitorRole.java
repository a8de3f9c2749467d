package io.panal.web.http;

import com.fasterxml.jackson.annotation.JsonProperty;

/// What somebody may do without a session's key.
public enum VisitorRole {
    /// Everything.
    @JsonProperty("teacher")
    TEACHER,
    /// Create sessions.
    @JsonProperty("student")
    STUDENT,
    @JsonProperty("none")
    NONE;

    public boolean canCreateSessions() {
        return this != NONE;
    }
}
