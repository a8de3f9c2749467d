package io.panal.cli.service;

import io.panal.api.request.Operation;
import io.panal.cli.command.CommandUsage;
import io.panal.cli.command.ObjectRemove;
import io.panal.cli.command.Subcommand;
import io.panal.client.engine.EngineClient;
import io.panal.client.engine.RequestPath;
import io.panal.client.view.ServiceView;
import java.io.IOException;
import java.util.List;
import java.util.Optional;

/// Defines the subcommands of `panal service`.
public final class ServiceCommands {
    /// The usage and help of `service rm`.
    private static final CommandUsage REMOVE = new CommandUsage(
            "panal service rm",
            "SERVICE [SERVICE...]",
            "Remove one or more services",
            List.of("panal service rm", "panal service remove"),
            "",
            CommandUsage.Arity.SOME);

    /// The subcommands of `panal service`, in the order of the help.
    private static final List<String> NAMES =
            List.of("create", "inspect", "logs", "ls", "ps", "rm", "rollback", "scale", "update", "why");

    private ServiceCommands() {}

    /// Returns the command group `panal service`.
    public static Subcommand group() {
        return new Subcommand.Group("panal service", "Manage Swarm services", NAMES, ServiceCommands::find);
    }

    /// Returns the subcommand of `panal service` with this name or alias.
    private static Optional<Subcommand> find(String name) {
        return Optional.ofNullable(
                switch (name) {
                    case "create" -> ServiceCreate.command();
                    case "inspect" -> ServiceInspect.command();
                    case "logs" -> ServiceLogs.command();
                    case "ls", "list" -> ServiceList.command();
                    case "ps" -> ServicePs.command();
                    case "rm", "remove" -> ObjectRemove.command(REMOVE, Operation.SERVICE_REMOVE);
                    case "rollback" -> ServiceRollback.command();
                    case "scale" -> ServiceScale.command();
                    case "update" -> ServiceUpdate.command();
                    case "why" -> ServiceWhy.command();
                    default -> null;
                });
    }

    /// Fetches a service by name or ID, without defaults inserted into the spec.
    static ServiceView inspect(EngineClient engine, String reference) throws IOException {
        return new ServiceView(
                engine.get(RequestPath.of(Operation.SERVICE_INSPECT, reference).with("insertDefaults", false)));
    }
}
