package io.panal.client.deploy;

import io.panal.client.engine.EngineClient;
import io.panal.client.json.Json;
import io.panal.client.json.JsonObject;
import io.panal.core.Hashes;
import io.panal.core.access.Operation;
import java.io.IOException;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

/// What the swarm has of a stack, for a client that has no file of it.
///
/// @param services sorted by name
/// @param secrets the secrets of the stack
public record RunningStack(String name, List<JsonObject> services, List<JsonObject> secrets, Optional<KeptFile> file) {
    public static RunningStack read(EngineClient engine, String name) throws IOException {
        return new RunningStack(
                name,
                engine.list(CurrentStack.labelled(Operation.SERVICE_LIST, name)).stream()
                        .sorted(Comparator.comparing(service -> service.text("Spec.Name")))
                        .toList(),
                engine.list(CurrentStack.labelled(Operation.SECRET_LIST, name)),
                KeptFile.read(engine, name));
    }

    /// Changes with the kept file and with each service's specification; empty if there is no such stack.
    public String revision() {
        String all = file.map(kept -> kept.number() + kept.createdAt()).orElse("")
                + services.stream()
                        .map(service -> Json.plain(
                                CanonicalSpec.of(service.tree("Spec"), Map.of()).map()))
                        .collect(Collectors.joining());
        return all.isEmpty() ? "" : Hashes.hex(all);
    }

    /// The name of the secret's version that a service uses, or else of its newest.
    public Optional<String> versionOfSecret(String plainName) {
        List<String> used = services.stream()
                .flatMap(service -> service.trees("Spec.TaskTemplate.ContainerSpec.Secrets").stream())
                .map(reference -> reference.text("SecretID"))
                .toList();
        return secrets.stream()
                .filter(secret -> FileVersions.fileOf(secret).equals(plainName))
                .max(Comparator.comparing((JsonObject secret) -> used.contains(secret.text("ID")))
                        .thenComparing(secret -> secret.text("CreatedAt")))
                .map(secret -> secret.text("Spec.Name"));
    }

    /// A compose project for the services as they run. What it cannot say shows as a difference.
    public JsonObject project(EngineClient engine) throws IOException {
        Map<String, JsonObject> networks = new HashMap<>();
        for (JsonObject network : engine.list(Operation.NETWORK_LIST)) {
            networks.put(network.text("Id"), network);
            networks.put(network.text("Name"), network);
        }
        var project = new WrittenProject(name, networks);
        services.forEach(service -> project.add(service.tree("Spec")));
        return project.root();
    }
}
