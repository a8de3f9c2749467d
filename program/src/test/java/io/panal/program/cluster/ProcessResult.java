package io.panal.program.cluster;

/// The exit status, stdout and stderr of a finished command.
///
/// @param line the command line, for failure messages
record ProcessResult(String line, int status, String out, String err) {
    /// Asserts that the command exited with status 0, and returns stdout without surrounding whitespace.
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

    /// Returns stdout followed by stderr.
    String output() {
        return out + err;
    }
}
