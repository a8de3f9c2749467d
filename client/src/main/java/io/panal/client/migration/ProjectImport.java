package io.panal.client.migration;

import io.panal.client.session.CommandFailure;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/// Prints the plan for the compose projects of this server's Docker, and copies their images. It stops nothing.
public final class ProjectImport {
    private ProjectImport() {}

    /// Imports all projects that have not moved.
    ///
    /// @throws CommandFailure if something cannot move, after all the rest was copied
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

    /// Groups the projects that share a network, a volume or a namespace.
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

    private static List<String> listResources(ProjectSurvey survey, Set<String> projects) {
        return survey.docker().originals(projects).stream()
                .flatMap(container -> Workload.ofContainer(container, survey.hostname()).resources().stream())
                .toList();
    }
}
