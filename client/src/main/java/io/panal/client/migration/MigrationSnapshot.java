package io.panal.client.migration;

import io.panal.client.deploy.SwarmVolumes;
import io.panal.client.session.CommandFailure;
import io.panal.client.volume.DockerVolumes;
import io.panal.client.volume.DockerVolumes.Listing;
import java.io.IOException;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Both swarms and Docker's volumes, at one moment.
record MigrationSnapshot(Inventory docker, Inventory panal, Listing volumes) {
    static MigrationSnapshot read(MigrationSwarms swarms) throws IOException {
        return new MigrationSnapshot(
                Inventory.read(swarms.docker()), Inventory.read(swarms.panal()), DockerVolumes.list(swarms.panal()));
    }

    List<DockerService> services() {
        return DockerService.all(docker);
    }

    List<DockerService> servicesOf(Collection<String> stacks) throws CommandFailure {
        Set<String> known =
                services().stream().map(DockerService::stack).collect(Collectors.toCollection(TreeSet::new));
        for (String stack : stacks) {
            if (!known.contains(stack)) {
                throw CommandFailure.because("Docker's swarm has no stack %s; it has %s"
                        .formatted(stack, known.isEmpty() ? "none" : String.join(", ", known)));
            }
        }
        return services().stream()
                .filter(service -> stacks.contains(service.stack()))
                .toList();
    }

    TaskLocations locationsOf(DockerService service) throws IOException {
        return TaskLocations.of(service, docker, volumes, new Findings());
    }

    boolean isMoved(DockerService service) {
        return service.isStopped() && panal.services().containsKey(service.name());
    }

    /// The groups by overlays and volumes.
    List<StackGroup> stackGroups(Predicate<DockerService> isIncluded) {
        return StackGroup.of(
                services().stream()
                        .filter(service -> !service.isJob() && isIncluded.test(service))
                        .toList(),
                service -> Stream.concat(overlays(service), volumesOf(service)));
    }

    private Stream<String> overlays(DockerService service) {
        return Inventory.attachments(service.object().tree("Spec")).stream()
                .map(docker::networkName)
                .filter(docker.networks()::containsKey)
                .map("network "::concat);
    }

    static Stream<String> volumesOf(DockerService service) {
        return SwarmVolumes.mountedVolumeNames(service.object().tree("Spec")).stream()
                .filter(name -> !name.contains(".Service."))
                .map("volume "::concat);
    }

    /// @param isInSourceSwarm whether a service is in the swarm that the stacks leave
    void requireWholeGroups(Set<String> stacks, Predicate<DockerService> isInSourceSwarm, Findings findings) {
        for (StackGroup group : stackGroups(isInSourceSwarm.or(service -> stacks.contains(service.stack())))) {
            if (!Collections.disjoint(group.stacks(), stacks) && !stacks.containsAll(group.stacks())) {
                findings.addObstacle(
                        "stacks " + String.join(" ", group.stacks()),
                        "they share %s, which two swarms cannot: name them all, or part them with --force"
                                .formatted(String.join(", ", group.shared())));
            }
        }
    }

    void requireAllNodes(Findings findings) {
        docker.nodes().stream()
                .filter(Inventory::isReady)
                .forEach(node -> requireNode(Inventory.hostnameOf(node), findings));
    }

    void requireNode(String hostname, Findings findings) {
        String subject = "node " + hostname;
        if (docker.readyNode(hostname).isEmpty()) {
            findings.addObstacle(subject, "Docker has no single ready node of this name: see `docker node ls`");
        } else if (panal.readyNode(hostname).isEmpty()) {
            findings.addObstacle(
                    subject,
                    "it is no ready node of Panal: start Panal there, or run the line of `panal swarm invite`");
        } else if (volumes.withoutDocker().contains(hostname)) {
            findings.addObstacle(
                    subject,
                    "Panal does not find Docker there, and would miss its volumes: set PANAL_DOCKER_HOST and PANAL_DOCKER_ROOT in /etc/default/panal, and restart Panal");
        } else {
            volumes.failedNodes().stream()
                    .filter(silent -> silent.hostname().equals(hostname))
                    .forEach(silent -> findings.addObstacle(subject, "its volumes are unknown: " + silent.reason()));
        }
    }
}
