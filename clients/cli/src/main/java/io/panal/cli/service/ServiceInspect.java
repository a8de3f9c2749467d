package io.panal.cli.service;

import io.panal.api.request.Operation;
import io.panal.cli.command.Arguments;
import io.panal.cli.command.CommandUsage;
import io.panal.cli.command.Session;
import io.panal.cli.command.Subcommand;
import io.panal.cli.format.Inspection;
import io.panal.client.engine.RefusedException;
import io.panal.client.engine.RequestPath;
import io.panal.client.session.CommandFailure;
import io.panal.client.view.ContainerSpecView;
import io.panal.client.view.ServiceView;
import io.panal.client.view.TaskSpecView;
import java.io.IOException;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/// Implements `service inspect`, which prints services as JSON, through a template, or in the `--pretty` format.
final class ServiceInspect implements Subcommand.Action {
    private static final CommandUsage USAGE = CommandUsage.of(
            "panal service inspect",
            "[OPTIONS] SERVICE [SERVICE...]",
            "Display detailed information on one or more services",
            CommandUsage.INSPECT_FORMAT + "--pretty   Print the information in a human friendly format\n",
            CommandUsage.Arity.SOME);

    /// Describes Docker's Go type for a service, so that `--format` templates behave as in the docker client.
    private static final Inspection.Kind KIND =
            new Inspection.Kind("swarm.Service", List.of("PreviousSpec", "UpdateStatus", "ServiceStatus", "JobStatus"));

    /// The order in which the docker client prints the JSON fields of a `ContainerSpec`. The daemon's order may
    /// differ.
    private static final List<String> CONTAINER_FIELD_ORDER = List.of(
            "Image",
            "Labels",
            "Command",
            "Args",
            "Hostname",
            "Env",
            "Dir",
            "User",
            "Groups",
            "Privileges",
            "Init",
            "StopSignal",
            "TTY",
            "OpenStdin",
            "ReadOnly",
            "Mounts",
            "StopGracePeriod",
            "Healthcheck",
            "Hosts",
            "DNSConfig",
            "Secrets",
            "Configs",
            "Isolation",
            "Sysctls",
            "CapabilityAdd",
            "CapabilityDrop",
            "Ulimits");

    private ServiceInspect() {}

    static Subcommand command() {
        return new Subcommand.Leaf(USAGE, new ServiceInspect());
    }

    @Override
    public int run(Arguments arguments, Session session) throws CommandFailure, IOException {
        if (arguments.isOn("pretty") && arguments.has("format")) {
            throw CommandFailure.because("--format is incompatible with human friendly format");
        }
        Inspection.Lookup lookup = reference -> service(session, reference);
        String format = arguments.text("format");
        if (!arguments.isOn("pretty") && !format.equals("pretty")) {
            return Inspection.run(arguments.operands(), format, KIND, lookup, session);
        }
        Map<String, String> networks = new HashMap<>();
        Inspection.Pretty pretty = object -> {
            var service = new ServiceView(object);
            for (TaskSpecView.Attachment network : service.spec().networks()) {
                String target = network.target();
                RequestPath query =
                        RequestPath.of(Operation.NETWORK_INSPECT, target).with("scope", "swarm");
                networks.put(target, session.engine().get(query).text("Name"));
            }
            return ServicePretty.show(service, networks, session.now());
        };
        return Inspection.run(arguments.operands(), pretty, lookup, session);
    }

    /// Fetches a service by name or ID, with defaults inserted and the fields in the docker client's order.
    private static ServiceView service(Session session, String reference) throws CommandFailure, IOException {
        try {
            RequestPath query =
                    RequestPath.of(Operation.SERVICE_INSPECT, reference).with("insertDefaults", true);
            ServiceView service = new ServiceView(session.engine().get(query));
            sortFieldsLikeDocker(service.spec().containerSpec());
            sortFieldsLikeDocker(service.previousSpec().containerSpec());
            return service;
        } catch (RefusedException refused) {
            if (refused.isNotFound()) {
                throw CommandFailure.because("Error: no such service: " + reference);
            }
            throw refused;
        }
    }

    private static void sortFieldsLikeDocker(ContainerSpecView container) {
        var rest = new LinkedHashMap<>(container.map());
        container.map().clear();
        for (String name : CONTAINER_FIELD_ORDER) {
            if (rest.containsKey(name)) {
                container.put(name, rest.remove(name));
            }
        }
        container.map().putAll(rest);
    }
}
