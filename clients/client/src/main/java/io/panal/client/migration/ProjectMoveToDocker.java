package io.panal.client.migration;

import io.panal.api.request.Operation;
import io.panal.client.session.CommandFailure;
import io.panal.client.session.InterruptHook;
import io.panal.client.view.NetworkView;
import io.panal.client.volume.DockerVolumes;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/// Moves compose projects back to Docker: stops the containers in Panal, hands the volumes back, and restarts
/// Docker's original containers.
public record ProjectMoveToDocker(MigrationSwarms swarms, MoveRequest request) {
    /// Moves the compose projects back to Docker after a complete or interrupted migration.
    ///
    /// @throws CommandFailure if a check fails, something would be lost without `--force`, or the move back is
    ///     incomplete
    public void run() throws CommandFailure, IOException {
        ProjectSurvey survey = ProjectSurvey.read(swarms);
        Set<String> projects = selectMoved(survey);
        var findings = new Findings();
        for (PlainContainer container : survey.containersInPanal(request.stacks())) {
            if (container.isRunning() && !projects.contains(container.project())) {
                findings.addObstacle(
                        container.subject(),
                        "Docker has no record of its move: stop it in Panal, run `panal volume carry --back` for its volumes, and then `docker compose up -d`");
            }
        }
        survey.requireNoService(swarms.panal(), projects, findings);
        checkVolumes(survey, projects, findings);
        findings.addLosses(findLosses(survey, projects), request.isForced());
        findings.requireNoObstacle();
        if (projects.isEmpty()) {
            new WritableLayers(swarms).removeStaging(request.stacks());
            swarms.printLine("In Docker already: %s.".formatted(request.stackNames()));
            return;
        }
        findings.notes().forEach(note -> swarms.printLine("Note: " + note));
        undo();
    }

    /// Returns the requested projects whose move to Panal has begun and has not been undone.
    private Set<String> selectMoved(ProjectSurvey survey) {
        return request.stacks().stream().filter(survey.docker()::hasLeftDocker).collect(Collectors.toSet());
    }

    /// Reports the obstacles to handing the projects' volumes back to Docker, such as use by a running container
    /// outside the projects.
    private static void checkVolumes(ProjectSurvey survey, Set<String> projects, Findings findings) {
        Set<String> volumes = survey.docker().volumes(projects);
        for (PlainContainer container : survey.panal()) {
            if (container.isRunning() && !projects.contains(container.project())) {
                container.volumes().stream()
                        .filter(volumes::contains)
                        .forEach(volume -> findings.addObstacle(
                                "volume " + volume, container.subject() + " uses it too: stop that first"));
            }
        }
        survey.localVolumes(projects)
                .filter(volume -> volume.state() == DockerVolumes.State.FILLED
                        && !volume.obstacle().isEmpty())
                .forEach(volume -> findings.addObstacle("volume " + volume.name(), volume.obstacle()));
    }

    /// Finds what the user would lose by moving compose projects back to Docker. Checks connections to other
    /// workloads, containers removed from Docker or recreated in Panal, new volumes, and files outside volumes.
    private Findings findLosses(ProjectSurvey survey, Set<String> projects) throws IOException {
        Findings losses = survey.findLosses(swarms.panal(), projects);
        Set<String> volumes = survey.docker().volumes(projects);
        survey.docker()
                .findRemoved(projects)
                .forEach(name -> losses.addObstacle(
                        "container " + name,
                        "Docker no longer has it, so only the volumes can go back: stay in Panal"));
        for (PlainContainer container : survey.containersInPanal(projects)) {
            if (container.label(ContainerPlan.ORIGIN_LABEL).isEmpty()) {
                losses.addObstacle(
                        container.subject(),
                        "it has changed in Panal, and Docker would run the previous version on the newer files: stay in Panal");
            }
            container.volumes().stream()
                    .filter(volume -> !volumes.contains(volume))
                    .forEach(volume -> losses.note(
                            "volume " + volume, "it is new, and stays in Panal: see `panal volume carry --back`"));
            WritableLayers.Changes changes = WritableLayers.readChanges(swarms.panal(), container);
            List<String> returning = findReturningFiles(survey, container, changes);
            if (!returning.isEmpty()) {
                losses.addObstacle(
                        container.subject(),
                        "files that it has deleted in Panal would return, because Docker's container still has them: "
                                + WritableLayers.summarize(returning));
            }
            List<String> files = changes.nonTemporaryPaths();
            if (!files.isEmpty()) {
                losses.note(
                        container.subject(),
                        "it stays in Panal, stopped, because its files outside volumes do not go back: "
                                + WritableLayers.summarize(files));
            }
        }
        return losses;
    }

