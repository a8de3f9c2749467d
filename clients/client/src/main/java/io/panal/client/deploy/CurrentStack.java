package io.panal.client.deploy;

import io.panal.api.request.Operation;
import io.panal.api.request.Operation.Verb;
import io.panal.client.engine.EngineClient;
import io.panal.client.engine.ParallelRequests;
import io.panal.client.engine.RefusedException;
import io.panal.client.engine.RequestPath;
import io.panal.client.json.JsonObject;
import io.panal.client.view.NetworkView;
import io.panal.client.view.SecretView;
import io.panal.client.view.ServiceSpecView;
import io.panal.client.view.ServiceView;
import io.panal.client.view.TaskSpecView;
import java.io.IOException;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/// The objects of a stack that exist in the swarm.
///
/// @param parts the stack's networks, secrets and configs, by name
/// @param services the services, by name
/// @param outside the existing external objects that the stack uses, by name
record CurrentStack(
        Map<ObjectKind, Map<String, JsonObject>> parts,
        Map<String, ServiceView> services,
        Map<ObjectKind, Map<String, JsonObject>> outside,
        StackVariables variables) {
    /// The key of the label that names the stack to which an object belongs.
    static final String LABEL = "com.docker.stack.namespace";

    private static final int SINGLE_REQUESTS_MAX = 20;

    /// Fetches a stack's existing services, networks, secrets and configs, and the external objects that the
    /// target uses.
    static CurrentStack read(ParallelRequests requests, TargetStack target) throws IOException {
        List<ParallelRequests.EngineCall<List<JsonObject>>> works = new ArrayList<>();
        works.add(engine ->
                engine.list(listRequest(Operation.SERVICE_LIST, target.stack()).with("insertDefaults", false)));
        for (ObjectKind kind : ObjectKind.values()) {
            works.add(engine -> engine.list(listRequest(Verb.LIST.of(kind.word()), target.stack())));
        }
        record Named(ObjectKind kind, String name) {}
        List<Named> others = new ArrayList<>();
        target.outside().forEach(other -> others.add(new Named(other.kind(), other.name())));
        for (String network : nodeLocalNetworks(target)) {
            others.add(new Named(ObjectKind.NETWORK, network));
        }
        Map<ObjectKind, Map<String, JsonObject>> listed = listManyExternalFiles(requests, target);
        for (Named other : others) {
            JsonObject known = listed.getOrDefault(other.kind(), Map.of()).get(other.name());
            works.add(engine -> known == null ? find(engine, other.kind(), other.name()) : List.of(known));
        }
        List<List<JsonObject>> found = requests.runAll(works);
        Map<String, ServiceView> services = new TreeMap<>();
        ServiceView.listOf(found.getFirst()).forEach(service -> services.put(service.name(), service));
        Map<ObjectKind, Map<String, JsonObject>> parts = new EnumMap<>(ObjectKind.class);
        Map<ObjectKind, Map<String, JsonObject>> outside = new EnumMap<>(ObjectKind.class);
        int at = 1;
        StackVariables variables = StackVariables.NONE;
        for (ObjectKind kind : ObjectKind.values()) {
            Map<String, JsonObject> named = new TreeMap<>();
            found.get(at).forEach(object -> named.put(kind.nameOf(object), object));
            if (kind == ObjectKind.CONFIG) {
                variables = StackSettings.findVariables(named.values());
            }
            named.values()
                    .removeIf(object ->
                            StoredComposeFile.isComposeFile(new SecretView(object)) || StackSettings.isSetting(object));
            parts.put(kind, named);
            outside.put(kind, new TreeMap<>());
            at++;
        }
        for (Named other : others) {
            for (JsonObject object : found.get(at)) {
                outside.getOrDefault(other.kind(), Map.of()).put(other.name(), object);
            }
            at++;
        }
        return new CurrentStack(parts, services, outside, variables);
    }

    /// Returns all secrets, or all configs, by name, if the target uses too many external ones to fetch each.
    private static Map<ObjectKind, Map<String, JsonObject>> listManyExternalFiles(
            ParallelRequests requests, TargetStack target) throws IOException {
        Map<ObjectKind, Map<String, JsonObject>> listed = new EnumMap<>(ObjectKind.class);
        for (ObjectKind kind : List.of(ObjectKind.SECRET, ObjectKind.CONFIG)) {
            if (target.outside().stream().filter(other -> other.kind() == kind).count() > SINGLE_REQUESTS_MAX) {
                ParallelRequests.EngineCall<List<JsonObject>> list =
                        engine -> engine.list(RequestPath.of(Verb.LIST.of(kind.word())));
                Map<String, JsonObject> named = new HashMap<>();
                requests.runAll(List.of(list)).getFirst().forEach(object -> named.put(kind.nameOf(object), object));
                listed.put(kind, named);
            }
        }
        return listed;
    }

    /// Returns the stack's existing networks, secrets or configs, by name.
    Map<String, JsonObject> of(ObjectKind kind) {
        return parts.getOrDefault(kind, Map.of());
    }

    /// Returns the stack's existing network of this name.
    Optional<NetworkView> network(String name) {
        return Optional.ofNullable(of(ObjectKind.NETWORK).get(name)).map(NetworkView::new);
    }

    /// Returns the existing external networks, secrets or configs that the stack uses, by name.
    Map<String, JsonObject> outside(ObjectKind kind) {
        return outside.getOrDefault(kind, Map.of());
    }

    /// Returns the names of the stack's own and external networks, by ID.
    Map<String, String> networks() {
        Map<String, String> names = new HashMap<>();
        of(ObjectKind.NETWORK).forEach((name, network) -> names.put(ObjectKind.NETWORK.idOf(network), name));
        outside(ObjectKind.NETWORK).forEach((name, network) -> names.put(ObjectKind.NETWORK.idOf(network), name));
        return names;
    }

    /// Returns a list request that is filtered by the stack's label.
    static RequestPath listRequest(Operation list, String stack) {
        return RequestPath.of(list).filter("label", LABEL + "=" + stack);
    }

    /// Returns the networks that services use although the file does not define these networks: `host` and
    /// `bridge`.
    private static List<String> nodeLocalNetworks(TargetStack target) {
        List<String> known = new ArrayList<>();
        target.of(ObjectKind.NETWORK).forEach(network -> known.add(network.text("Name")));
        target.outside().forEach(other -> known.add(other.name()));
        List<String> others = new ArrayList<>();
        for (ServiceSpecView service : ServiceSpecView.listOf(target.services())) {
            for (TaskSpecView.Attachment network : service.taskTemplate().networks()) {
                String name = network.target();
                if (!known.contains(name)) {
                    known.add(name);
                    others.add(name);
                }
            }
        }
        return others;
    }

    /// Fetches a network, secret or config by name, as a list with one element; empty if the object does not
    /// exist.
    static List<JsonObject> find(EngineClient engine, ObjectKind kind, String name) throws IOException {
        RequestPath query = RequestPath.of(Verb.INSPECT.of(kind.word()), name);
        try {
            return List.of(engine.get(kind == ObjectKind.NETWORK ? query.with("scope", "swarm") : query));
        } catch (RefusedException refused) {
            if (refused.isNotFound()) {
                return List.of();
            }
            throw refused;
        }
    }
}
