package io.panal.node.engine.cluster;

import io.panal.core.api.ApiRefusal;
import io.panal.core.api.ApiRequest;
import io.panal.core.api.FieldNames;
import io.panal.core.api.Lookup;
import io.panal.core.api.SyntaxErrors;
import io.panal.core.codec.Codec;
import io.panal.core.manager.control.Response;
import io.panal.core.model.ServiceSpec;
import io.panal.core.store.View;
import io.panal.http.HttpRefusal;
import io.panal.network.local.LocalNetwork;
import io.panal.network.local.LocalNetworks;
import io.panal.node.host.BuiltInNetworks;
import io.panal.node.host.ContainerNames;
import java.nio.charset.StandardCharsets;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.random.RandomGenerator;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/// Completes a service's spec with what only this host knows, before a manager reads it.
final class ServiceBodies {
    private static final String SERVICES_PATH = "/services/";

    private final RandomGenerator random;
    private final LocalNetworks local;

    ServiceBodies(RandomGenerator random, LocalNetworks local) {
        this.random = random;
        this.local = local;
    }

    /// Writes the names in a service's spec as the API does, so that all later steps find them.
    ///
    /// Leaves other requests unchanged, and invalid ones, which [io.panal.core.api.ClusterApi] refuses.
    static ApiRequest normalizeFieldNames(ApiRequest request) {
        if (!hasSpec(request) || SyntaxErrors.find(request.body()).isPresent()) {
            return request;
        }
        try {
            JsonNode tree = FieldNames.parse(request.body());
            return request.withBody(FieldNames.normalize(tree, ServiceSpec.class).toString());
        } catch (ApiRefusal _) {
            return request;
        }
    }

    private static boolean hasSpec(ApiRequest request) {
        return request.method().equals("POST")
                && request.path().startsWith(SERVICES_PATH)
                && (request.path().equals(SERVICES_PATH + "create") || request.path().endsWith("/update"));
    }

    /// Leaves other requests, and bodies that are not JSON, unchanged.
    ApiRequest completeSpec(ApiRequest request, View view) throws HttpRefusal {
        if (!hasSpec(request)) {
            return request;
        }
        boolean creates = request.path().equals(SERVICES_PATH + "create");
        try {
            JsonNode tree = Codec.JSON.parse(request.body().getBytes(StandardCharsets.UTF_8));
            if (!(tree instanceof ObjectNode spec)) {
                return request;
            }
            boolean changed = creates && addName(spec, view);
            for (JsonNode networks :
                    List.of(spec.path("Networks"), spec.path("TaskTemplate").path("Networks"))) {
                for (JsonNode network : networks) {
                    changed |= network instanceof ObjectNode target && replaceNetworkId(target, view);
                }
            }
            return changed ? request.withBody(spec.toString()) : request;
        } catch (Codec.Malformed _) {
            return request;
        }
    }

    /// Gives a service without a name a random one, as Docker does.
    private boolean addName(ObjectNode spec, View view) {
        if (!spec.path("Name").asString("").isEmpty()) {
            return false;
        }
        Iterator<String> names = ContainerNames.candidates(random);
        String name = names.next();
        while (view.serviceNamed(name).isPresent()) {
            name = names.next();
        }
        spec.put("Name", name);
        return true;
    }

    /// Whether the leader has refused the name that [#completeSpec] chose, because another request took it
    /// meanwhile. Nothing was created then, so the request can be completed and sent again.
    static boolean isGeneratedNameTaken(ApiRequest original, ApiRequest completed, Response response) {
        return response instanceof Response.NameTaken
                && name(original).isEmpty()
                && !name(completed).isEmpty();
    }

    private static String name(ApiRequest request) {
        return Codec.JSON
                .parse(request.body().getBytes(StandardCharsets.UTF_8))
                .path("Name")
                .asString("");
    }

    /// `host` and `bridge` have a different id on each host, so their ids are replaced by names.
    private boolean replaceNetworkId(ObjectNode network, View view) throws HttpRefusal {
        String target = network.path("Target").asString("");
        if (Lookup.findNetwork(view, target).isPresent()) {
            return false;
        }
        Optional<String> here =
                BuiltInNetworks.findPredefinedName(target).or(() -> local.find(target).map(LocalNetwork::name));
        if (here.isPresent() && Lookup.findNetwork(view, here.get()).isEmpty()) {
            throw new HttpRefusal(
                    403,
                    ("The network %s cannot be used with services. Only networks scoped to the swarm can be used,"
                                    + " such as those created with the overlay driver.")
                            .formatted(here.get()));
        }
        here.ifPresent(name -> network.put("Target", name));
        return here.isPresent();
    }
}
