package io.panal.gate;

import com.fasterxml.jackson.annotation.JsonInclude;
import java.time.Instant;
import java.util.List;
import java.util.Objects;

/// Records one API request in the audit log. A line contains names and users' rights only: no other values, and no
/// parameters or error reasons, which could quote a value.
///
/// @param node the host name of the node that received the request; filled in by the reader of the log
/// @param user the user's name; otherwise `unix:ACCOUNT`, `tls:NAME`, or `unknown`
/// @param key the beginning of the fingerprint of the caller's key, or the id of the browser's session
/// @param method how a browser has signed in: `link`, `passkey` or `oidc`; empty for other clients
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
        @JsonInclude(JsonInclude.Include.NON_EMPTY) String method,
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
        return new AuditLine(time, hostname, user, key, method, from, action, object, stack, fields, result, status);
    }
}
