package io.panal.client.deploy;

import io.panal.api.model.Network.NetworkSpec;
import io.panal.client.json.JsonObject;
import io.panal.client.view.MountView;
import io.panal.client.view.ServiceSpecView;
import io.panal.client.view.ServiceView;
import io.panal.client.view.TaskSpecView;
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
    static ServiceView adoptInto(String stack, ServiceView service, Map<String, String> networks) {
        ServiceSpecView spec =
                new ServiceSpecView(CanonicalSpec.of(ChosenPorts.specWithAssignedPorts(service), networks)
                        .copy());
        String name = spec.name();
        String key = name.startsWith(stack + "_") ? name.substring(stack.length() + 1) : name;
        spec.put("Name", stack + "_" + key).make("Labels").put(CurrentStack.LABEL, stack);
        TaskSpecView task = new TaskSpecView(spec.make("TaskTemplate"));
        task.make("ContainerSpec.Labels").put(CurrentStack.LABEL, stack);
        if (!task.hasNetworks()) {
            task.put(
                    "Networks",
                    List.of(JsonObject.empty().put("Target", stack + "_default").map()));
        }
        for (TaskSpecView.Attachment network : task.networks()) {
            if (!NetworkSpec.PREDEFINED_DRIVERS.contains(network.target())) {
                network.put(
                        "Aliases",
                        Stream.concat(network.aliases().stream(), Stream.of(key))
                                .toList());
            }
        }
        for (MountView mount : task.containerSpec().mounts()) {
            // Under its new name, the service would get other, empty volumes.
            mount.put("Source", mount.source().replaceAll(NAME_TEMPLATE, name));
            if (mount.hasDriverConfig()) {
                mount.make("VolumeOptions.Labels").put(CurrentStack.LABEL, stack);
            }
        }
        return new ServiceView(service.copy().put("Spec", spec));
    }
}
