package io.panal.core.manager.control;

import com.fasterxml.jackson.annotation.JsonTypeInfo;
import java.util.List;

/// The leader's response to a [Command]. The messages reach users, and use Docker's wording where Docker has the
/// same error.
@JsonTypeInfo(use = JsonTypeInfo.Id.SIMPLE_NAME, include = JsonTypeInfo.As.WRAPPER_OBJECT)
public sealed interface Response {
    /// Reports that the command has succeeded and is committed.
    ///
    /// @param id the ID of the created or changed object
    /// @param version the state version after the commit; every view with at least this version contains the
    ///     change
    record Done(String id, long version, List<String> warnings) implements Response {
        public Done {
            warnings = List.copyOf(warnings);
        }
    }

    /// Reports that an object in the command does not exist (HTTP 404).
    record Missing(String why) implements Response {}

    /// Reports that a name or port is already in use (HTTP 409).
    record Conflict(String why) implements Response {}

    /// Reports that another service already has the name (HTTP 409).
    record NameTaken(String why) implements Response {}

    /// Reports that the command is not permitted (HTTP 403).
    record Denied(String why) implements Response {}

    /// Reports that the command is invalid (HTTP 400).
    record Refused(String why) implements Response {}

    /// Reports that the command is based on a stale version of the object (HTTP 500, like Docker).
    record OutOfSequence(String why) implements Response {}

    /// Reports that the command is not supported (HTTP 501).
    record Unsupported(String why) implements Response {}

    /// Reports that no leader is available, or that the commit could not be confirmed (HTTP 500 or 503).
    record Unavailable(String why) implements Response {}
}
