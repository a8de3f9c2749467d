package io.panal.web.logs;

/// One message of the newline-delimited JSON response to `GET logs`.
sealed interface LogMessage {
    /// A log line, or a fragment of a long line. Only the last fragment ends with a newline.
    ///
    /// @param isError whether the text came from stderr
    record Piece(Origin from, String time, boolean isError, String text) implements LogMessage {}

    /// The ids of the service, task and node that produced a log line.
    record Origin(String service, String task, String node) {}

    /// Reports that some log lines are unavailable. The stream continues with the other lines.
    ///
    /// @param missing the reason, usually from the daemon
    record Missing(String missing) implements LogMessage {}

    /// Reports that a followed log was interrupted. This message is the last, and the client must reconnect.
    ///
    /// @param broken the reason
    record Broken(String broken) implements LogMessage {}

    /// A heartbeat, with which the client distinguishes a quiet log from a dead connection.
    ///
    /// @param alive the server's time, in milliseconds since 1970
    record Alive(long alive) implements LogMessage {}

    /// Marks the regular end of the response, after all log lines were sent.
    record End(boolean end) implements LogMessage {}
}
