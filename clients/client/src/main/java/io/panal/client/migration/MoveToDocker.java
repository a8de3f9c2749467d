package io.panal.client.migration;

import io.panal.api.request.Operation;
import io.panal.client.deploy.SwarmVolumes;
import io.panal.client.progress.ProgressState;
import io.panal.client.session.CommandFailure;
import io.panal.client.session.InterruptHook;
import io.panal.client.view.ServiceSpecView;
import io.panal.client.view.ServiceView;
import io.panal.client.view.TaskView;
import io.panal.client.view.VolumeView;
import io.panal.client.volume.DockerVolumes;
import io.panal.client.volume.DockerVolumes.Carry;
import io.panal.client.volume.DockerVolumes.ListedVolume;
import io.panal.client.volume.DockerVolumes.Listing;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Reverts a migration (`stack move --back`): removes the services from Panal, hands the volumes back, and
/// restarts Docker's services.
public final class MoveToDocker {
    /// The API clients for Docker and Panal on this server.
    private final MigrationSwarms swarms;
    /// The stacks and options of `stack move --back`.
    private final MoveRequest request;
    /// Collects the blocking errors and notes about the move back to Docker.
    private final Findings findings = new Findings();

    /// A Docker service to restart, with the current locations of the tasks and volumes.
    private record ReturningService(DockerService service, TaskLocations locations) {}

    /// Prepares the move of the requested stacks back to Docker, without changing anything.
    public MoveToDocker(MigrationSwarms swarms, MoveRequest request) {
        this.swarms = swarms;
        this.request = request;
    }

    /// Returns the services in Panal that belong to the requested stacks.
    static Stream<ServiceView> servicesInPanal(MigrationSnapshot survey, MoveRequest request) {
        return survey.panal().services().values().stream()
                .filter(service -> request.stacks().contains(DockerService.stackOf(service)));
    }

    /// Moves the stacks back to Docker. Unless forced, first checks that the services are unchanged in Panal and
    /// can be stopped.
    ///
    /// @throws CommandFailure if a check fails, or the move is incomplete
    public void run() throws CommandFailure, IOException {
        MigrationSnapshot survey = MigrationSnapshot.read(swarms);
        findings.addLosses(
                new StackWorkloadSplitter(swarms, survey)
                        .splitPanalWorkloads(request.stacks())
                        .findLosses(),
                request.isForced());
        if (!request.isForced()) {
            survey.requireWholeGroups(request.stacks(), DockerService::isStopped, findings);
            servicesInPanal(survey, request).forEach(service -> requireUnchanged(service, survey));
            servicesInPanal(survey, request).forEach(service -> requireStoppable(service, survey.panal()));
        }
        undo();
    }

    /// Moves the stacks back to Docker, without checking for changes made in Panal.
    void undo() throws CommandFailure, IOException {
        MigrationSnapshot survey = MigrationSnapshot.read(swarms);
        List<VolumeView> pins = SwarmVolumes.list(swarms.panal()).orElse(List.of());
        List<ReturningService> services = new ArrayList<>();
        for (DockerService service : survey.servicesOf(request.stacks())) {
            if (service.isMarked()) {
                services.add(new ReturningService(service, locateVolumes(service, pins, survey)));
            } else if (!service.isJob() && survey.panal().services().containsKey(service.name())) {
                findings.addObstacle(
                        service.subject(),
                        "it is deployed in both swarms: run `panal stack move --stop-only %s` first"
                                .formatted(service.stack()));
            }
        }
        findings.requireNoObstacle();
        if (services.isEmpty()) {
            swarms.printLine("In Docker already: %s.".formatted(request.stackNames()));
            return;
        }
        findings.notes().forEach(note -> swarms.printLine("Note: " + note));
        String advice =
                "The way back is not complete: run `panal stack move --back %s`.".formatted(request.stackNames());
        try (var _ = new InterruptHook(() -> swarms.printLine(advice))) {
            List<ReturningService> recorded = saveLocations(services);
            stop(survey, recorded);
            carryVolumesBack(survey.volumes(), recorded);
            startInDocker(survey.docker(), recorded);
        } catch (IOException failed) {
            throw CommandFailure.because(failed.getMessage() + "\n" + advice);
        }
        swarms.printLine("Moved back to Docker: %s.".formatted(request.stackNames()));
    }

    /// Blocks reverting a migration from Docker if the service has since been created or updated in Panal. Docker
    /// would run the service's older version, which may be unable to read the newer files.
    private void requireUnchanged(ServiceView service, MigrationSnapshot survey) {
        String name = service.name();
        if (service.hasPreviousSpec() || !survey.docker().services().containsKey(name)) {
            findings.addObstacle(
                    "service " + name,
                    "it has changed in Panal, and Docker would run the stack as it was before: save it with `panal stack export %s`, and add --force"
                            .formatted(DockerService.stackOf(service)));
        }
    }

