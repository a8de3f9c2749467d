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

/// A stack as read from the swarm, for a client that has no compose file.
///
/// @param services the services sorted by name, followed by adopted services
/// @param secrets the secrets of the stack
/// @param file the compose file that the dashboard stored, if any
public record RunningStack(
        String name, List<JsonObject> services, List<JsonObject> secrets, Optional<StoredComposeFile> file) {
    /// Fetches the services, secrets and stored compose file of a stack. All are empty for an unknown stack.
    public static RunningStack read(EngineClient engine, String name) throws IOException {
        return new RunningStack(
                name,
                engine.list(CurrentStack.listRequest(Operation.SERVICE_LIST, name)).stream()
                        .sorted(Comparator.comparing(service -> service.text("Spec.Name")))
                        .toList(),
                engine.list(CurrentStack.listRequest(Operation.SECRET_LIST, name)),
                StoredComposeFile.read(engine, name));
    }

    /// Returns a hash that changes with the stored compose file and with each service's spec; an empty string if
    /// the stack does not exist.
    public String revision() {
        String all = file.map(kept -> kept.number() + kept.createdAt()).orElse("")
                + services.stream()
                        .map(service -> Json.plain(
                                CanonicalSpec.of(service.tree("Spec"), Map.of()).map()))
                        .collect(Collectors.joining());
        return all.isEmpty() ? "" : Hashes.hex(all);
    }

    /// Returns the name of the secret's version that a service uses, or else of the newest version.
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

    /// Exports the running services as a compose project. Settings that compose cannot express appear in
    /// [#differences].
    ///
    /// @param hasDigests whether to keep image digests; false for a file to be edited, in which a digest would
    ///     override a new tag
    public JsonObject project(EngineClient engine, boolean hasDigests) throws IOException {
        return ProjectWriter.of(this, fetchNetworks(engine, services), hasDigests);
    }

    /// Returns a copy of this stack that also contains a standalone service, as if deployed by the stack.
    ///
    /// @throws CommandFailure if the stack already has a service of that name
    public RunningStack withAdoptedService(JsonObject service, EngineClient engine) throws CommandFailure, IOException {
        JsonObject adopted = Adoption.adoptInto(name, service, names(fetchNetworks(engine, List.of(service))));
        if (services.stream().anyMatch(other -> other.text("Spec.Name").equals(adopted.text("Spec.Name")))) {
            throw CommandFailure.because("the file has a service %s already: export %s by itself"
                    .formatted(adopted.text("Spec.Name"), service.text("Spec.Name")));
        }
        return new RunningStack(
                name, Stream.concat(services.stream(), Stream.of(adopted)).toList(), secrets, file);
    }

    /// Returns the `stack diff` lines between a target and these services and networks, without querying any
    /// registry.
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

    /// Returns the name of the stack's implicit network, `STACK_default`.
    String defaultNetwork() {
        return name + "_default";
    }

    /// Fetches the networks that the services use, keyed by both ID and name. Each network is inspected
    /// separately, because Docker lists `host` and `bridge` under other IDs than the services have.
    private static Map<String, JsonObject> fetchNetworks(EngineClient engine, List<JsonObject> services)
            throws IOException {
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

    /// Returns each network's name under the same key as in `networks`.
    static Map<String, String> names(Map<String, JsonObject> networks) {
        Map<String, String> names = new HashMap<>();
        networks.forEach((id, network) -> names.put(id, network.text("Name")));
        return names;
    }
}
