package io.panal.cli.service;

import io.panal.api.request.Operation;
import io.panal.cli.command.Arguments;
import io.panal.cli.command.CommandUsage;
import io.panal.cli.command.Session;
import io.panal.cli.command.Subcommand;
import io.panal.client.deploy.DataGuard;
import io.panal.client.engine.EngineClient;
import io.panal.client.engine.RequestPath;
import io.panal.client.json.JsonObject;
import io.panal.client.progress.Convergence;
import io.panal.client.session.CommandFailure;
import io.panal.client.view.ContainerSpecView;
import io.panal.client.view.ResultView;
import io.panal.client.view.ServiceSpecView;
import io.panal.client.view.TaskSpecView;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/// Implements `service create`, which creates a service and, unless detached, waits for convergence.
final class ServiceCreate implements Subcommand.Action {
    private static final CommandUsage USAGE = CommandUsage.of(
            "panal service create",
            "[OPTIONS] IMAGE [COMMAND] [ARG...]",
            "Create a new service",
            CreateOptions.TEXT,
            new CommandUsage.Arity(1, Integer.MAX_VALUE, true));

    private ServiceCreate() {}

    static Subcommand command() {
        return new Subcommand.Leaf(USAGE, new ServiceCreate());
    }

    @Override
    public int run(Arguments arguments, Session session) throws CommandFailure, IOException {
        SpecEditor spec = buildSpec(arguments, session);
        if (spec.container().hasMounts()) {
            new DataGuard(session.engine(), List.of()).checkService(spec.tree()).require();
        }
        ResolvedImage response = ResolvedImage.of(session, spec, arguments);
        ResultView created = session.engine()
                .post(RequestPath.of(Operation.SERVICE_CREATE), spec.tree().map(), response.headers());
        List<String> warnings = new ArrayList<>(response.warnings());
        warnings.addAll(created.warnings());
        if (!created.warning().isEmpty()) {
            warnings.add(created.warning());
        }
        Updates.warn(session, warnings);
        session.out().println(created.id());
        if (!arguments.isOn("detach")) {
            Convergence.await(session, created.id(), arguments.isOn("quiet"));
        }
        return 0;
    }

    private static SpecEditor buildSpec(Arguments arguments, Session session) throws CommandFailure, IOException {
        var spec = new SpecEditor(ServiceSpecView.none());
        spec.tree().put("Name", arguments.text("name")).put("Labels", KeyValues.map(arguments.all("label")));
        spec.task().put("ForceUpdate", 0L);
        JsonObject mode = parseMode(arguments);
        applyContainerOptions(arguments, session, spec);
        spec.task().make("Resources").make("Limits");
        spec.task().make("Resources.Reservations");
        applyPlacementOptions(arguments, spec);
        spec.tree().put("Mode", mode);
        spec.tree().make("EndpointSpec").put("Mode", "vip");
        spec.applyOptions(arguments);
        SpecEditor.putAll(spec.tree().make("EndpointSpec"), "Ports", new PortOption(arguments, "publish").parseAll());
        EngineClient engine = session.engine();
        SpecEditor.putAll(spec.task(), "Networks", ObjectIds.networks(arguments, "network", engine));
        SpecEditor.putAll(
                spec.container(),
                "Secrets",
                ObjectIds.resolveReferences(ObjectIds.Kind.SECRET, arguments, "secret", engine));
        SpecEditor.putAll(
                spec.container(),
                "Configs",
                ObjectIds.resolveReferences(ObjectIds.Kind.CONFIG, arguments, "config", engine));
        return spec;
    }

