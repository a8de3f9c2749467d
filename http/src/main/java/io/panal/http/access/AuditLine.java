package io.panal.http.access;

import java.time.Instant;
import java.util.List;
import java.util.Objects;

/// One request in the audit log. It has names, and no values, parameters or reasons, which could quote a value.
///
/// @param node the host name of the node that was asked; filled in by whoever reads it
/// @param user a user's name; otherwise `unix:ACCOUNT`, `tls:NAME`, or `unknown`
/// @param key the beginning of its fingerprint
/// @param from an IP address, `socket`, or [#RELAYED]
/// @param result `ok`, `denied`, `failed` or `unknown`
/// @param fields the fields that an update changes
/// @param status the status of the answer; 0 if the client left before it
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

    /// A manager has passed the request on, and has a line of its own.
    public static final String RELAYED = "manager";

    public AuditLine {
        Objects.requireNonNull(time, "a line of the audit log has a time");
    }

    public AuditLine withNode(String hostname) {
        return new AuditLine(time, hostname, user, key, from, action, object, stack, fields, result, status);
    }
}
