package io.panal.compose.reading;

import io.panal.compose.tree.Mapping;
import io.panal.compose.tree.Place;
import io.panal.compose.tree.Scalar;
import io.panal.compose.tree.Tree;
import io.panal.core.text.Suggestions;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;
import java.util.SequencedMap;

/// Reports names that services use but the project does not define.
final class ReferenceChecks {
    private final Mapping project;
    private final Mapping everything;
    private final Diagnostics findings;

    /// @param everything the project including the services whose profiles are not selected
    ReferenceChecks(Mapping project, Mapping everything, Diagnostics findings) {
        this.project = project;
        this.everything = everything;
        this.findings = findings;
    }

    void check() {
        project.below("services").entries().forEach((name, entry) -> {
            if (entry.value() instanceof Mapping service) {
                service(service, KeyPath.of("services", name));
                checkDependencies(service, KeyPath.of("services", name));
            }
        });
        // A job may wait for another job. A service cannot, because it is unknown when the job runs.
        project.below("jobs").entries().forEach((name, entry) -> {
            if (entry.value() instanceof Mapping job) {
                service(job, KeyPath.of("jobs", name));
                checkDependencies(withoutJobs(job), KeyPath.of("jobs", name));
            }
        });
    }

    /// Checks `depends_on`. Docker's swarm deploys a plain dependency on a service outside the file, so the plan
    /// only warns of that.
    private void checkDependencies(Mapping service, KeyPath trail) {
        Mapping dependencies = service.below("depends_on");
        dependencies.entries().forEach((name, entry) -> {
            boolean isOutside = everything.below("services").at(name).isEmpty()
                    && everything.below("jobs").at(name).isEmpty();
            boolean isPlain = dependencies.below(name).text("condition").equals(Optional.of("service_started"));
            if (!isOutside || !isPlain) {
                exists(name, "services", entry.place(), trail.at("depends_on").at(name));
            }
        });
    }

    private Mapping withoutJobs(Mapping job) {
        SequencedMap<String, Mapping.Entry> others =
                new LinkedHashMap<>(job.below("depends_on").entries());
        others.keySet().removeAll(project.below("jobs").entries().keySet());
        return Mapping.of("depends_on", new Mapping(job.place(), others));
    }

    private void service(Mapping service, KeyPath trail) {
        named(service, "networks", "networks", trail);
        named(service, "models", "models", trail);
        for (String kind : List.of("configs", "secrets", "volumes")) {
            sources(service, kind, kind, trail);
        }
        sources(service, "mounts", "volumes", trail);
    }

    private void named(Mapping service, String key, String kind, KeyPath trail) {
        service.below(key)
                .entries()
                .forEach((name, entry) ->
                        exists(name, kind, entry.place(), trail.at(key).at(name)));
    }

    /// The source of a mount is a name in the project only if the mount's type is `volume`.
    private void sources(Mapping service, String key, String kind, KeyPath trail) {
        List<Tree> items = service.items(key);
        for (int i = 0; i < items.size(); i++) {
            if (items.get(i) instanceof Mapping item
                    && item.text("type").orElse("volume").equals("volume")
                    && item.text("source").isPresent()) {
                exists(
                        item.text("source").get(),
                        kind,
                        item.place(),
                        trail.at(key).at(i));
            }
        }
    }

    private void exists(String name, String kind, Place place, KeyPath trail) {
        Mapping objects = project.below(kind);
        if (objects.at(name).isPresent()) {
            return;
        }
        List<Tree> profiles = everything.below(kind).below(name).items("profiles");
        if (!profiles.isEmpty() && profiles.getFirst() instanceof Scalar profile) {
            findings.problem(place, trail, "`%s` is only included with `--profile %s`".formatted(name, profile.text()));
            return;
        }
        String path = "; the path of a folder begins with `/`, `./` or `../`";
        boolean isPath = kind.equals("volumes") && name.contains("/");
        String help =
                isPath ? path : Suggestions.question(name, objects.entries().sequencedKeySet());
        findings.problem(place, trail, "`%s` is not defined in `%s`%s".formatted(name, kind, help));
    }
}
