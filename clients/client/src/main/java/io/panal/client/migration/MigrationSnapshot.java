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

/// A snapshot of Docker's swarm, Panal's swarm and Docker's volumes, from which a migration is planned.
record MigrationSnapshot(Inventory docker, Inventory panal, Listing volumes) {
    /// Fetches the state of Docker's swarm and Panal's swarm, and Docker's volumes on all nodes.
    static MigrationSnapshot read(MigrationSwarms swarms) throws IOException {
        return new MigrationSnapshot(
                Inventory.read(swarms.docker()), Inventory.read(swarms.panal()), DockerVolumes.list(swarms.panal()));
    }

    /// Returns all services of Docker's swarm, with tasks.
    List<DockerService> services() {
        return DockerService.all(docker);
    }

    /// Returns the services of these stacks in Docker's swarm. Throws for an unknown stack.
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

    /// Finds the nodes and local volumes of a Docker service, without reporting migration warnings or errors.
    TaskLocations locationsOf(DockerService service) throws IOException {
        return TaskLocations.of(service, docker, volumes, new Findings());
    }

    /// Returns whether the service is already migrated: stopped in Docker, and present in Panal.
    boolean isMoved(DockerService service) {
        return service.isStopped() && panal.services().containsKey(service.name());
    }

    /// Groups Docker's stacks by shared overlay networks and volumes. Considers only the services that match the
    /// predicate, and no jobs.
    List<StackGroup> stackGroups(Predicate<DockerService> isIncluded) {
        return StackGroup.of(
                services().stream()
                        .filter(service -> !service.isJob() && isIncluded.test(service))
                        .toList(),
                service -> Stream.concat(overlays(service), volumesOf(service)));
    }

    /// Returns the service's overlay networks, each as `network NAME`.
    private Stream<String> overlays(DockerService service) {
        return Inventory.attachments(service.object().spec()).stream()
                .map(docker::networkName)
                .filter(docker.networks()::containsKey)
                .map("network "::concat);
    }

    /// Returns the named volumes that the service could share with other services, each as `volume NAME`.
    static Stream<String> volumesOf(DockerService service) {
        return SwarmVolumes.mountedVolumeNames(service.object().spec()).stream()
                .filter(name -> !name.contains(".Service."))
                .map("volume "::concat);
    }

    /// Records a blocking error if migrating `stacks` would separate stacks that share a network or a volume.
    ///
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

    /// Checks that every ready Docker node is also a usable Panal node; see [#requireNode].
    void requireAllNodes(Findings findings) {
        docker.nodes().stream()
                .filter(Inventory::isReady)
                .forEach(node -> requireNode(Inventory.hostnameOf(node), findings));
    }

    /// Blocks the migration unless the host is a ready node in both Docker and Panal, and Panal can list Docker's
    /// volumes there.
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