    private static void applyContainerOptions(Arguments arguments, Session session, SpecEditor spec)
            throws CommandFailure {
        ContainerSpecView container = spec.container();
        List<String> operands = arguments.operands();
        container.put("Image", operands.getFirst());
        SpecEditor.put(container, "Labels", KeyValues.map(arguments.all("container-label")));
        SpecEditor.put(container, "Args", List.copyOf(operands.subList(1, operands.size())));
        SpecEditor.put(
                container,
                "Env",
                KeyValues.environment(
                        arguments.all("env-file"), ListOptions.variables(arguments, "env"), session::variable));
        SpecEditor.put(container, "Groups", arguments.all("group"));
        container.put("Init", false);
        SpecEditor.putAll(container, "Mounts", new MountOption(arguments, "mount").parseAll());
        SpecEditor.put(container, "Hosts", ListOptions.hosts(arguments, "host"));
        JsonObject names = container.make("DNSConfig");
        SpecEditor.put(names, "Nameservers", arguments.all("dns"));
        SpecEditor.put(names, "Search", arguments.all("dns-search"));
        SpecEditor.put(names, "Options", arguments.all("dns-option"));
        SpecEditor.put(container, "Sysctls", KeyValues.map(arguments.all("sysctl")));
        Set<String> added = ListOptions.capabilities(arguments.all("cap-add"));
        Set<String> dropped = ListOptions.capabilities(arguments.all("cap-drop"));
        dropped.removeAll(added);
        SpecEditor.put(container, "CapabilityAdd", List.copyOf(added));
        SpecEditor.put(container, "CapabilityDrop", List.copyOf(dropped));
        SpecEditor.putAll(container, "Ulimits", ListOptions.ulimits(arguments, "ulimit"));
    }

    private static void applyPlacementOptions(Arguments arguments, SpecEditor spec) throws CommandFailure {
        TaskSpecView.Placement placement = spec.placement();
        SpecEditor.put(placement, "Constraints", arguments.all("constraint"));
        SpecEditor.putAll(placement, "Preferences", ListOptions.preferences(arguments, "placement-pref"));
        List<JsonObject> resources = ListOptions.genericResources(arguments.all("generic-resource"));
        SpecEditor.putAll(spec.task().make("Resources.Reservations"), "GenericResources", resources);
    }

    /// Builds the spec's `Mode` from `--mode`, `--replicas` and `--max-concurrent`, rejecting invalid
    /// combinations.
    private static JsonObject parseMode(Arguments arguments) throws CommandFailure {
        String mode = arguments.text("mode", "replicated");
        boolean replicated = mode.equals("replicated") || mode.equals("replicated-job");
        if (!replicated && arguments.has("replicas")) {
            throw CommandFailure.because("replicas can only be used with replicated or replicated-job mode");
        }
        if (!replicated && arguments.has("replicas-max-per-node")) {
            throw CommandFailure.because(
                    "replicas-max-per-node can only be used with replicated or replicated-job mode");
        }
        if (!mode.equals("replicated-job") && arguments.has("max-concurrent")) {
            throw CommandFailure.because("max-concurrent can only be used with replicated-job mode");
        }
        JsonObject count = JsonObject.empty();
        return switch (mode) {
            case "global" -> JsonObject.empty().put("Global", count);
            case "global-job" -> JsonObject.empty().put("GlobalJob", count);
            case "replicated" -> {
                putNumber(arguments, "replicas", count, "Replicas");
                yield JsonObject.empty().put("Replicated", count);
            }
            case "replicated-job" -> {
                putNumber(
                        arguments,
                        arguments.has("max-concurrent") ? "max-concurrent" : "replicas",
                        count,
                        "MaxConcurrent");
                putNumber(arguments, "replicas", count, "TotalCompletions");
                yield JsonObject.empty().put("ReplicatedJob", count);
            }
            default -> throw CommandFailure.because("Unknown mode: " + mode + ", only replicated and global supported");
        };
    }

    /// Copies an integer option to the field `name` of a JSON object, if the option is present.
    private static void putNumber(Arguments arguments, String flag, JsonObject holder, String name) {
        if (arguments.has(flag)) {
            holder.put(name, Long.parseLong(arguments.text(flag)));
        }
    }
}
