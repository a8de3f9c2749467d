package io.panal.client.migration;

import io.panal.client.route.ProxySource;
import io.panal.client.session.CommandFailure;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Set;

/// Implements `panal import`: prints the migration plan for Docker's whole swarm, and copies the services'
/// dependencies to Panal. No service is stopped.
public final class SwarmImport {
    private SwarmImport() {}

    /// Prints the migration plan, and copies the dependencies of Docker's services to Panal.
    ///
    /// @param isDryRun whether to print the plan only
    /// @throws CommandFailure if something cannot be migrated; everything else is copied first
    public static void run(MigrationSwarms swarms, boolean isDryRun) throws CommandFailure, IOException {
        MigrationSnapshot survey = MigrationSnapshot.read(swarms);
        var findings = new Findings();
        survey.requireAllNodes(findings);
        List<ServicePlan> plans = ServicePlan.of(survey.services(), survey, findings);
        var checks = new ServiceChecks(survey, findings);
        plans.forEach(plan -> checks.check(plan, survey.docker().services().keySet()));
        List<DockerService> services = plans.stream().map(ServicePlan::service).toList();
        ObjectCopier copies = ObjectCopier.plan(swarms, survey, _ -> true, findings);
        copies.planImages(services);

        printSection(swarms, "To copy:", formatSteps(copies.steps()));
        printSection(swarms, "To move, one group at a time:", formatMoveCommands(swarms, survey, plans));
        ComposeProjects projects = ComposeProjects.read(swarms.docker());
        printSection(
                swarms,
                "To move this server's compose projects, with their images:",
                projects.names().stream()
                        .filter(name -> !projects.hasLeftDocker(name))
                        .map("panal stack move "::concat)
                        .toList());
        for (DockerService proxy :
                services.stream().filter(ServiceChecks::isTraefik).toList()) {
            printSection(
                    swarms,
                    "For Panal's proxy to replace Traefik, with its labels and its dynamic file:",
                    List.of(
                            "panal route settings --traefik-labels --accept-terms --traefik-from "
                                    + swarms.dockerAddress().name(),
                            "and add to the move: --without " + proxy.name(),
                            "then "
                                    + ProxySource.describe(
                                            survey.panal().networks().values())));
        }
        printSection(swarms, "Good to know:", findings.notes());
        printSection(swarms, "Cannot move yet:", findings.obstacles());
        if (!isDryRun) {
            copies.run();
        }
        if (!findings.obstacles().isEmpty()) {
            throw CommandFailure.because(
                    isDryRun
                            ? "Nothing was changed. Not everything can move yet."
                            : Findings.formatSection(
                                    "The rest is copied. Fix this, and import again:", findings.obstacles()));
        }
        swarms.printLine(
                isDryRun ? "Nothing was changed." : "Panal has all that the stacks need. Nothing was stopped.");
    }

    /// Prints a titled section of the migration plan, unless there are no lines.
    static void printSection(MigrationSwarms swarms, String title, Collection<String> lines) {
        if (!lines.isEmpty()) {
            swarms.printLine(Findings.formatSection(title, lines) + "\n");
        }
    }

    /// Formats the planned copies as aligned lines, each with the object and the details.
    private static List<String> formatSteps(List<ObjectCopier.Step> steps) {
        int width =
                steps.stream().mapToInt(step -> step.subject().length()).max().orElse(0) + 3;
        return steps.stream()
                .map(step -> (step.subject() + " ".repeat(width - step.subject().length()) + step.detail()).strip())
                .toList();
    }

    /// Returns the migration plan's lines for each group of stacks: the `panal stack move` command, the shared
    /// resources, the volumes to hand over, and the losses.
    private static List<String> formatMoveCommands(
            MigrationSwarms swarms, MigrationSnapshot survey, List<ServicePlan> plans) throws IOException {
        List<String> lines = new ArrayList<>();
        for (StackGroup group : survey.stackGroups(service -> !survey.isMoved(service))) {
            lines.add("panal stack move " + String.join(" ", group.stacks()));
            if (!group.shared().isEmpty()) {
                lines.add("    together, because they share " + String.join(", ", group.shared()));
            }
            plans.stream()
                    .filter(plan -> group.stacks().contains(plan.service().stack()))
                    .flatMap(plan -> plan.locations().volumes().stream())
                    .map(held -> "    carries " + held.subject())
                    .distinct()
                    .forEach(lines::add);
            lines.addAll(new StackWorkloadSplitter(swarms, survey)
                    .splitDockerWorkloads(group.stacks(), Set.of())
                    .findLosses()
                    .describeAsLosses());
        }
        return lines;
    }
}
