package io.panal.client.migration;

import io.panal.api.request.Operation;
import io.panal.client.deploy.SwarmVolumes;
import io.panal.client.engine.EngineClient;
import io.panal.client.session.CommandFailure;
import io.panal.client.view.InfoView;
import io.panal.client.view.ServiceView;
import io.panal.client.view.VolumeView;
import io.panal.client.volume.DockerVolumes;
import io.panal.client.volume.DockerVolumes.Carry;
import io.panal.client.volume.DockerVolumes.ListedVolume;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// A snapshot of this server for migrating compose projects: the standalone containers of Docker and Panal, and
/// Docker's volumes.
///
/// @param pins the pinned volumes of Panal's swarm; empty unless this server is a manager
record ProjectSurvey(
        String hostname,
        ComposeProjects docker,
        List<PlainContainer> panal,
        List<ListedVolume> volumes,
        List<VolumeView> pins) {
    /// Queries Docker and Panal for this server's containers and volumes.
    ///
    /// @throws CommandFailure if Panal cannot list Docker's volumes on this server
    static ProjectSurvey read(MigrationSwarms swarms) throws CommandFailure, IOException {
        InfoView info = swarms.panal().info();
        boolean isManager = info.swarm().isManager();
        String node = isManager ? info.swarm().nodeId() : "";
        DockerVolumes.Listing listing = DockerVolumes.list(swarms.panal());
        for (DockerVolumes.FailedNode silent : listing.failedNodes()) {
            if (silent.nodeId().equals(node)) {
                throw CommandFailure.because("Panal cannot list Docker's volumes: " + silent.reason());
            }
        }
        return new ProjectSurvey(
                info.name(),
                ComposeProjects.read(swarms.docker()),
                PlainContainer.list(swarms.panal()),
                listing.volumes().stream()
                        .filter(found -> found.nodeId().equals(node))
                        .toList(),
                isManager ? SwarmVolumes.list(swarms.panal()).orElse(List.of()) : List.of());
    }

    /// Returns the containers in Panal that belong to these compose projects.
    List<PlainContainer> containersInPanal(Set<String> projects) {
        return panal.stream()
                .filter(container -> projects.contains(container.project()))
                .toList();
    }

    /// Returns whether a moved project has stopped in Panal and started in Docker, so that Panal's containers are
    /// stale.
    boolean isReturning(String project) {
        List<PlainContainer> twins = containersInPanal(Set.of(project));
        return docker.hasRestarted(project)
                && twins.stream().noneMatch(PlainContainer::isRunning)
                && twins.stream().anyMatch(twin -> twin.json().state().status().equals("exited"));
    }

    /// Returns the projects' volumes whose files are in an engine's data root, and not on a device or network
    /// share.
    Stream<ListedVolume> localVolumes(Set<String> projects) {
        Set<String> names = docker.volumes(projects);
        return volumes.stream()
                .filter(found -> names.contains(found.name()) && found.state() != DockerVolumes.State.ELSEWHERE);
    }

    /// Hands the projects' volumes over between Docker and Panal, skipping volumes that the destination already
    /// owns.
    ///
    /// @param isBack whether the destination is Docker
    /// @throws IOException if a volume cannot be handed over
    void carryVolumes(MigrationSwarms swarms, Set<String> projects, boolean isBack) throws IOException {
        List<Carry> carries = new ArrayList<>();
        for (String name : docker.volumes(projects)) {
            // A volume that Docker has pruned since the move is not listed.
            ListedVolume volume = volumes.stream()
                    .filter(found -> found.name().equals(name))
                    .findFirst()
                    .orElse(new ListedVolume("", "", name, DockerVolumes.State.CARRIED, "", List.of()));
            boolean isInPanal = Inventory.find(swarms.panal(), Operation.VOLUME_INSPECT_LOCAL, name)
                    .filter(panalVolume -> !panalVolume.has("Options.device"))
                    .isPresent();
            boolean needsCarry = switch (volume.state()) {
                case FILLED -> !isBack;
                case EMPTY -> !isBack || isInPanal;
                case CARRIED -> isBack && isInPanal;
                case ELSEWHERE -> false;
            };
            if (needsCarry) {
                carries.add(new Carry(volume.hostname(), name, "", isBack));
            }
        }
        List<String> failures = swarms.carry(carries);
        if (!failures.isEmpty()) {
            throw new IOException(String.join("\n", failures));
        }
    }

    /// Finds the connections that other workloads lose when the projects leave an engine, and names the projects
    /// that should move too.
    Findings findLosses(EngineClient engine, Set<String> projects) throws IOException {
        Map<String, String> projectByContainer = (engine.isPanal() ? panal : docker.containers())
                .stream()
                        .filter(container -> !container.project().isEmpty())
                        .collect(Collectors.toMap(PlainContainer::name, PlainContainer::project));
        return splitWorkloads(engine, projects, projectByContainer).findLosses();
    }

    /// Splits the workloads of the source engine into the projects' containers and the workloads that stay behind.
    private WorkloadSplit splitWorkloads(
            EngineClient engine, Set<String> projects, Map<String, String> projectByContainer) throws IOException {
        List<Workload> moving = new ArrayList<>();
        List<Workload> staying = new ArrayList<>();
        for (PlainContainer container : engine.isPanal() ? panal : docker.containers()) {
            boolean hasMoved = !engine.isPanal() && docker.hasLeftDocker(container.project());
            if (!hasMoved) {
                List<Workload> side = projects.contains(container.project()) ? moving : staying;
                side.add(Workload.ofContainer(container, hostname));
            }
        }
        if (MigrationSwarms.isManager(engine)) {
            Inventory swarm = Inventory.read(engine);
            DockerService.all(swarm).stream()
                    .filter(service -> !service.isStopped())
                    .forEach(service -> staying.add(Workload.ofService(service, swarm, List.of())));
        }
        return new WorkloadSplit(moving, staying, engine.isPanal(), projectByContainer);
    }

    /// Blocks the migration of compose projects that conflict with Panal's swarm. A conflict is a stack with a
    /// project's name, a service that uses a project's volume, or a project's volume stored on another node.
    void requireNoService(EngineClient engine, Set<String> projects, Findings findings) throws IOException {
        Set<String> names = docker.volumes(projects);
        for (ServiceView service : MigrationSwarms.isManager(engine)
                ? ServiceView.listOf(engine.list(Operation.SERVICE_LIST))
                : List.<ServiceView>of()) {
            if (projects.contains(DockerService.stackOf(service))
                    || SwarmVolumes.mountedVolumeNames(service.spec()).stream().anyMatch(names::contains)) {
                findings.addObstacle(
                        "service " + service.name(),
                        "it has the project's name or volumes in Panal: remove it first; `panal stack rm` keeps the volumes");
            }
        }
        for (VolumeView pin : pins) {
            if (names.contains(pin.name()) && !List.of("", hostname).contains(pin.hostname())) {
                findings.addObstacle(
                        "volume " + pin.name(),
                        "Panal has it on %s: bring it here with `panal volume move`, or remove it"
                                .formatted(pin.hostname()));
            }
        }
    }
}
