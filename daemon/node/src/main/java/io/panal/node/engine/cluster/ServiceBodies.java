package io.panal.node.engine.cluster;

import io.panal.api.codec.Codec;
import io.panal.api.model.ServiceSpec;
import io.panal.api.reason.PreflightText;
import io.panal.api.request.ApiRefusal;
import io.panal.api.request.FieldNames;
import io.panal.api.request.SyntaxErrors;
import io.panal.core.engine.ApiRequest;
import io.panal.core.engine.Lookup;
import io.panal.core.manager.control.Response;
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

/// Completes the service spec in a request with host-specific data, before the cluster API parses the spec.
final class ServiceBodies {
    private static final String SERVICES_PATH = "/services/";

    /// The source of names for unnamed services.
    private final RandomGenerator random;
    /// This host's networks, for translating a local network ID to a name.
    private final LocalNetworks local;

    ServiceBodies(RandomGenerator random, LocalNetworks local) {
        this.random = random;
        this.local = local;
    }

    /// Rewrites the field names of a service spec to the API's canonical spelling, so that later steps find the
    /// fields.
    ///
    /// Returns other requests unchanged, as well as invalid requests, which [io.panal.core.engine.ClusterApi]
    /// rejects.
    static ApiRequest normalizeFieldNames(ApiRequest request) {
        if (!hasSpec(request) || SyntaxErrors.find(request.body()).isPresent()) {
            return request;
        }
        try {
            JsonNode tree = FieldNames.parse(request.body());
            return request.withBody(
                    FieldNames.normalize(tree, ServiceSpec.class).toString());
        } catch (ApiRefusal _) {
            return request;
        }
    }

    /// Returns whether the request creates or updates a service.
    private static boolean hasSpec(ApiRequest request) {
        return request.method().equals("POST")
                && request.path().startsWith(SERVICES_PATH)
                && (request.path().equals(SERVICES_PATH + "create")
                        || request.path().endsWith("/update"));
    }

    /// Gives an unnamed new service a random name, and replaces host-local network IDs with names. Returns other
    /// requests and malformed bodies unchanged.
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

    /// Gives an unnamed service a random unused name, as Docker does, and returns whether the spec changed.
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

    /// Returns whether the leader rejected the name that [#completeSpec] generated, because a concurrent request
    /// took the name. Nothing was created, so the request can be retried with a new name.
    static boolean isGeneratedNameTaken(ApiRequest original, ApiRequest completed, Response response) {
        return response instanceof Response.NameTaken
                && name(original).isEmpty()
                && !name(completed).isEmpty();
    }

    /// Returns the service name in the request body, or an empty string.
    private static String name(ApiRequest request) {
        return Codec.JSON
                .parse(request.body().getBytes(StandardCharsets.UTF_8))
                .path("Name")
                .asString("");
    }

    /// Replaces a host-local network ID with the network's name, because `host` and `bridge` have a different ID
    /// on each host.
    ///
    /// @return whether the target was replaced
    /// @throws HttpRefusal if the network cannot be used with services
    private boolean replaceNetworkId(ObjectNode network, View view) throws HttpRefusal {
        String target = network.path("Target").asString("");
        if (Lookup.findNetwork(view, target).isPresent()) {
            return false;
        }
        Optional<String> here = BuiltInNetworks.findPredefinedName(target)
                .or(() -> local.find(target).map(LocalNetwork::name));
        if (here.isPresent() && Lookup.findNetwork(view, here.get()).isEmpty()) {
            throw new HttpRefusal(403, PreflightText.NETWORK_NOT_FOR_SERVICES.format(here.get()));
        }
        here.ifPresent(name -> network.put("Target", name));
        return here.isPresent();
    }
}
