package io.panal.client.deploy;

import io.panal.client.json.JsonObject;
import io.panal.core.model.Network.NetworkSpec;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/// Converts a standalone service, made by `service create`, to a member of a stack for export to a compose file.
/// Makes only unavoidable changes.
final class Adoption {
    /// A regular expression for the placeholder `{{.Service.Name}}` in a mount's source.
    private static final String NAME_TEMPLATE = "\\{\\{\\s*\\.Service\\.Name\\s*}}";

    private Adoption() {}

    /// Returns a copy of a service with the stack's name prefix and labels. The previous name remains as a network
    /// alias.
    ///
    /// @param networks the network names by ID
    static JsonObject adoptInto(String stack, JsonObject service, Map<String, String> networks) {
        JsonObject spec = CanonicalSpec.of(ChosenPorts.specWithAssignedPorts(service), networks)
                .copy();
        String name = spec.text("Name");
        String key = name.startsWith(stack + "_") ? name.substring(stack.length() + 1) : name;
        spec.put("Name", stack + "_" + key).make("Labels").put(CurrentStack.LABEL, stack);
        JsonObject task = spec.make("TaskTemplate");
        task.make("ContainerSpec.Labels").put(CurrentStack.LABEL, stack);
        if (!task.has("Networks")) {
            task.put(
                    "Networks",
                    List.of(JsonObject.empty().put("Target", stack + "_default").map()));
        }
        for (JsonObject network : task.trees("Networks")) {
            if (!NetworkSpec.PREDEFINED_DRIVERS.contains(network.text("Target"))) {
                network.put(
                        "Aliases",
                        Stream.concat(network.texts("Aliases").stream(), Stream.of(key))
                                .toList());
            }
        }
        for (JsonObject mount : task.trees("ContainerSpec.Mounts")) {
            // Under its new name, the service would get other, empty volumes.
            mount.put("Source", mount.text("Source").replaceAll(NAME_TEMPLATE, name));
            if (mount.has("VolumeOptions.DriverConfig")) {
                mount.make("VolumeOptions.Labels").put(CurrentStack.LABEL, stack);
            }
        }
        return service.copy().put("Spec", spec);
    }
}
