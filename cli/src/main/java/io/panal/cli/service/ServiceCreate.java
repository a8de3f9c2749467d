package io.panal.cli.service;

import io.panal.cli.command.Arguments;
import io.panal.cli.command.CommandUsage;
import io.panal.cli.command.Session;
import io.panal.cli.command.Subcommand;
import io.panal.client.engine.EngineClient;
import io.panal.client.engine.RequestPath;
import io.panal.client.json.JsonObject;
import io.panal.client.progress.Convergence;
import io.panal.client.session.CommandFailure;
import io.panal.core.access.Operation;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/// `service create`.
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
        ResolvedImage response = ResolvedImage.of(session, spec, arguments);
        JsonObject created = session.engine()
                .post(RequestPath.of(Operation.SERVICE_CREATE), spec.tree().map(), response.headers());
        List<String> warnings = new ArrayList<>(response.warnings());
        warnings.addAll(created.texts("Warnings"));
        if (!created.text("Warning").isEmpty()) {
            warnings.add(created.text("Warning"));
        }
        Updates.warn(session, warnings);
        session.out().println(created.text("ID"));
        if (!arguments.isOn("detach")) {
            Convergence.await(session, created.text("ID"), arguments.isOn("quiet"));
        }
        return 0;
    }

    private static SpecEditor buildSpec(Arguments given, Session session) throws CommandFailure, IOException {
        var spec = new SpecEditor(JsonObject.empty());
        spec.tree().put("Name", given.text("name")).put("Labels", KeyValues.map(given.all("label")));
        spec.task().put("ForceUpdate", 0L);
        JsonObject mode = parseMode(given);
        applyContainerOptions(given, session, spec);
        spec.task().make("Resources").make("Limits");
        spec.task().make("Resources.Reservations");
        applyPlacementOptions(given, spec);
        spec.tree().put("Mode", mode);
        spec.tree().make("EndpointSpec").put("Mode", "vip");
        spec.applyOptions(given);
        SpecEditor.putAll(spec.tree().make("EndpointSpec"), "Ports", new PortOption(given, "publish").parseAll());
        EngineClient engine = session.engine();
        SpecEditor.putAll(spec.task(), "Networks", ObjectIds.networks(given, "network", engine));
        SpecEditor.putAll(spec.container(), "Secrets", ObjectIds.resolveReferences(ObjectIds.Kind.SECRET, given, "secret", engine));
        SpecEditor.putAll(spec.container(), "Configs", ObjectIds.resolveReferences(ObjectIds.Kind.CONFIG, given, "config", engine));
        return spec;
    }

    private static void applyContainerOptions(Arguments given, Session session, SpecEditor spec) throws CommandFailure {
        JsonObject container = spec.container();
        List<String> operands = given.operands();
        container.put("Image", operands.getFirst());
        SpecEditor.put(container, "Labels", KeyValues.map(given.all("container-label")));
        SpecEditor.put(container, "Args", List.copyOf(operands.subList(1, operands.size())));
        SpecEditor.put(
                container,
                "Env",
                KeyValues.environment(given.all("env-file"), ListOptions.variables(given, "env"), session::variable));
        SpecEditor.put(container, "Groups", given.all("group"));
        container.put("Init", false);
        SpecEditor.putAll(container, "Mounts", new MountOption(given, "mount").parseAll());
        SpecEditor.put(container, "Hosts", ListOptions.hosts(given, "host"));
        JsonObject names = container.make("DNSConfig");
        SpecEditor.put(names, "Nameservers", given.all("dns"));
        SpecEditor.put(names, "Search", given.all("dns-search"));
        SpecEditor.put(names, "Options", given.all("dns-option"));
        SpecEditor.put(container, "Sysctls", KeyValues.map(given.all("sysctl")));
        Set<String> added = ListOptions.capabilities(given.all("cap-add"));
        Set<String> dropped = ListOptions.capabilities(given.all("cap-drop"));
        dropped.removeAll(added);
        SpecEditor.put(container, "CapabilityAdd", List.copyOf(added));
        SpecEditor.put(container, "CapabilityDrop", List.copyOf(dropped));
        SpecEditor.putAll(container, "Ulimits", ListOptions.ulimits(given, "ulimit"));
    }

    private static void applyPlacementOptions(Arguments given, SpecEditor spec) throws CommandFailure {
        JsonObject placement = spec.placement();
        SpecEditor.put(placement, "Constraints", given.all("constraint"));
        SpecEditor.putAll(placement, "Preferences", ListOptions.preferences(given, "placement-pref"));
        List<JsonObject> resources = ListOptions.genericResources(given.all("generic-resource"));
        SpecEditor.putAll(spec.task().make("Resources.Reservations"), "GenericResources", resources);
    }

    private static JsonObject parseMode(Arguments given) throws CommandFailure {
        String mode = given.text("mode", "replicated");
        boolean replicated = mode.equals("replicated") || mode.equals("replicated-job");
        if (!replicated && given.has("replicas")) {
            throw CommandFailure.because("replicas can only be used with replicated or replicated-job mode");
        }
        if (!replicated && given.has("replicas-max-per-node")) {
            throw CommandFailure.because(
                    "replicas-max-per-node can only be used with replicated or replicated-job mode");
        }
        if (!mode.equals("replicated-job") && given.has("max-concurrent")) {
            throw CommandFailure.because("max-concurrent can only be used with replicated-job mode");
        }
        JsonObject count = JsonObject.empty();
        return switch (mode) {
            case "global" -> JsonObject.empty().put("Global", count);
            case "global-job" -> JsonObject.empty().put("GlobalJob", count);
            case "replicated" -> {
                putNumber(given, "replicas", count, "Replicas");
                yield JsonObject.empty().put("Replicated", count);
            }
            case "replicated-job" -> {
                putNumber(given, given.has("max-concurrent") ? "max-concurrent" : "replicas", count, "MaxConcurrent");
                putNumber(given, "replicas", count, "TotalCompletions");
                yield JsonObject.empty().put("ReplicatedJob", count);
            }
            default -> throw CommandFailure.because("Unknown mode: " + mode + ", only replicated and global supported");
        };
    }

    private static void putNumber(Arguments given, String flag, JsonObject holder, String name) {
        if (given.has(flag)) {
            holder.put(name, Long.parseLong(given.text(flag)));
        }
    }
}