    /// Returns the paths outside volumes that a container has deleted since its move. One that has never started
    /// has deleted nothing, and may still lack its files.
    private List<String> findReturningFiles(ProjectSurvey survey, PlainContainer moved, WritableLayers.Changes changes)
            throws IOException {
        Optional<PlainContainer> original = survey.docker().originals(Set.of(moved.project())).stream()
                .filter(container -> container.id().equals(moved.label(ContainerPlan.ORIGIN_LABEL)))
                .findFirst();
        return original.isEmpty() || moved.json().state().status().equals("created")
                ? List.of()
                : changes.deletedSince(WritableLayers.readChanges(swarms.docker(), original.get()));
    }

    /// Moves the compose projects back to Docker, without checking for changes made in Panal.
    void undo() throws CommandFailure, IOException {
        ProjectSurvey survey = ProjectSurvey.read(swarms);
        Set<String> projects = selectMoved(survey);
        List<String> removed = survey.docker().findRemoved(projects);
        String advice =
                "The way back is not complete: run `panal stack move --back %s`.".formatted(request.stackNames());
        try (var _ = new InterruptHook(() -> swarms.printLine(advice))) {
            new ProjectContainerRunner(swarms, swarms.panal(), request.timeout())
                    .stop(survey.containersInPanal(projects));
            survey.carryVolumes(swarms, projects, true);
            List<PlainContainer> originals = survey.docker().originals(projects);
            var runs = new ProjectContainerRunner(swarms, swarms.docker(), request.timeout());
            runs.start(originals);
            runs.awaitHealthy(originals, TaskWaits.MONITOR_PERIOD);
            removeFromPanal(survey, projects);
            for (String project : projects) {
                ComposeProjects.removeRecord(swarms.docker(), project);
            }
        } catch (IOException failed) {
            throw CommandFailure.because(failed.getMessage() + "\n" + advice);
        }
        if (!removed.isEmpty()) {
            throw CommandFailure.because(
                    "The volumes are in Docker again, but it no longer has %s: run `docker compose up -d`."
                            .formatted(String.join(", ", removed)));
        }
        swarms.printLine("Moved back to Docker: %s.".formatted(request.stackNames()));
        swarms.printLine(
                "If DOCKER_HOST names Panal's socket, unset it wherever you run `docker compose` for these projects.");
    }

    /// Cleans up Panal after a move back to Docker: removes the projects' containers, staging containers and
    /// unused bridge networks. Keeps containers that have written non-temporary files outside volumes.
    private void removeFromPanal(ProjectSurvey survey, Set<String> projects) throws IOException {
        new WritableLayers(swarms).removeStaging(projects);
        for (PlainContainer container : survey.containersInPanal(projects)) {
            if (WritableLayers.readChanges(swarms.panal(), container)
                    .nonTemporaryPaths()
                    .isEmpty()) {
                swarms.panal().delete(Operation.CONTAINER_REMOVE, container.id());
            }
        }
        Set<String> used = survey.panal().stream()
                .filter(container -> !projects.contains(container.project()))
                .flatMap(container -> container.networks().stream())
                .collect(Collectors.toSet());
        for (NetworkView network : NetworkView.listOf(swarms.panal().list(Operation.NETWORK_LIST))) {
            boolean isOfProject = projects.contains(network.labels().getOrDefault(PlainContainer.PROJECT_LABEL, ""));
            if (isOfProject && network.driver().equals("bridge") && !used.contains(network.name())) {
                swarms.panal().delete(Operation.NETWORK_REMOVE, network.id());
            }
        }
    }
}
