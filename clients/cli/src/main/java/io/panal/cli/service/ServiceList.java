package io.panal.cli.service;

import io.panal.api.request.Operation;
import io.panal.cli.command.Arguments;
import io.panal.cli.command.CommandUsage;
import io.panal.cli.command.Session;
import io.panal.cli.command.Subcommand;
import io.panal.cli.format.ServiceRows;
import io.panal.client.engine.RequestPath;
import io.panal.client.session.CommandFailure;
import io.panal.client.view.ServiceView;
import java.io.IOException;
import java.util.List;

/// Implements `service ls`, which lists services with running and desired task counts.
final class ServiceList implements Subcommand.Action {
    private static final CommandUsage USAGE = new CommandUsage(
            "panal service ls",
            "[OPTIONS]",
            "List services",
            List.of("panal service ls", "panal service list"),
            "-f, --filter filter   Filter output based on conditions provided\n"
                    + CommandUsage.TABLE_FORMAT
                    + "-q, --quiet   Only display IDs\n",
            CommandUsage.Arity.NONE);

    private ServiceList() {}

    static Subcommand command() {
        return new Subcommand.Leaf(USAGE, new ServiceList());
    }

    @Override
    public int run(Arguments arguments, Session session) throws CommandFailure, IOException {
        boolean quiet = arguments.isOn("quiet");
        RequestPath query = RequestPath.of(Operation.SERVICE_LIST).filters(arguments.filters());
        if (!quiet) {
            query.with("status", true);
        }
        List<ServiceView> services = ServiceView.listOf(session.engine().list(query));
        String format = arguments.text("format");
        boolean isTable = format.isEmpty() || format.equals("table");
        session.out().print(ServiceRows.render(quiet && isTable ? "{{.ID}}" : format, services));
        return 0;
    }
}
