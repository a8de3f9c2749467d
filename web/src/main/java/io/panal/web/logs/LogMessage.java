package io.panal.web.logs;

/// One line of JSON in the answer to `GET logs`.
sealed interface LogMessage {
    /// A line, or a part of a long one: only the last part ends with a line end.
    record Piece(Origin from, String time, boolean isError, String text) implements LogMessage {}

    /// The ids of what has printed a line.
    record Origin(String service, String task, String node) {}

    /// Some lines cannot be read; the others go on.
    ///
    /// @param missing the engine's reason
    record Missing(String missing) implements LogMessage {}

    /// A followed log has broken off. This is the last message: the client asks again.
    record Broken(String broken) implements LogMessage {}

    /// Tells a quiet log from a dead connection.
    ///
    /// @param alive the server's time, in milliseconds since 1970
    record Alive(long alive) implements LogMessage {}

    /// All has been sent.
    record End(boolean end) implements LogMessage {}
}