    /// Blocks the move back if a service has a task on a node that is down in Panal. That task may outlive the
    /// daemon, so Docker's task would become a second writer.
    private void requireStoppable(ServiceView service, Inventory panal) {
        panal.tasks().getOrDefault(service.id(), List.of()).stream()
                .filter(TaskWaits::hasProcess)
                .map(task -> panal.hostname(task.nodeId()))
                .filter(hostname ->
                        !hostname.isEmpty() && panal.readyNode(hostname).isEmpty())
                .forEach(hostname -> findings.addObstacle(
                        "service " + service.name(),
                        "its task may still run on %s, which is down in Panal: start Panal there, or add --force if that server is off"
                                .formatted(hostname)));
    }

    /// Returns the nodes on which a migrated service's volumes are now, and records conflicts with Docker's
    /// volumes. Since the migration, Panal may have moved a volume or created a new volume.
    ///
    /// @param pins Panal's node-bound volumes
    private TaskLocations locateVolumes(DockerService service, List<VolumeView> pins, MigrationSnapshot survey)
            throws IOException {
        TaskLocations previous = TaskLocations.fromJson(service.readMoveLabel());
        List<String> named = SwarmVolumes.mountedVolumeNames(service.originalSpec());
        List<TaskLocations.NodeVolume> volumes = new ArrayList<>(previous.volumes());
        Set<String> written = survey.panal().volumeNames();
        for (VolumeView pin : pins) {
            String name = pin.name();
            if (named.contains(name) || (service.mayMount(name) && !written.contains(name))) {
                volumes.add(new TaskLocations.NodeVolume("", name, name, ""));
            }
            volumes.replaceAll(held -> held.name().equals(name) ? held.withNode(pin.hostname()) : held);
            volumes.stream()
                    .filter(held ->
                            held.name().equals(name) && hasState(held, survey.volumes(), DockerVolumes.State.FILLED))
                    .forEach(held -> findings.addObstacle(
                            held.subject(),
                            "Docker has other files under this name: remove them, or use `panal volume move`"));
        }
        var located = new TaskLocations(previous.nodes(), volumes, previous.running());
        located.volumeNodes().forEach(node -> survey.requireNode(node, findings));
        if (!request.isForced()
                && located.volumeNodes().size() > 1
                && named.stream().anyMatch(name -> name.contains(".Task.Slot"))) {
            findings.addObstacle(
                    service.subject(),
                    "Docker may start a slot on a node without its volume: bring them to one node with `panal volume move`, or add --force");
        }
        return located;
    }

    /// Returns whether Docker's volume listing contains this volume in the given state.
    private static boolean hasState(TaskLocations.NodeVolume held, Listing listing, DockerVolumes.State state) {
        return held.findIn(listing).filter(found -> found.state() == state).isPresent();
    }

    /// Saves the current volume locations in a label of each stopped Docker service. A retry of the command needs
    /// the label, because Panal drops a volume's location once the volume is back in Docker.
    private List<ReturningService> saveLocations(List<ReturningService> services) throws IOException {
        List<ReturningService> recorded = new ArrayList<>();
        for (ReturningService next : services) {
            DockerService service = next.service();
            if (service.isStopped() && !next.locations().equals(TaskLocations.fromJson(service.readMoveLabel()))) {
                service = service.update(swarms.docker(), service.stoppedSpec(next.locations()));
            }
            recorded.add(new ReturningService(service, next.locations()));
        }
        return recorded;
    }

    /// Removes the migrating stacks' services from Panal, and waits for the tasks to end. An earlier, interrupted
    /// command may have left stopping tasks in Panal or Docker, so the method waits for those tasks too.
    private void stop(MigrationSnapshot survey, List<ReturningService> services) throws CommandFailure, IOException {
        Inventory.removeTemporary(swarms.panal());
        for (ServiceView service : servicesInPanal(survey, request).toList()) {
            swarms.printLine("Removing service %s from Panal".formatted(service.name()));
            swarms.panal().delete(Operation.SERVICE_REMOVE, service.id());
        }
        List<DockerService> stopped = services.stream()
                .map(ReturningService::service)
                .filter(DockerService::isStopped)
                .toList();
        Duration began = swarms.session().monotonicTime();
        while (hasEndingTasks(survey)
                || !TaskWaits.liveServices(swarms.docker(), stopped, survey.docker())
                        .isEmpty()) {
            if (swarms.hasPassed(began, request.timeout())) {
                throw new IOException(
                        "the tasks have not ended in time: see `panal node ls`; --force does not wait for a node that is down");
            }
            swarms.pause();
        }
    }

