package io.panal.web.play;

import io.panal.api.model.Label;
import io.panal.api.request.Operation;
import io.panal.client.json.JsonObject;
import io.panal.client.view.NetworkView;
import io.panal.client.view.NodeView;
import io.panal.client.view.SecretView;
import io.panal.client.view.ServiceSpecView;
import io.panal.client.view.ServiceView;
import io.panal.client.view.TaskSpecView;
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
/// The API does not return the content of secrets, and others may use a template, so a secret is exported without
/// its value.
record TemplateExporter(MachineEngines engines, MachineName manager) {
    /// Builds a playground template from the given machines and the swarm's networks and services.
    SessionTemplate export(String name, Map<String, String> title, List<SessionTemplate.Member> members)
            throws IOException {
        var networkNames = new HashMap<String, String>();
        var networks = new ArrayList<Map<String, Object>>();
        for (NetworkView network : engines.call(
                manager,
                MachineEngines.SHORT_TIMEOUT,
                engine -> NetworkView.listOf(engine.list(Operation.NETWORK_LIST)))) {
            networkNames.put(network.id(), network.name());
            if (network.scope().equals("swarm") && !network.isIngress()) {
                networks.add(networkCreateRequest(network));
            }
        }
        var services = new ArrayList<Map<String, Object>>();
        for (ServiceView service : engines.call(
                manager,
                MachineEngines.SHORT_TIMEOUT,
                engine -> ServiceView.listOf(engine.list(Operation.SERVICE_LIST)))) {
            ServiceSpecView spec = service.spec();
            for (TaskSpecView.Attachment attached : spec.networks()) {
                String id = attached.target();
                JsonObject _ = attached.put("Target", networkNames.getOrDefault(id, id));
            }
            services.add(withoutNullFields(spec));
        }
        Map<String, Map<String, String>> labels = new HashMap<>();
        NodeView.listOf(list(Operation.NODE_LIST)).forEach(node -> labels.put(node.hostname(), node.labels()));
        return new SessionTemplate(
                name,
                title,
                members.stream()
                        .map(member -> new SessionTemplate.Member(
                                member.name(),
                                member.role(),
                                labels.getOrDefault(member.name(), Map.of()),
                                member.images(),
                                member.run()))
                        .toList(),
                networks,
                listSpecs(Operation.SECRET_LIST),
                listSpecs(Operation.CONFIG_LIST),
                services,
                Map.of(),
                List.of());
    }

    private List<JsonObject> list(Operation operation) throws IOException {
        return engines.call(manager, MachineEngines.SHORT_TIMEOUT, engine -> engine.list(operation));
    }

    /// Lists the specs of the secrets or configs, without the receivers of alerts, whose value must be a URL.
    private List<Map<String, Object>> listSpecs(Operation operation) throws IOException {
        return SecretView.listOf(list(operation)).stream()
                .filter(object -> !object.labels().containsKey(Label.ALERT_FORMAT.key()))
                .map(object -> withoutNullFields(object.spec()))
                .toList();
    }

    /// Returns the Engine API request body that recreates a network, without the allocated VXLAN ID.
    private static Map<String, Object> networkCreateRequest(NetworkView network) {
        var request = new TreeMap<String, Object>();
        request.put("Name", network.name());
        request.put("Driver", network.driver());
        request.put("Attachable", network.isAttachable());
        request.put("Options", network.options());
        request.put("Labels", network.labels());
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
