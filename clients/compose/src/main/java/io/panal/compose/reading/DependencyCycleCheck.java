package io.panal.compose.reading;

import io.panal.api.reason.ComposeText;
import io.panal.compose.tree.Mapping;
import io.panal.compose.tree.Place;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.SequencedMap;
import java.util.SequencedSet;

/// Detects `depends_on` cycles among the services and jobs of a compose project.
///
/// Docker Swarm ignores `depends_on`, and so deploys such a cycle. If a project with a cycle has only the plain
/// dependencies that Docker reads, the dependencies are therefore dropped with a warning. Any other project with a
/// cycle is rejected.
final class DependencyCycleCheck {
    /// The merged compose project to check.
    private final Mapping project;
    /// The definitions of both services and jobs, by name.
    private final Mapping services;
    /// Collects the errors and warnings for the user.
    private final Diagnostics findings;
    /// Indicates that a dependency cycle causes only a warning. True if the project has no jobs, and every
    /// `depends_on` condition is `service_started`.
    private final boolean isPlain;
    private boolean hasCycle;

    /// The services whose dependencies were already searched for cycles.
    private final SequencedSet<String> visited = new LinkedHashSet<>();

    DependencyCycleCheck(Mapping project, Diagnostics findings) {
        SequencedMap<String, Mapping.Entry> all =
                new LinkedHashMap<>(project.mappingAt("jobs").entries());
        all.putAll(project.mappingAt("services").entries());
        this.services = new Mapping(project.place(), all);
        this.findings = findings;
        this.project = project;
        this.isPlain = project.mappingAt("jobs").entries().isEmpty()
                && all.keySet().stream()
                        .map(services::mappingAt)
                        .allMatch(DependencyCycleCheck::hasOnlyPlainDependencies);
    }

    /// Returns whether a service's `depends_on` uses no condition other than `service_started`.
    private static boolean hasOnlyPlainDependencies(Mapping service) {
        Mapping dependencies = service.mappingAt("depends_on");
        return dependencies.entries().keySet().stream()
                .flatMap(name -> dependencies.mappingAt(name).text("condition").stream())
                .allMatch("service_started"::equals);
    }

    /// Reports the `depends_on` cycles, and returns the project to deploy. If there is a cycle and all
    /// dependencies are plain (`service_started`), `depends_on` is removed from every service.
    Mapping resolve() {
        for (String name : services.entries().keySet()) {
            if (!visited.contains(name)) {
                searchFrom(name);
            }
        }
        if (!hasCycle || !isPlain) {
            return project;
        }
        SequencedMap<String, Mapping.Entry> independent = new LinkedHashMap<>(services.entries());
        independent.replaceAll((name, entry) ->
                new Mapping.Entry(entry.place(), services.mappingAt(name).without("depends_on")));
        return project.with(
                "services", new Mapping(project.mappingAt("services").place(), independent));
    }

    /// Searches the dependencies of a service depth-first, and reports the first cycle. Uses an explicit stack
    /// instead of recursion, because chains may be long.
    private void searchFrom(String start) {
        SequencedSet<String> path = new LinkedHashSet<>(List.of(start));
        List<List<String>> stack = new ArrayList<>(List.of(dependenciesOf(start)));
        while (!stack.isEmpty()) {
            List<String> dependencies = stack.getLast();
            if (dependencies.isEmpty()) {
                stack.removeLast();
                visited.add(path.removeLast());
                continue;
            }
            String next = dependencies.removeLast();
            if (path.contains(next)) {
                reportCycle(path, next);
                visited.addAll(path);
                return;
            }
            if (!visited.contains(next)) {
                path.add(next);
                stack.add(dependenciesOf(next));
            }
        }
    }

    /// Reports the `depends_on` cycle that runs from `first` to the end of `path`.
    private void reportCycle(SequencedSet<String> path, String first) {
        List<String> cycle = new ArrayList<>(
                path.stream().dropWhile(service -> !service.equals(first)).toList());
        cycle.add(first);
        hasCycle = true;
        Place place = services.mappingAt(first).place();
        KeyPath trail = KeyPath.of("services", first, "depends_on");
        String message = ComposeText.DEPENDENCY_CYCLE.format(String.join(" -> ", cycle));
        if (isPlain) {
            findings.addWarning(place, trail, ComposeText.ALL_START_AT_ONCE.format(message));
        } else {
            findings.addError(place, trail, message);
        }
    }

    /// Returns a mutable list of the names in a service's `depends_on`.
    private List<String> dependenciesOf(String name) {
        return new ArrayList<>(
                services.mappingAt(name).mappingAt("depends_on").entries().keySet());
    }
}
