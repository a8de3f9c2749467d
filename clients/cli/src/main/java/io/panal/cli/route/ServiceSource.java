package io.panal.cli.route;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.panal.api.codec.Codec;
import io.panal.api.model.ServiceSpec;
import io.panal.cli.command.Session;
import io.panal.cli.stack.StackCommands;
import io.panal.client.engine.DaemonAddress;
import io.panal.client.engine.EngineClient;
import io.panal.client.json.Json;
import io.panal.client.json.JsonObject;
import io.panal.client.migration.OriginalSpecs;
import io.panal.client.session.CommandFailure;
import io.panal.client.view.ServiceSpecView;
import io.panal.compose.stack.StackPlan;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;

/// The services of a swarm or of compose files, as input for computing routes.
///
/// @param services the service specs, in the Engine API's format
/// @param engine the swarm's daemon; empty for compose files
/// @param isLocal whether the sources of bind mounts are paths of this host
record ServiceSource(List<JsonObject> services, Optional<EngineClient> engine, boolean isLocal) {
    /// The pseudo mount type of an inline compose config, whose `Source` holds the file's content.
    static final String INLINE_MOUNT_TYPE = "text";

    /// Fetches the service specs of a running swarm, as input for computing HTTPS routes.
    static ServiceSource of(EngineClient engine, DaemonAddress address) throws IOException {
        return new ServiceSource(
                OriginalSpecs.list(engine),
                Optional.of(engine),
                address.place() instanceof DaemonAddress.Transport.Unix);
    }

    /// Reads the services of compose files. No stack plan is made, because a plan needs the secrets and a swarm.
    ///
    /// @param files the compose files, as `FILE` or `STACK=FILE` for each stack
    static ServiceSource of(List<String> files, Session session) throws CommandFailure {
        List<JsonObject> services = new ArrayList<>();
        for (String written : files) {
            String[] parts = written.split("=", 2);
            String file = parts[parts.length - 1];
            String stem = file.replaceAll(".*/|\\.[^./]*$", "")
                    .toLowerCase(Locale.ROOT)
                    .replaceAll("[^a-z0-9]+", "-");
            Optional<String> ofFile =
                    stem.matches("-.*|(docker-)?(compose|stack)") ? Optional.empty() : Optional.of(stem);
            JsonObject project = JsonObject.of(TraefikDocument.toPlainObjects(
                    StackCommands.readProject(file, parts.length == 2 ? Optional.of(parts[0]) : ofFile, session)));
            project.tree("services")
                    .map()
                    .forEach((name, service) -> services.add(ofCompose(name, JsonObject.of(service), project)));
        }
        if (services.stream().map(service -> service.text("Name")).distinct().count() < services.size()) {
            throw CommandFailure.because(
                    "two files have the same stack and service: name their stacks, as in -c STACK=FILE");
        }
        return new ServiceSource(services, Optional.empty(), true);
    }

    /// Returns the service specs sorted by name, reduced to the fields that affect routes, because another engine
    /// may set fields that Panal rejects.
    List<ServiceSpec> specs() {
        return services.stream()
                .map(ServiceSource::spec)
                .sorted(Comparator.comparing(ServiceSpec::name))
                .toList();
    }

    /// Parses a service spec from JSON, keeping only the fields that affect HTTPS routes.
    static ServiceSpec spec(JsonObject service) {
        ServiceSpecView spec = ServiceSpecView.none();
        List.of("Name", "Labels", "Mode", "Networks", "EndpointSpec")
                .forEach(field -> spec.put(field, service.at(field)));
        spec.make("TaskTemplate")
                .put("Networks", service.at("TaskTemplate.Networks"))
                .make("ContainerSpec")
                .put("Labels", service.at("TaskTemplate.ContainerSpec.Labels"));
        return Codec.JSON.read(Json.compact(spec.map()).getBytes(UTF_8), ServiceSpec.class);
    }

    /// Converts a compose service to a partial Engine API spec, with the fields needed to compute HTTPS routes.
    private static ServiceSpecView ofCompose(String name, JsonObject service, JsonObject project) {
        ServiceSpecView spec = new ServiceSpecView(JsonObject.empty()
                .put("Name", project.text("name") + "_" + name)
                .put("Labels", service.tree("deploy.labels").put(StackPlan.LABEL, project.text("name")))
                .put(
                        "Mode",
                        service.text("deploy.mode").equals("global")
                                ? Map.of("Global", Map.of())
                                : Map.of("Replicated", Map.of("Replicas", number(service.text("deploy.replicas"))))));
        spec.make("EndpointSpec")
                .put(
                        "Ports",
                        service.trees("ports").stream()
                                .filter(port -> List.of("", "tcp").contains(port.text("protocol")))
                                .map(port -> Map.of(
                                        "TargetPort",
                                        number(port.text("target")),
                                        "PublishedPort",
                                        number(port.text("published"))))
                                .toList());
        List<Map<String, Object>> networks = new ArrayList<>();
        service.tree("networks").map().forEach((key, attachment) -> {
            List<String> aliases = new ArrayList<>(JsonObject.of(attachment).texts("aliases"));
            aliases.add(name);
            networks.add(Map.of("Target", definition(project, "networks", key).text("name"), "Aliases", aliases));
        });
        spec.make("TaskTemplate")
                .put("Networks", networks)
                .make("ContainerSpec")
                .put("Image", service.text("image"))
                .put("Labels", service.at("labels"))
                .put("Dir", service.text("working_dir"))
                .put("Command", service.at("entrypoint"))
                .put("Args", service.at("command"))
                .put(
                        "Env",
                        service.strings("environment").entrySet().stream()
                                .map(String::valueOf)
                                .toList())
                .put("Mounts", mounts(service, project));
        return spec;
    }

    /// Converts a compose service's volumes, configs and secrets to mounts, so that Traefik's files can be
    /// located.
    private static List<Map<String, String>> mounts(JsonObject service, JsonObject project) {
        List<Map<String, String>> mounts = new ArrayList<>();
        for (JsonObject volume : service.trees("volumes")) {
            mounts.add(mount(volume.text("type"), volume.text("source"), volume.text("target")));
        }
        Map.of("config", "/", "secret", "/run/secrets").forEach((kind, directory) -> {
            for (JsonObject use : service.trees(kind + "s")) {
                JsonObject file = definition(project, kind + "s", use.text("source"));
                String target = Path.of(directory)
                        .resolve(use.text(use.has("target") ? "target" : "source"))
                        .toString();
                if (file.has("content")) {
                    mounts.add(mount(INLINE_MOUNT_TYPE, file.text("content"), target));
                } else {
                    mounts.add(
                            file.has("file")
                                    ? mount("bind", file.text("file"), target)
                                    : mount(kind, use.text("source"), target));
                }
            }
        });
        return mounts;
    }

    /// Returns a mount in the Engine API's JSON form.
    private static Map<String, String> mount(String type, String source, String target) {
        return Map.of("Type", type, "Source", source, "Target", target);
    }

    /// Returns an entry of a top-level compose section, such as one network of `networks`.
    private static JsonObject definition(JsonObject project, String section, String key) {
        return JsonObject.of(project.tree(section).map().get(key));
    }

    /// Parses a non-negative integer; returns 0 for any other string.
    private static long number(String text) {
        return text.matches("[0-9]{1,9}") ? Long.parseLong(text) : 0;
    }
}
