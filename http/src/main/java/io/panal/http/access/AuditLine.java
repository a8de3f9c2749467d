package io.panal.http.access;

import java.time.Instant;
import java.util.List;
import java.util.Objects;

/// Records one API request in the audit log. A line contains names only: no values, and no parameters or error
/// reasons, which could quote a value.
///
/// @param node the host name of the node that received the request; filled in by the reader of the log
/// @param user the user's name; otherwise `unix:ACCOUNT`, `tls:NAME`, or `unknown`
/// @param key the beginning of the fingerprint of the caller's key
/// @param from the request's origin: an IP address, `socket`, or [#RELAYED]
/// @param action the operation, such as `container.start`
/// @param fields the names of the fields that an update changes
/// @param result the outcome: `ok`, `denied`, `failed` or `unknown`
/// @param status the HTTP status of the response; 0 if the client disconnected before the response
public record AuditLine(
        Instant time,
        String node,
        String user,
        String key,
        String from,
        String action,
        String object,
        String stack,
        List<String> fields,
        String result,
        int status) {

    /// The value of `from` for a request that a manager has forwarded. That manager writes a separate audit line.
    public static final String RELAYED = "manager";

    public AuditLine {
        Objects.requireNonNull(time, "a line of the audit log has a time");
    }

    /// Returns a copy that names the node whose audit log contains the line.
    public AuditLine withNode(String hostname) {
        return new AuditLine(time, hostname, user, key, from, action, object, stack, fields, result, status);
    }
}
