package io.panal.core.manager.control;

import com.fasterxml.jackson.annotation.JsonTypeInfo;
import java.util.List;

/// The result of a command. Users see the texts, which use Docker's words where Docker has the same message.
@JsonTypeInfo(use = JsonTypeInfo.Id.SIMPLE_NAME, include = JsonTypeInfo.As.WRAPPER_OBJECT)
public sealed interface Response {
    /// The command is committed.
    ///
    /// @param id the id of the created or changed object
    /// @param version the version of the state after the commit; every view with at least this version contains
    ///     the change
    record Done(String id, long version, List<String> warnings) implements Response {
        public Done {
            warnings = List.copyOf(warnings);
        }
    }

    /// The object does not exist (404).
    record Missing(String why) implements Response {}

    /// The name or port is already in use (409).
    record Conflict(String why) implements Response {}

    /// Another service has the name (409).
    record NameTaken(String why) implements Response {}

    /// The command is not allowed (403).
    record Denied(String why) implements Response {}

    /// The command is invalid (400).
    record Refused(String why) implements Response {}

    /// The command is based on an old version of the object (500, like Docker).
    record OutOfSequence(String why) implements Response {}

    /// The command is not supported (501).
    record Unsupported(String why) implements Response {}

    /// There is no leader, or the commit could not be confirmed (500 or 503).
    record Unavailable(String why) implements Response {}
}
