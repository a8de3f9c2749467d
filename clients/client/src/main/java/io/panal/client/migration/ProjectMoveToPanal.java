package io.panal.client.migration;

import io.panal.api.request.Operation;
import io.panal.client.engine.RefusedException;
import io.panal.client.engine.RequestPath;
import io.panal.client.session.CommandFailure;
import io.panal.client.session.InterruptHook;
import io.panal.client.view.ContainerView;
import io.panal.client.view.ServiceView;
import io.panal.client.volume.DockerVolumes;
import java.io.IOException;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;

/// Moves compose projects from this server's Docker to Panal, container by container.
public final class ProjectMoveToPanal {
    /// The API clients for Docker and Panal on this server.
    private final MigrationSwarms swarms;
    /// The project names and options of `stack move`.
    private final MoveRequest request;
    /// The names of the compose projects to migrate.
    private final Set<String> projects;
    /// Copies the containers' files outside volumes from Docker to Panal.
    private final WritableLayers layers;

    /// Prepares the move of the projects that the request names.
    public ProjectMoveToPanal(MigrationSwarms swarms, MoveRequest request) {
        this.swarms = swarms;
        this.request = request;
        this.projects = request.stacks();
        this.layers = new WritableLayers(swarms);
    }

    /// Returns whether the request names compose projects rather than stacks. A stack takes precedence over a
    /// project of the same name.
    ///
    /// @throws CommandFailure if the request mixes projects with other names, or names an unknown project while
    ///     Docker is no swarm manager
    public static boolean namesProjects(MigrationSwarms swarms, MoveRequest request)
            throws CommandFailure, IOException {
        Set<String> known = new TreeSet<>(ComposeProjects.read(swarms.docker()).names());
        if (swarms.hasDockerSwarm()) {
            ServiceView.listOf(swarms.docker().list(Operation.SERVICE_LIST))
                    .forEach(service -> known.remove(DockerService.stackOf(service)));
            if (Collections.disjoint(known, request.stacks())) {
                return false;
            }
        }
        for (String name : request.stacks()) {
            if (!known.contains(name)) {
                throw CommandFailure.because(
                        "Docker has no compose project %s on this server; it has %s. Move stacks with a command of their own, on a manager of Docker's swarm"
                                .formatted(name, known.isEmpty() ? "none" : String.join(", ", known)));
            }
        }
        return true;
    }

    /// Moves the compose projects to Panal, or resumes an interrupted move. A first attempt is rolled back if an
    /// engine rejects a request.
    ///
    /// @throws CommandFailure if a check fails, or the move is incomplete or was rolled back
    public void run() throws CommandFailure, IOException {
        ProjectSurvey survey = ProjectSurvey.read(swarms);
        Set<String> fresh = projects.stream()
                .filter(project -> !survey.docker().hasLeftDocker(project))
                .collect(Collectors.toSet());
        List<ContainerPlan> plans = prepare(survey, fresh);
        String advice =
                "The move is not complete. Run this command again, or go back with `panal stack move --back %s`."
                        .formatted(request.stackNames());
        try (var _ = new InterruptHook(() -> swarms.printLine(advice))) {
            switchEngines(survey, plans);
        } catch (IOException failed) {
            if (!(failed instanceof RefusedException) || !fresh.equals(projects)) {
                throw CommandFailure.because(failed.getMessage() + "\n" + advice);
            }
            String reason = "The move has failed: " + failed.getMessage();
            swarms.printLine(reason + "\nGoing back to Docker");
            new ProjectMoveToDocker(swarms, request).undo();
            throw CommandFailure.because(reason + "\nThe projects run in Docker again.");
        }
        swarms.printLine("Moved to Panal: %1$s. The way back is `panal stack move --back %1$s`."
                .formatted(request.stackNames()));
        swarms.printLine(
                "From now on, run `docker compose` with DOCKER_HOST=unix://%s: without it, Docker would start a second copy."
                        .formatted(ServicePlan.PANAL_SOCKET));
    }

