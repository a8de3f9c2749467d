package io.panal.cli.service;

import io.panal.cli.command.Session;
import io.panal.client.engine.RequestPath;
import io.panal.client.json.JsonObject;
import io.panal.client.session.CommandFailure;
import io.panal.core.access.Operation;
import java.io.IOException;
import java.util.List;

/// Sends service update requests, and prints the daemon's warnings.
final class Updates {
    private Updates() {}

    /// Returns the request path that updates a service, with the version that was read for optimistic locking.
    static RequestPath requestFor(JsonObject service) {
        return RequestPath.of(Operation.SERVICE_UPDATE, service.text("ID"))
                .with("version", service.number("Version.Index"));
    }

    /// Posts a service's changed spec, and returns the daemon's warnings.
    static List<String> send(Session session, RequestPath query, JsonObject service, String headers)
            throws CommandFailure, IOException {
        return session.engine().post(query, service.tree("Spec").map(), headers).texts("Warnings");
    }

    /// Flushes stdout, then prints each warning to stderr.
    static void warn(Session session, List<String> warnings) {
        session.out().flush();
        for (String warning : warnings) {
            session.err().println(warning);
        }
    }
}
