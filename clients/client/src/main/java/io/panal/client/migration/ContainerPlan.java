package io.panal.client.migration;

import io.panal.client.json.JsonObject;
import io.panal.client.view.ContainerView;
import io.panal.client.view.MountView;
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
    /// The label that marks a Panal container as created by a migration. The value is the id of the original
    /// Docker container.
    static final String ORIGIN_LABEL = "panal.migration.origin";

    /// The length of a swarm object's ID, which distinguishes an overlay network from a local network.
    private static final int SWARM_ID_LENGTH = 25;

    /// Builds the request that recreates a Docker container in Panal, and adds differences and obstacles to
    /// `findings`.
    ///
    /// @param moving all containers that migrate together
    /// @param renumbered the names of the networks that get another subnet in Panal
    static ContainerPlan of(
            PlainContainer original, List<PlainContainer> moving, Set<String> renumbered, Findings findings) {
        JsonObject request = original.json().config().copy();
        request.put("HostConfig", original.json().hostConfig().copy());
        // Always send a list, even if empty: otherwise the image's entry point would apply again.
        request.put("Entrypoint", request.texts("Entrypoint"));
        request.make("Labels").put(ORIGIN_LABEL, original.id());
        var plan = new ContainerPlan(original, request);
        plan.translateMounts(findings);
        plan.translateNamespaces(moving, findings);
        plan.translateEndpoints(renumbered, findings);
        plan.keepAllocatedPorts();
        return plan;
    }

    /// Returns the mutable `HostConfig` of the container's create request.
    private ContainerView.HostConfig hostConfig() {
        return new ContainerView.HostConfig(request.tree("HostConfig"));
    }

    /// Writes an explicit source for each volume and bind mount into the create request, including anonymous
    /// volumes and mounts inherited through `volumes_from`.
    private void translateMounts(Findings findings) {
        List<String> binds = new ArrayList<>();
        for (ContainerView.MountPoint mount : original.mounts()) {
            if (!mount.type().matches("volume|bind")) {
                continue;
            }
            String target = mount.destination();
            // A new container would fill a volume that the application has emptied, unless it has `nocopy`.
            boolean isVolume = mount.type().equals("volume");
            String source =
                    isVolume ? mount.name() : ServicePlan.redirectSource(mount.source(), original.subject(), findings);
            Optional<MountView> declared = hostConfig().mounts().stream()
                    .filter(other -> Path.of(other.target()).equals(Path.of(target)))
                    .findFirst();
            if (declared.isPresent()) {
                declared.get().put("Source", source);
                if (isVolume) {
                    declared.get().make("VolumeOptions").put("NoCopy", true);
                }
            } else {
                List<String> options = new ArrayList<>(List.of(mount.mode().split(",", -1)));
                options.removeAll(List.of("", "ro", "rw", "nocopy"));
                if (isVolume) {
                    options.add("nocopy");
                }
                options.addFirst(mount.isWritable() ? "rw" : "ro");
                binds.add(String.join(":", source, target, String.join(",", options)));
            }
        }
        hostConfig().put("Binds", binds).put("VolumesFrom", List.of());
    }

    /// Rewrites `container:ID` namespace modes to use container names, because ids change in the migration.
    /// Reports an obstacle if the referenced container does not migrate.
    private void translateNamespaces(List<PlainContainer> moving, Findings findings) {
        for (String reference : original.namespaceOwners()) {
            Optional<PlainContainer> owner = moving.stream()
                    .filter(other -> other.hasIdOrName(reference))
                    .findFirst();
            if (owner.isEmpty()) {
                findings.addObstacle(
                        original.subject(),
                        "it joins a namespace of container %.12s, which does not move: name that project too"
                                .formatted(reference));
                continue;
            }
            PlainContainer.NAMESPACE_MODES.stream()
                    .filter(mode -> hostConfig().text(mode).equals("container:" + reference))
                    .forEach(mode ->
                            hostConfig().put(mode, "container:" + owner.get().name()));
        }
        // `inspect` shows inherited values, which a request must not have.
        if (hostConfig().networkMode().startsWith("container:")) {
            request.put("Hostname", "").put("Domainname", "").put("ExposedPorts", Map.of());
        } else if (hostConfig().utsMode().equals("host")) {
            request.put("Hostname", "");
        }
    }

    /// Copies the container's network endpoints into the create request. Drops the IP addresses on overlays, and
    /// on networks that get another subnet in Panal.
    private void translateEndpoints(Set<String> renumbered, Findings findings) {
        for (String network : original.networks()) {
            JsonObject endpoint = original.endpoint(network).copy();
            if (hostConfig().networkMode().equals(endpoint.text("NetworkID"))) {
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

    /// Writes the host ports that Docker allocated dynamically into the create request, so that the container
    /// keeps the same ports in Panal.
    private void keepAllocatedPorts() {
        JsonObject bindings = hostConfig().portBindings();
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

    /// Returns the create request for the staging container, which never starts and only holds files during the
    /// migration. The request omits volumes, networks and references to other containers.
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
