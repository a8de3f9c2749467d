package io.panal.program.cluster;

/// The result of a command.
///
/// @param line the command, for messages
/// @param status exit status
record ProcessResult(String line, int status, String out, String err) {
    /// Its standard output without surrounding white space.
    ///
    /// @throws AssertionError if the command failed
    String requireSuccess() {
        if (status != 0) {
            throw new AssertionError("%s exited with %d:%n%s%s".formatted(line, status, out, err));
        }
        return out.strip();
    }

    boolean isSuccess() {
        return status == 0;
    }

    /// Both streams.
    String output() {
        return out + err;
    }
}
