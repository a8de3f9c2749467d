package io.panal.client.migration;

import io.panal.client.session.CommandFailure;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/// Implements `panal import` for the compose projects of this server's Docker: prints the migration plan and
/// copies the images to Panal. Stops no container.
public final class ProjectImport {
    private ProjectImport() {}

    /// Prints the migration plan for all compose projects still in Docker, copies the images to Panal, and has
    /// Panal validate the containers' settings.
    ///
    /// @param isDry whether to print the plan only
    /// @throws CommandFailure if Docker has no compose project, or something cannot be migrated; everything else
    ///     is copied first
    public static void run(MigrationSwarms swarms, boolean isDry) throws CommandFailure, IOException {
        ProjectSurvey survey = ProjectSurvey.read(swarms);
        if (survey.docker().names().isEmpty()) {
            throw CommandFailure.because(
                    "%s is no swarm manager, and has no compose project: run this on a manager of Docker's swarm, or name its socket with --from"
                            .formatted(swarms.dockerAddress().name()));
        }
        var findings = new Findings();
        List<ProjectPlan> plans = new ArrayList<>();
        List<String> moves = new ArrayList<>();
        Set<String> remaining = new TreeSet<>();
        for (Set<String> group : groupProjects(survey)) {
            var plan = new ProjectPlan(swarms, survey, group, findings);
            plans.add(plan);
            remaining.addAll(group);
            moves.add("panal stack move " + String.join(" ", group));
            plan.containers()
                    .forEach(container ->
                            moves.add("    moves " + container.original().subject()));
            survey.localVolumes(group).forEach(volume -> moves.add("    carries volume " + volume.name()));
            moves.addAll(plan.losses().describeAsLosses());
        }
        survey.docker()
                .records()
                .keySet()
                .forEach(project -> findings.note("project " + project, "it has left Docker already"));
        SwarmImport.printSection(
                swarms,
                "To copy:",
                plans.stream()
                        .flatMap(plan -> plan.missingImages().stream())
                        .distinct()
                        .map(ImageCopies::subject)
                        .toList());
        SwarmImport.printSection(swarms, "To move, one group of compose projects at a time:", moves);
        SwarmImport.printSection(swarms, "Good to know:", findings.notes());
        if (!isDry) {
            for (ProjectPlan plan : plans) {
                plan.prepareContainers();
            }
            new WritableLayers(swarms).removeStaging(remaining);
        }
        if (!findings.obstacles().isEmpty()) {
            throw CommandFailure.because(Findings.formatSection("Cannot move yet:", findings.obstacles()));
        }
        swarms.printLine(isDry ? "Nothing was changed." : "Panal has the projects' images. Nothing was stopped.");
    }

    /// Groups the compose projects that must migrate together because of a shared network, volume or namespace.
    /// Omits projects that have left Docker.
    private static List<Set<String>> groupProjects(ProjectSurvey survey) {
        List<Set<String>> groups = new ArrayList<>();
        for (String project : survey.docker().names()) {
            if (!survey.docker().hasLeftDocker(project)) {
                Set<String> merged = new TreeSet<>(Set.of(project));
                List<String> resources = listResources(survey, merged);
                groups.stream()
                        .filter(group -> !Collections.disjoint(resources, listResources(survey, group)))
                        .forEach(merged::addAll);
                groups.removeIf(merged::containsAll);
                groups.add(merged);
            }
        }
        return groups;
    }

    /// Lists the networks, volumes and namespaces that the projects' containers use.
    private static List<String> listResources(ProjectSurvey survey, Set<String> projects) {
        return survey.docker().originals(projects).stream()
                .flatMap(container -> Workload.ofContainer(container, survey.hostname()).resources().stream())
                .toList();
    }
}
