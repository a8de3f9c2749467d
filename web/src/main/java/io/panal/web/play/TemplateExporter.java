package io.panal.web.play;

import io.panal.client.json.JsonObject;
import io.panal.core.access.Operation;
import io.panal.machines.model.MachineName;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/// Exports the networks and services of a session's swarm as a template that recreates the same objects in another
/// swarm.
///
/// The API does not return the content of secrets, so services with secrets or configs are omitted.
record TemplateExporter(MachineEngines engines, MachineName manager) {
    /// Builds a playground template from the given machines and the swarm's networks and services. Omits services
    /// with secrets or configs.
    SessionTemplate export(String name, Map<String, String> title, List<SessionTemplate.Member> members)
            throws IOException {
        var networkNames = new HashMap<String, String>();
        var networks = new ArrayList<Map<String, Object>>();
        for (JsonObject network :
                engines.call(manager, MachineEngines.SHORT_TIMEOUT, engine -> engine.list(Operation.NETWORK_LIST))) {
            networkNames.put(network.text("Id"), network.text("Name"));
            if (network.text("Scope").equals("swarm") && !network.isTrue("Ingress")) {
                networks.add(networkCreateRequest(network));
            }
        }
        var services = new ArrayList<Map<String, Object>>();
        for (JsonObject service :
                engines.call(manager, MachineEngines.SHORT_TIMEOUT, engine -> engine.list(Operation.SERVICE_LIST))) {
            JsonObject spec = service.tree("Spec");
            JsonObject container = spec.tree("TaskTemplate.ContainerSpec");
            if (container.trees("Secrets").isEmpty()
                    && container.trees("Configs").isEmpty()) {
                for (JsonObject attached : spec.trees("TaskTemplate.Networks")) {
                    String id = attached.text("Target");
                    JsonObject _ = attached.put("Target", networkNames.getOrDefault(id, id));
                }
                services.add(withoutNullFields(spec));
            }
        }
        return new SessionTemplate(name, title, members, networks, services, Map.of(), List.of());
    }

    /// Returns the Engine API request body that recreates a network, without the allocated VXLAN ID.
    private static Map<String, Object> networkCreateRequest(JsonObject network) {
        var request = new TreeMap<String, Object>();
        request.put("Name", network.text("Name"));
        request.put("Driver", network.text("Driver"));
        request.put("Attachable", network.isTrue("Attachable"));
        request.put("Options", network.strings("Options"));
        request.put("Labels", network.strings("Labels"));
        ((Map<?, ?>) request.get("Options")).remove("com.docker.network.driver.overlay.vxlanid_list");
        return request;
    }

    /// Returns a JSON object's top-level fields without nulls, sorted by name.
    private static Map<String, Object> withoutNullFields(JsonObject tree) {
        var fields = new TreeMap<String, Object>();
        tree.map().forEach((name, value) -> {
            if (value != null) {
                fields.put(name, value);
            }
        });
        return fields;
    }
}
