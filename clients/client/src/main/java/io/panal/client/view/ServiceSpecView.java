package io.panal.client.view;

import io.panal.api.model.Deployment;
import io.panal.client.json.JsonObject;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;

/// A service's spec, as a request sends it and a service has it.
public final class ServiceSpecView extends JsonObject {
    public ServiceSpecView(JsonObject json) {
        super(json.map());
    }

    public static List<ServiceSpecView> listOf(List<JsonObject> objects) {
        return wrapAll(objects, ServiceSpecView::new);
    }

    public static ServiceSpecView none() {
        return new ServiceSpecView(empty());
    }

    @Override
    public ServiceSpecView copy() {
        return new ServiceSpecView(super.copy());
    }

    public JsonObject endpointSpec() {
        return tree("EndpointSpec");
    }

    public boolean hasPorts() {
        return has("EndpointSpec.Ports");
    }

    public List<PortView> ports() {
        return PortView.listOf(trees("EndpointSpec.Ports"));
    }

    public Map<String, String> labels() {
        return strings("Labels");
    }

    public JsonObject mode() {
        return tree("Mode");
    }

    public JsonObject replicated() {
        return tree("Mode.Replicated");
    }

    public JsonObject replicatedJob() {
        return tree("Mode.ReplicatedJob");
    }

    public String name() {
        return text("Name");
    }

    public List<JsonObject> legacyNetworks() {
        return trees("Networks");
    }

    public JsonObject rollbackConfig() {
        return tree("RollbackConfig");
    }

    public JsonObject taskTemplate() {
        return tree("TaskTemplate");
    }

    public JsonObject containerSpec() {
        return tree("TaskTemplate.ContainerSpec");
    }

    public List<JsonObject> configs() {
        return trees("TaskTemplate.ContainerSpec.Configs");
    }

    public String image() {
        return text("TaskTemplate.ContainerSpec.Image");
    }

    public List<MountView> mounts() {
        return MountView.listOf(trees("TaskTemplate.ContainerSpec.Mounts"));
    }

    public List<JsonObject> secrets() {
        return trees("TaskTemplate.ContainerSpec.Secrets");
    }

    public String logDriverName() {
        return text("TaskTemplate.LogDriver.Name");
    }

    public List<JsonObject> networks() {
        return trees("TaskTemplate.Networks");
    }

    public List<String> constraints() {
        return texts("TaskTemplate.Placement.Constraints");
    }

    public boolean hasPlatforms() {
        return has("TaskTemplate.Placement.Platforms");
    }

    public List<JsonObject> platforms() {
        return trees("TaskTemplate.Placement.Platforms");
    }

    public List<JsonObject> preferences() {
        return trees("TaskTemplate.Placement.Preferences");
    }

    public JsonObject resources() {
        return tree("TaskTemplate.Resources");
    }

    public JsonObject updateConfig() {
        return tree("UpdateConfig");
    }

    public String updateOrder() {
        return text("UpdateConfig.Order");
    }

    /// Returns the name without the stack's prefix.
    public String nameInStack() {
        String prefix = labels().getOrDefault(Deployment.STACK, "") + "_";
        return name().startsWith(prefix) ? name().substring(prefix.length()) : name();
    }

    /// Returns a copy of the container's variables that have a value, by name.
    public Map<String, String> variables() {
        Map<String, String> variables = new TreeMap<>();
        for (String pair : containerSpec().texts("Env")) {
            int equals = pair.indexOf('=');
            if (equals >= 0) {
                variables.put(pair.substring(0, equals), pair.substring(equals + 1));
            }
        }
        return variables;
    }

    /// Replaces the container's variables that have a value, and sorts all as a compose file's plan does.
    public void putVariables(Map<String, String> variables) {
        make("TaskTemplate.ContainerSpec")
                .put(
                        "Env",
                        Stream.concat(
                                        containerSpec().texts("Env").stream()
                                                .filter(name -> !name.contains("=") && !variables.containsKey(name)),
                                        variables.entrySet().stream()
                                                .map(pair -> pair.getKey() + "=" + pair.getValue()))
                                .sorted()
                                .toList());
    }
}
