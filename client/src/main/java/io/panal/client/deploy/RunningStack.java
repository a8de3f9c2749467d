package io.panal.client.deploy;

import io.panal.client.engine.EngineClient;
import io.panal.client.engine.ParallelRequests;
import io.panal.client.json.Json;
import io.panal.client.json.JsonObject;
import io.panal.client.session.CommandFailure;
import io.panal.core.Hashes;
import io.panal.core.access.Operation;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// What the swarm has of a stack, for a client that has no file of it.
///
/// @param services sorted by name, and then the adopted ones
/// @param secrets the secrets of the stack
public record RunningStack(String name, List<JsonObject> services, List<JsonObject> secrets, Optional<StoredComposeFile> file) {
    public static RunningStack read(EngineClient engine, String name) throws IOException {
        return new RunningStack(
                name,
                engine.list(CurrentStack.listRequest(Operation.SERVICE_LIST, name)).stream()
                        .sorted(Comparator.comparing(service -> service.text("Spec.Name")))
                        .toList(),
                engine.list(CurrentStack.listRequest(Operation.SECRET_LIST, name)),
                StoredComposeFile.read(engine, name));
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
                .filter(secret -> FileVersions.baseName(secret).equals(plainName))
                .max(Comparator.comparing((JsonObject secret) -> used.contains(secret.text("ID")))
                        .thenComparing(secret -> secret.text("CreatedAt")))
                .map(secret -> secret.text("Spec.Name"));
    }

    /// A compose project for the services as they run. What it cannot say shows as a difference.
    ///
    /// @param hasDigests false for a file that is to be edited, in which a digest would override a new tag
    public JsonObject project(EngineClient engine, boolean hasDigests) throws IOException {
        return ProjectWriter.of(this, fetchNetworks(engine, services), hasDigests);
    }

    /// This stack as if it had deployed a service that is in no stack.
    public RunningStack withAdoptedService(JsonObject service, EngineClient engine) throws CommandFailure, IOException {
        JsonObject adopted = Adoption.adoptInto(name, service, names(fetchNetworks(engine, List.of(service))));
        if (services.stream().anyMatch(other -> other.text("Spec.Name").equals(adopted.text("Spec.Name")))) {
            throw CommandFailure.because("the file has a service %s already: export %s by itself"
                    .formatted(adopted.text("Spec.Name"), service.text("Spec.Name")));
        }
        return new RunningStack(
                name, Stream.concat(services.stream(), Stream.of(adopted)).toList(), secrets, file);
    }

    /// The lines of `stack diff` about these services and their networks. No registry is asked.
    public List<String> differences(ParallelRequests requests, TargetStack target) throws IOException {
        CurrentStack read = CurrentStack.read(requests, target);
        Map<String, JsonObject> named = new TreeMap<>();
        services.forEach(service -> named.put(service.text("Spec.Name"), service));
        var present = new CurrentStack(read.parts(), named, read.outside());
        List<String> lines = new ArrayList<>(PreflightChecks.check(present, target));
        lines.addAll(PreflightChecks.findWarnings(present, target));
        PreflightChecks.findMissingExternals(present, target).forEach(problem -> lines.add(problem.message()));
        FileVersions versions = FileVersions.read(requests, target, present);
        List<JsonObject> specs = ImagePinning.withoutLogins(ImagePinning.Resolution.NEVER)
                .pin(requests, target.services(), named)
                .specs();
        specs.forEach(spec -> StackChanges.resolveReferences(spec, present, versions));
        Changes changes = Changes.between(present, target, versions, specs, true);
        // A file has only the objects that services use, and an adopted service may need a new network.
        changes.unused().clear();
        changes.parts().removeIf(step -> step.subject().equals("network " + defaultNetwork()));
        lines.addAll(Preview.of(changes, Set.of(), false).lines().toList());
        return lines;
    }

    String defaultNetwork() {
        return name + "_default";
    }

    /// The networks of some services, by id and by name. Docker lists `host` and `bridge` under other ids than
    /// services have, so each is asked for.
    private static Map<String, JsonObject> fetchNetworks(EngineClient engine, List<JsonObject> services) throws IOException {
        List<String> targets = services.stream()
                .flatMap(service ->
                        CanonicalSpec.of(service.tree("Spec"), Map.of()).trees("TaskTemplate.Networks").stream())
                .map(attachment -> attachment.text("Target"))
                .distinct()
                .toList();
        Map<String, JsonObject> networks = new HashMap<>();
        for (String target : targets) {
            for (JsonObject network : CurrentStack.find(engine, ObjectKind.NETWORK, target)) {
                networks.put(target, network);
                networks.put(network.text("Name"), network);
            }
        }
        return networks;
    }

    static Map<String, String> names(Map<String, JsonObject> networks) {
        Map<String, String> names = new HashMap<>();
        networks.forEach((id, network) -> names.put(id, network.text("Name")));
        return names;
    }
}