    /// Performs the migration steps that need no downtime: checks for obstacles, copies images, creates staging
    /// containers, networks and volumes, and removes leftover containers from Panal.
    ///
    /// @param fresh the projects whose move has not begun
    /// @return the container plans in dependency order
    private List<ContainerPlan> prepare(ProjectSurvey survey, Set<String> fresh) throws CommandFailure, IOException {
        var findings = new Findings();
        survey.docker()
                .findRemoved(projects)
                .forEach(
                        name -> findings.addObstacle(
                                "container " + name,
                                "it was removed from Docker after the move had begun: run `docker compose up -d` on Panal's socket, or use --back"));
        projects.stream()
                .filter(survey::isReturning)
                .forEach(project -> findings.addObstacle(
                        "project " + project,
                        "it has run in Docker since it stopped in Panal: complete the way back with --back first"));
        findings.requireNoObstacle();
        var plan = new ProjectPlan(swarms, survey, projects, findings);
        findings.addLosses(plan.losses(), request.isForced() || fresh.isEmpty());
        findings.requireNoObstacle();
        layers.removeStaging(fresh);
        plan.prepareContainers();
        if (findings.obstacles().isEmpty()) {
            plan.createNetworksAndVolumes();
        }
        if (!findings.obstacles().isEmpty()) {
            layers.removeStaging(fresh);
        }
        findings.requireNoObstacle();
        findings.notes().forEach(note -> swarms.printLine("Note: " + note));
        for (PlainContainer leftover : survey.containersInPanal(fresh)) {
            swarms.panal().delete(Operation.CONTAINER_REMOVE, leftover.id());
        }
        return plan.containers();
    }

    /// Performs the cutover: records and stops the containers in Docker, saves the writable layers, hands the
    /// volumes over, then starts the containers in Panal and waits until all are healthy.
    private void switchEngines(ProjectSurvey survey, List<ContainerPlan> plans) throws CommandFailure, IOException {
        List<PlainContainer> originals = survey.docker().originals(projects);
        for (String project : projects) {
            survey.docker().writeRecord(swarms.docker(), project);
        }
        new ProjectContainerRunner(swarms, swarms.docker(), request.timeout()).stop(originals);
        for (ContainerPlan plan : plans) {
            // Volumes are handed over only after all writable layers are saved, so a carried volume implies a
            // saved layer.
            boolean isSaved = survey.localVolumes(projects)
                    .filter(volume -> volume.state() == DockerVolumes.State.CARRIED)
                    .anyMatch(volume -> plan.original().volumes().contains(volume.name()));
            if (!isSaved) {
                layers.createStaging(plan);
                layers.save(plan);
            }
        }
        survey.carryVolumes(swarms, projects, false);
        for (ContainerPlan plan : plans) {
            createContainer(plan);
        }
        var runs = new ProjectContainerRunner(swarms, swarms.panal(), request.timeout());
        runs.start(originals);
        layers.removeStaging(projects);
        runs.awaitHealthy(originals, TaskWaits.MONITOR_PERIOD);
    }

    /// Creates the container in Panal if missing, and restores the writable layer from the staging container.
    /// Leaves a container that has already been started unchanged.
    private void createContainer(ContainerPlan plan) throws IOException {
        String name = plan.original().name();
        Optional<ContainerView> existing = Inventory.find(swarms.panal(), Operation.CONTAINER_INSPECT, name)
                .map(ContainerView::new);
        if (existing.isPresent() && !existing.get().state().status().equals("created")) {
            return;
        }
        if (existing.isEmpty()) {
            swarms.panal()
                    .post(
                            RequestPath.of(Operation.CONTAINER_CREATE).with("name", name),
                            plan.request().map());
        }
        if (layers.hasStaging(plan)) {
            layers.restore(plan);
        } else if (existing.isEmpty()) {
            swarms.printLine("Note: container %s was removed from Panal, and starts without its files outside volumes"
                    .formatted(name));
        }
    }
}
