package io.panal.client.migration;

import io.panal.client.json.JsonObject;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/// Translates a container of Docker to the request that creates the same container in Panal.
///
/// @param request the body of `POST /containers/create`
record ContainerPlan(PlainContainer original, JsonObject request) {
    /// The label of a container that a move has created. Its value is the id of Docker's container.
    static final String ORIGIN_LABEL = "panal.migration.origin";

    private static final int SWARM_ID_LENGTH = 25;

    /// Plans the container, and reports what differs afterwards.
    ///
    /// @param moving all containers of the move
    /// @param renumbered the networks that have other addresses in Panal
    static ContainerPlan of(
            PlainContainer original, List<PlainContainer> moving, Set<String> renumbered, Findings findings) {
        JsonObject request = original.json().tree("Config").copy();
        request.put("HostConfig", original.json().tree("HostConfig").copy());
        // Without a list, the image's entry point would return.
        request.put("Entrypoint", request.texts("Entrypoint"));
        request.make("Labels").put(ORIGIN_LABEL, original.id());
        var plan = new ContainerPlan(original, request);
        plan.translateMounts(findings);
        plan.translateNamespaces(moving, findings);
        plan.translateEndpoints(renumbered, findings);
        plan.keepAllocatedPorts();
        return plan;
    }

    private JsonObject hostConfig() {
        return request.tree("HostConfig");
    }

    /// Names the source of each mount, also of anonymous volumes and of those from `volumes_from`.
    private void translateMounts(Findings findings) {
        List<String> binds = new ArrayList<>();
        for (JsonObject mount : original.mounts()) {
            if (!mount.text("Type").matches("volume|bind")) {
                continue;
            }
            String target = mount.text("Destination");
            // A new container would fill a volume that the application has emptied, unless it has `nocopy`.
            boolean isVolume = mount.text("Type").equals("volume");
            String source = isVolume
                    ? mount.text("Name")
                    : ServicePlan.redirectSource(mount.text("Source"), original.subject(), findings);
            Optional<JsonObject> declared = hostConfig().trees("Mounts").stream()
                    .filter(other -> Path.of(other.text("Target")).equals(Path.of(target)))
                    .findFirst();
            if (declared.isPresent()) {
                declared.get().put("Source", source);
                if (isVolume) {
                    declared.get().make("VolumeOptions").put("NoCopy", true);
                }
            } else {
                List<String> options =
                        new ArrayList<>(List.of(mount.text("Mode").split(",", -1)));
                options.removeAll(List.of("", "ro", "rw", "nocopy"));
                if (isVolume) {
                    options.add("nocopy");
                }
                options.addFirst(mount.isTrue("RW") ? "rw" : "ro");
                binds.add(String.join(":", source, target, String.join(",", options)));
            }
        }
        hostConfig().put("Binds", binds).put("VolumesFrom", List.of());
    }

    /// Refers to other containers by name, because their ids change.
    private void translateNamespaces(List<PlainContainer> moving, Findings findings) {
        for (String reference : original.namespaceOwners()) {
            Optional<PlainContainer> owner =
                    moving.stream().filter(other -> other.hasIdOrName(reference)).findFirst();
            if (owner.isEmpty()) {
                findings.addObstacle(
                        original.subject(),
                        "it joins a namespace of container %.12s, which does not move: name that project too"
                                .formatted(reference));
                continue;
            }
            PlainContainer.NAMESPACE_MODES.stream()
                    .filter(mode -> hostConfig().text(mode).equals("container:" + reference))
                    .forEach(mode -> hostConfig().put(mode, "container:" + owner.get().name()));
        }
        // `inspect` shows inherited values, which a request must not have.
        if (hostConfig().text("NetworkMode").startsWith("container:")) {
            request.put("Hostname", "").put("Domainname", "").put("ExposedPorts", Map.of());
        } else if (hostConfig().text("UTSMode").equals("host")) {
            request.put("Hostname", "");
        }
    }

    private void translateEndpoints(Set<String> renumbered, Findings findings) {
        for (String network : original.networks()) {
            JsonObject endpoint = original.endpoint(network).copy();
            if (hostConfig().text("NetworkMode").equals(endpoint.text("NetworkID"))) {
                hostConfig().put("NetworkMode", network);
            }
            if (renumbered.contains(network)) {
                endpoint.map().remove("IPAMConfig");
            } else if (endpoint.text("NetworkID").length() == SWARM_ID_LENGTH) {
                // On an overlay, `inspect` shows the addresses that the swarm chose as if they were fixed.
                endpoint.map().keySet().retainAll(Set.of("Aliases", "GwPriority"));
                findings.note(original.subject(), "it gets another address on network " + network);
            }
            request.make("NetworkingConfig.EndpointsConfig").put(network, endpoint);
        }
    }

    /// Writes the host ports that Docker has chosen into the request.
    private void keepAllocatedPorts() {
        JsonObject bindings = hostConfig().tree("PortBindings");
        for (String port : bindings.map().keySet()) {
            List<String> chosen = new ArrayList<>(original.json().trees("NetworkSettings.Ports." + port).stream()
                    .map(binding -> binding.text("HostPort"))
                    .distinct()
                    .toList());
            bindings.trees(port).forEach(binding -> chosen.remove(binding.text("HostPort")));
            for (JsonObject binding : bindings.trees(port)) {
                if (!binding.text("HostPort").matches("[1-9][0-9]*") && !chosen.isEmpty()) {
                    binding.put("HostPort", chosen.removeFirst());
                }
            }
        }
    }

    /// Returns the request without volumes, networks and other containers, for a container that never starts.
    JsonObject stagingRequest() {
        JsonObject detached = request.copy().put("NetworkingConfig", Map.of()).put("MacAddress", "");
        detached.put("Labels", Map.of(Inventory.TEMPORARY_LABEL, original.project()));
        detached.tree("HostConfig")
                .put("Binds", List.of())
                .put("Mounts", List.of())
                .put("Links", List.of())
                .put("RestartPolicy", Map.of("Name", "no"))
                .put("NetworkMode", "none")
                .put("PidMode", "")
                .put("IpcMode", "");
        return detached;
    }
}