    /// Returns whether a task of a removed service may still run in Panal.
    ///
    /// Without `--force`, this includes nodes that are down in Panal but ready in Docker: such a server is on, and
    /// tasks outlive Panal's daemon.
    private boolean hasEndingTasks(MigrationSnapshot survey) throws IOException {
        List<TaskView> tasks = TaskView.listOf(swarms.panal().list(Operation.TASK_LIST));
        Set<String> services = ServiceView.listOf(swarms.panal().list(Operation.SERVICE_LIST)).stream()
                .map(service -> service.id())
                .collect(Collectors.toSet());
        Set<String> active = new HashSet<>(ProgressState.activeNodes(swarms.panal()));
        if (!request.isForced()) {
            survey.panal().nodes().stream()
                    .filter(node -> survey.docker()
                            .readyNode(Inventory.hostnameOf(node))
                            .isPresent())
                    .forEach(node -> active.add(node.id()));
        }
        return tasks.stream().anyMatch(task -> !services.contains(task.serviceId()) && TaskWaits.isLive(task, active));
    }

    /// Hands the stopped services' volumes from Panal back to Docker, naming anonymous volumes on the way. Throws
    /// if any volume fails.
    private void carryVolumesBack(Listing listing, List<ReturningService> services) throws IOException {
        List<TaskLocations.NodeVolume> volumes = services.stream()
                .filter(next -> next.service().isStopped())
                .flatMap(next -> next.locations().volumes().stream())
                .toList();
        // A new task would not reuse an anonymous volume that never left Docker. A round trip through Panal gives
        // the volume a name.
        List<TaskLocations.NodeVolume> nameless = volumes.stream()
                .filter(held -> held.isAnonymous() && hasState(held, listing, DockerVolumes.State.FILLED))
                .filter(held ->
                        held.findIn(listing).filter(ListedVolume::isAnonymous).isPresent())
                .toList();
        List<String> failures = swarms.carry(
                nameless.stream().map(held -> held.toPanal(listing)).toList());
        if (failures.isEmpty()) {
            failures = swarms.carry(volumes.stream()
                    .filter(held -> nameless.contains(held) || !hasState(held, listing, DockerVolumes.State.FILLED))
                    .map(held -> new Carry(held.node(), held.name(), "", true))
                    .toList());
        }
        if (!failures.isEmpty()) {
            throw new IOException(String.join("\n", failures));
        }
    }

    /// Restarts the services in Docker on the nodes with the data, waits for the tasks, and then removes the
    /// migration label.
    private void startInDocker(Inventory docker, List<ReturningService> services) throws CommandFailure, IOException {
        List<DockerService> started = new ArrayList<>();
        for (ReturningService next : services) {
            swarms.printLine("Starting %s in Docker".formatted(next.service().subject()));
            // With stop-first, Docker would wait for the end of the tasks that never got a node.
            ServiceSpecView spec =
                    DockerService.addMoveLabel(specWithPlacement(next, docker), next.locations(), "start-first");
            started.add(next.service().isStopped() ? next.service().update(swarms.docker(), spec) : next.service());
        }
        Map<String, Long> awaited = services.stream()
                .filter(next -> next.locations().wasRunning())
                .collect(Collectors.toMap(
                        next -> next.service().name(), next -> next.locations().running()));
        List<String> reasons = TaskWaits.awaitRunning(swarms, swarms.docker(), awaited, request.timeout());
        if (!reasons.isEmpty()) {
            throw new IOException(Findings.formatSection("Not all tasks run in Docker:", reasons));
        }
        for (DockerService service : started) {
            service.update(swarms.docker(), service.originalSpec());
        }
    }

    /// Returns the original spec with anonymous volumes named, and constrained to the nodes with the service's
    /// files. Docker does not track where the files are.
    private ServiceSpecView specWithPlacement(ReturningService returning, Inventory docker) throws IOException {
        ServiceSpecView spec = returning.service().originalSpec();
        TaskLocations locations = returning.locations();
        locations.nameVolumesIn(spec);
        locations.volumes().stream()
                .filter(TaskLocations.NodeVolume::isAnonymous)
                .forEach(held ->
                        swarms.printLine("Note: %s: its files at %s are in the volume %s: add it to the compose file"
                                .formatted(returning.service().subject(), held.target(), held.name())));
        boolean hasFiles = !locations.volumes().isEmpty()
                || returning.service().mounts().stream().anyMatch(ServicePlan::isHostLocal);
        if (!hasFiles || returning.service().isGlobal()) {
            return spec;
        }
        boolean followsVolumes = locations.volumeNodes().size() == 1;
        List<String> nodes = followsVolumes ? locations.volumeNodes() : locations.nodes();
        List<String> previous = Placements.constraints(spec);
        if (!nodes.equals(locations.nodes())) {
            Placements.remove(spec, Placements::namesNode);
        }
        Placements.confine(spec, nodes, docker);
        if (!previous.equals(Placements.constraints(spec))) {
            swarms.printLine("Note: %s: a constraint keeps it on %s, where its files are: add that to the compose file"
                    .formatted(returning.service().subject(), String.join(" and ", nodes)));
        }
        return spec;
    }
}
