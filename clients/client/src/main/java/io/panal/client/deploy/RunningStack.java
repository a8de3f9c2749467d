package io.panal.client.deploy;

import io.panal.api.Hashes;
import io.panal.api.request.Operation;
import io.panal.client.engine.EngineClient;
import io.panal.client.engine.ParallelRequests;
import io.panal.client.engine.RefusedException;
import io.panal.client.json.Json;
import io.panal.client.json.JsonObject;
import io.panal.client.session.CommandFailure;
import io.panal.client.session.Redaction;
import io.panal.client.view.NetworkView;
import io.panal.client.view.SecretView;
import io.panal.client.view.ServiceSpecView;
import io.panal.client.view.ServiceView;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// A stack as read from the swarm, for a client that has no compose file.
///
/// @param services the services sorted by name, followed by adopted services
/// @param secrets the secrets of the stack
/// @param files the compose files that the dashboard has stored, the newest first
/// @param variables the variables of `panal env set`
public record RunningStack(
        String name,
        List<ServiceView> services,
        List<SecretView> secrets,
        List<StoredComposeFile> files,
        StackVariables variables) {
    /// Fetches the services, secrets, stored files and variables of a stack. All are empty for an unknown stack.
    public static RunningStack read(EngineClient engine, String name) throws IOException {
        List<JsonObject> configs = engine.list(CurrentStack.listRequest(Operation.CONFIG_LIST, name));
        return new RunningStack(
                name,
                listServices(engine, name),
                SecretView.listOf(engine.list(CurrentStack.listRequest(Operation.SECRET_LIST, name))),
                StoredComposeFile.findAll(SecretView.listOf(configs)),
                StackSettings.findVariables(configs));
    }

    /// Fetches the services of a stack, sorted by name.
    public static List<ServiceView> listServices(EngineClient engine, String name) throws IOException {
        return ServiceView.listOf(engine.list(CurrentStack.listRequest(Operation.SERVICE_LIST, name))).stream()
                .sorted(Comparator.comparing(service -> service.name()))
                .toList();
    }

    /// Fetches the stack's history, and returns the stored file of the release that runs, if there is one.
    public Optional<StoredComposeFile> findFileInEffect(EngineClient engine) throws IOException {
        if (files.isEmpty()) {
            return Optional.empty();
        }
        try {
            return StoredComposeFile.findInEffect(files, engine.releases(name).releases());
        } catch (RefusedException refused) {
            // Docker records no releases.
            if (refused.isNotFound()) {
                return Optional.of(files.getFirst());
            }
            throw refused;
        }
    }

    /// Returns the names of the stack's secrets without their versions, each with whether its value is stored.
    public SortedMap<String, Boolean> listSecrets() {
        Set<String> stored = StackSettings.findNewestStored(secrets).keySet();
        SortedMap<String, Boolean> names = new TreeMap<>();
        secrets.stream().map(FileVersions::baseName).forEach(secret -> names.put(secret, stored.contains(secret)));
        return names;
    }

    /// Returns a hash that changes with the stored compose file, the stored variables and each service's spec; an
    /// empty string if the stack does not exist.
    public String revision() {
        String all = files.stream()
                        .findFirst()
                        .map(kept -> kept.number() + kept.createdAt())
                        .orElse("")
                + services.stream()
                        .map(service -> Json.plain(
                                CanonicalSpec.of(service.spec(), Map.of()).map()))
                        .collect(Collectors.joining());
        return all.isEmpty() ? "" : Hashes.hex(all + variables.format());
    }

    /// Returns the name of the secret's version that a service uses, or else of the newest version.
    public Optional<String> versionOfSecret(String plainName) {
        List<String> used = services.stream()
                .flatMap(service -> service.spec().secrets().stream())
                .map(reference -> reference.secretId())
                .toList();
        return secrets.stream()
                .filter(secret -> FileVersions.baseName(secret).equals(plainName))
                .max(Comparator.comparing((SecretView secret) -> used.contains(secret.id()))
                        .thenComparing(secret -> secret.createdAt()))
                .map(secret -> secret.name());
    }

    /// Exports the running services as a compose project. Settings that compose cannot express appear in
    /// [#differences].
    ///
    /// @param isExact whether to keep image digests and assigned ports; false for a file to be edited, in which a
    ///     digest would override a new tag
    public JsonObject project(EngineClient engine, boolean isExact) throws IOException {
        return ProjectWriter.of(this, fetchNetworks(engine, services), isExact);
    }

    /// Returns a copy of this stack that also contains a standalone service, as if deployed by the stack.
    ///
    /// @throws CommandFailure if the stack already has a service of that name
    public RunningStack withAdoptedService(ServiceView service, EngineClient engine)
            throws CommandFailure, IOException {
        ServiceView adopted = Adoption.adoptInto(name, service, names(fetchNetworks(engine, List.of(service))));
        if (services.stream().anyMatch(other -> other.name().equals(adopted.name()))) {
            throw CommandFailure.because(
                    "the file has a service %s already: export %s by itself".formatted(adopted.name(), service.name()));
        }
        return new RunningStack(
                name, Stream.concat(services.stream(), Stream.of(adopted)).toList(), secrets, files, variables);
    }

    /// Returns the `stack diff` lines between a target and these services and networks, without querying any
    /// registry.
    public List<String> differences(ParallelRequests requests, TargetStack target) throws IOException {
        CurrentStack read = CurrentStack.read(requests, target);
        Map<String, ServiceView> named = new TreeMap<>();
        services.forEach(service -> named.put(service.name(), service));
        var present = new CurrentStack(read.parts(), named, read.outside(), StackVariables.NONE);
        List<String> lines = new ArrayList<>(PreflightChecks.check(present, target));
        lines.addAll(PreflightChecks.findWarnings(present, target));
        PreflightChecks.findMissingExternals(present, target).forEach(problem -> lines.add(problem.message()));
        FileVersions versions = FileVersions.read(requests, target, present);
        List<ServiceSpecView> specs = ImagePinning.withoutLogins(ImagePinning.Resolution.NEVER)
                .pin(requests, target.services(), named)
                .specs();
        specs.forEach(spec -> StackChanges.resolveReferences(spec, present, versions));
        Changes changes = Changes.between(present, target, versions, specs, true);
        // A file has only the objects that services use, and an adopted service may need a new network.
        changes.unused().clear();
        changes.parts().removeIf(step -> step.subject().equals("network " + defaultNetwork()));
        lines.addAll(Preview.of(changes, Set.of(), Redaction.VARIABLES).lines().toList());
        return lines;
    }

    /// Returns the name of the stack's implicit network, `STACK_default`.
    String defaultNetwork() {
        return name + "_default";
    }

    /// Fetches the networks that the services use, keyed by both ID and name. Each network is inspected
    /// separately, because Docker lists `host` and `bridge` under other IDs than the services have.
    private static Map<String, NetworkView> fetchNetworks(EngineClient engine, List<ServiceView> services)
            throws IOException {
        List<String> targets = services.stream()
                .flatMap(service -> CanonicalSpec.of(service.spec(), Map.of()).trees("TaskTemplate.Networks").stream())
                .map(attachment -> attachment.text("Target"))
                .distinct()
                .toList();
        Map<String, NetworkView> networks = new HashMap<>();
        for (String target : targets) {
            for (NetworkView network : NetworkView.listOf(CurrentStack.find(engine, ObjectKind.NETWORK, target))) {
                networks.put(target, network);
                networks.put(network.name(), network);
            }
        }
        return networks;
    }

    /// Returns each network's name under the same key as in `networks`.
    static Map<String, String> names(Map<String, NetworkView> networks) {
        Map<String, String> names = new HashMap<>();
        networks.forEach((id, network) -> names.put(id, network.name()));
        return names;
    }
}
