package io.panal.compose.reading;

import io.panal.api.reason.ComposeText;
import io.panal.api.text.Suggestions;
import io.panal.compose.tree.Mapping;
import io.panal.compose.tree.Place;
import io.panal.compose.tree.Scalar;
import io.panal.compose.tree.Tree;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;
import java.util.SequencedMap;

/// Reports references from services and jobs to networks, volumes, secrets and other objects that the compose
/// project does not define.
final class ReferenceChecks {
    /// The compose project to validate, without the services of inactive profiles.
    private final Mapping project;
    /// The compose project including the services of inactive profiles.
    private final Mapping unfilteredProject;
    /// Collects the errors and warnings for the user.
    private final Diagnostics findings;

    /// Creates the checks for a project from which the services of inactive profiles are already removed.
    ///
    /// @param unfilteredProject the project including the services of inactive profiles
    ReferenceChecks(Mapping project, Mapping unfilteredProject, Diagnostics findings) {
        this.project = project;
        this.unfilteredProject = unfilteredProject;
        this.findings = findings;
    }

    /// Reports each reference from a service or job to an object that the compose project does not define.
    void check() {
        project.mappingAt("services").entries().forEach((name, entry) -> {
            if (entry.value() instanceof Mapping service) {
                checkObjectReferences(service, KeyPath.of("services", name));
                checkDependencies(service, KeyPath.of("services", name));
            }
        });
        // A job may wait for another job. A service cannot, because it is unknown when the job runs.
        project.mappingAt("jobs").entries().forEach((name, entry) -> {
            if (entry.value() instanceof Mapping job) {
                checkObjectReferences(job, KeyPath.of("jobs", name));
                checkDependencies(withoutJobDependencies(job), KeyPath.of("jobs", name));
            }
        });
    }

    /// Reports `depends_on` entries that name an undefined service.
    ///
    /// A `service_started` dependency on a service outside the file is accepted, because Docker Swarm deploys such
    /// a file. The plan only warns about the dependency.
    private void checkDependencies(Mapping service, KeyPath trail) {
        Mapping dependencies = service.mappingAt("depends_on");
        dependencies.entries().forEach((name, entry) -> {
            boolean isOutside = unfilteredProject.mappingAt("services").at(name).isEmpty()
                    && unfilteredProject.mappingAt("jobs").at(name).isEmpty();
            boolean isPlain = dependencies.mappingAt(name).text("condition").equals(Optional.of("service_started"));
            if (!isOutside || !isPlain) {
                requireDefined(
                        name, "services", entry.place(), trail.at("depends_on").at(name));
            }
        });
    }

    /// Extracts a compose job's dependencies on services, for validation. The result has only the key
    /// `depends_on`, without the entries that name other jobs.
    private Mapping withoutJobDependencies(Mapping job) {
        SequencedMap<String, Mapping.Entry> others =
                new LinkedHashMap<>(job.mappingAt("depends_on").entries());
        others.keySet().removeAll(project.mappingAt("jobs").entries().keySet());
        return Mapping.of("depends_on", new Mapping(job.place(), others));
    }

    /// Reports the undefined networks, models, configs, secrets and volumes that a service uses.
    private void checkObjectReferences(Mapping service, KeyPath trail) {
        checkMapReferences(service, "networks", "networks", trail);
        checkMapReferences(service, "models", "models", trail);
        for (String kind : List.of("configs", "secrets", "volumes")) {
            checkSourceReferences(service, kind, kind, trail);
        }
        checkSourceReferences(service, "mounts", "volumes", trail);
    }

    /// Checks that each name below the service's `key` is defined in the top-level section `kind`.
    private void checkMapReferences(Mapping service, String key, String kind, KeyPath trail) {
        service.mappingAt(key)
                .entries()
                .forEach((name, entry) ->
                        requireDefined(name, kind, entry.place(), trail.at(key).at(name)));
    }

    /// Checks that the `source` of each list item is defined in the top-level section `kind`. A mount's source
    /// refers to the project only if the mount's type is `volume`.
    private void checkSourceReferences(Mapping service, String key, String kind, KeyPath trail) {
        List<Tree> items = service.items(key);
        for (int i = 0; i < items.size(); i++) {
            if (items.get(i) instanceof Mapping item
                    && item.text("type").orElse("volume").equals("volume")
                    && item.text("source").isPresent()) {
                requireDefined(
                        item.text("source").get(),
                        kind,
                        item.place(),
                        trail.at(key).at(i));
            }
        }
    }

    /// Reports an error with a hint, unless the top-level section `kind` defines `name`.
    private void requireDefined(String name, String kind, Place place, KeyPath trail) {
        Mapping objects = project.mappingAt(kind);
        if (objects.at(name).isPresent()) {
            return;
        }
        List<Tree> profiles = unfilteredProject.mappingAt(kind).mappingAt(name).items("profiles");
        if (!profiles.isEmpty() && profiles.getFirst() instanceof Scalar profile) {
            findings.addError(place, trail, ComposeText.ONLY_WITH_PROFILE.format(name, profile.text()));
            return;
        }
        String path = "; " + ComposeText.FOLDER_PATH_HINT.format();
        boolean isPath = kind.equals("volumes") && name.contains("/");
        String help = isPath
                ? path
                : Suggestions.forComposeMessage(name, objects.entries().sequencedKeySet());
        findings.addError(place, trail, ComposeText.NOT_DEFINED_IN.format(name, kind) + help);
    }
}
