package io.panal.node.engine.formats;

import io.panal.api.request.Query;
import io.panal.containers.logs.LogQuery;
import io.panal.http.HttpRefusal;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Instant;

/// The options of a request for container or service logs.
///
/// @param timestamps whether each line begins with a timestamp
/// @param details whether each line begins with the log attributes
public record LogOptions(LogQuery query, boolean timestamps, boolean details) {
    /// Parses the query parameters of a logs request.
    ///
    /// @throws HttpRefusal with status 400 if neither `stdout` nor `stderr` is selected
    public static LogOptions of(Query query) throws HttpRefusal {
        boolean stdout = query.isSet("stdout");
        boolean stderr = query.isSet("stderr");
        if (!stdout && !stderr) {
            throw new HttpRefusal(400, "Bad parameters: you must choose at least one stream");
        }
        return new LogOptions(
                new LogQuery(
                        stdout,
                        stderr,
                        Times.parse(query.text("since")),
                        Times.parse(query.text("until")),
                        parseTail(query.text("tail")),
                        query.isSet("follow")),
                query.isSet("timestamps"),
                query.isSet("details"));
    }

    /// Parses the `tail` parameter. Returns -1, which means all lines, for anything but a number, as in Docker.
    private static long parseTail(String text) {
        boolean number = !text.isEmpty() && text.length() < 18 && text.chars().allMatch(c -> c >= '0' && c <= '9');
        return number ? Long.parseLong(text) : -1;
    }

    /// Returns a log line, prefixed with the timestamp and the attributes if the client requested these.
    ///
    /// @param attributes the attributes as `name=value,...`
    public byte[] formatLine(Instant time, String attributes, ByteBuffer text) {
        String before = (timestamps ? Times.formatWithNanos(time) + " " : "") + (details ? attributes + " " : "");
        byte[] head = before.getBytes(StandardCharsets.UTF_8);
        byte[] line = new byte[head.length + text.remaining()];
        System.arraycopy(head, 0, line, 0, head.length);
        text.duplicate().get(line, head.length, text.remaining());
        return line;
    }
}
