package io.panal.compose.stack;

import io.panal.api.model.ServiceSpec;
import io.panal.compose.reading.FileSource;
import io.panal.compose.stack.StackPlan.ExternalObject;
import io.panal.compose.tree.Mapping;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/// Converts a parsed compose project to a [StackPlan]. This class is the entry point of the stack planner.
public final class Stacks {
    private Stacks() {}

    /// Plans the objects that a swarm must create for a compose project, or returns all errors found.
    ///
    /// @param project the result of [io.panal.compose.reading.Projects]; the project's name becomes the stack's
    ///     name
    /// @param files the reader for the files of configs, secrets and seccomp profiles
    /// @param environment the variables for configs and secrets
    public static Planning plan(Mapping project, FileSource files, ClientHost client, Map<String, String> environment) {
        var findings = new PlanDiagnostics();
        var root = new ProjectPart(project, "", findings);
        KeyChecks.run(root);
        var planned = Project.of(root.text("name").orElse(""), root, new Project.Sources(files, client, environment));
        List<StackPlan.Pin> pins = new ArrayList<>();
        List<ImageBuild> builds = new ArrayList<>();
        List<ServiceSpec> services = PlannedServices.plan(planned, pins::add, builds::add);
        ProjectLabels.checkDefinitions(planned);
        if (findings.problems().isEmpty()) {
            ManagerRules.check(services, planned);
        }
        var plan = new StackPlan(
                planned.name(),
                Networks.plan(planned),
                concat(Contents.configs(planned), planned.copies().configs(planned)),
                concat(Contents.secrets(planned), planned.copies().secrets(planned)),
                services,
                externalObjects(planned),
                pins,
                builds);
        return findings.problems().isEmpty()
                ? new Planning.Planned(plan, findings.warnings())
                : new Planning.Refused(findings.problems());
    }

    /// Joins the configs or secrets from the compose file with the objects generated for bind mounts.
    private static <T> List<T> concat(List<T> defined, List<T> copied) {
        return Stream.concat(defined.stream(), copied.stream()).toList();
    }

    /// Returns the networks, configs and secrets that must exist before the stack is deployed.
    private static List<ExternalObject> externalObjects(Project project) {
        return Stream.of(
                        project.networks().externalObjects(ExternalObject.Kind.NETWORK),
                        project.configs().externalObjects(ExternalObject.Kind.CONFIG),
                        project.secrets().externalObjects(ExternalObject.Kind.SECRET))
                .flatMap(List::stream)
                .toList();
    }
}
