package io.panal.cli.service;

import io.panal.api.request.Operation;
import io.panal.cli.command.Arguments;
import io.panal.cli.command.Session;
import io.panal.client.deploy.DataGuard;
import io.panal.client.engine.RequestPath;
import io.panal.client.session.CommandFailure;
import io.panal.client.view.ServiceView;
import java.io.IOException;
import java.util.List;

/// Sends service update requests, and prints the daemon's warnings.
final class Updates {
    private Updates() {}

    /// Returns the request path that updates a service, with the version that was read for optimistic locking.
    static RequestPath requestFor(ServiceView service) {
        return RequestPath.of(Operation.SERVICE_UPDATE, service.id()).with("version", service.version());
    }

    /// Returns the check for data that an update would leave behind, with the command's `--leave-data`.
    static DataGuard guard(Session session, Arguments arguments) throws CommandFailure {
        return new DataGuard(session.engine(), arguments.all(DataGuard.OPTION));
    }

    /// Posts a service's changed spec, and returns the daemon's warnings.
    static List<String> send(Session session, RequestPath query, ServiceView service, String headers)
            throws CommandFailure, IOException {
        return session.engine().post(query, service.spec().map(), headers).warnings();
    }

    /// Flushes stdout, then prints each warning to stderr.
    static void warn(Session session, List<String> warnings) {
        session.out().flush();
        for (String warning : warnings) {
            session.err().println(warning);
        }
    }
}
