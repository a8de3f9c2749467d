package io.panal.containers.logs;

/// The stream to which a log line was written: stdout or stderr.
public enum LogStream {
    STDOUT,
    STDERR
}
