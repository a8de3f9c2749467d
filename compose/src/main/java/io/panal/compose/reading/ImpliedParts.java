package io.panal.compose.reading;

import io.panal.compose.tree.Mapping;
import io.panal.compose.tree.Place;
import io.panal.compose.tree.Scalar;
import io.panal.compose.tree.Tree;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.SequencedMap;

/// Adds what a project implies: names of its objects, the default network of services, and dependencies on
/// services whose volumes or namespaces a service shares.
final class ImpliedParts {
    private static final List<String> OBJECTS = List.of("networks", "volumes", "configs", "secrets");
    private static final List<String> SHARED = List.of("network_mode", "ipc", "pid");
    private static final String OF_SERVICE = "service:";

    private final String name;

    /// @param name the name of the project
    ImpliedParts(String name) {
        this.name = name;
    }

    Mapping written(Mapping project) {
        Mapping written = services(services(project, "services"), "jobs");
        boolean isDefaultUsed = List.of("services", "jobs").stream()
                .flatMap(kind -> written.below(kind).entries().values().stream())
                .anyMatch(entry -> entry.value() instanceof Mapping service
                        && service.below("networks").at("default").isPresent());
        Mapping networks = written.below("networks");
        Mapping complete = isDefaultUsed && networks.at("default").isEmpty()
                ? written.plus("networks", networks.plus("default", Mapping.empty(project.place())))
                : written;
        for (String kind : OBJECTS) {
            complete = named(complete, kind);
        }
        return complete;
    }

    private Mapping named(Mapping project, String kind) {
        Mapping objects = project.below(kind);
        if (objects.entries().isEmpty()) {
            return project;
        }
        SequencedMap<String, Mapping.Entry> named = new LinkedHashMap<>(objects.entries());
        named.replaceAll((key, entry) -> {
            if (!(entry.value() instanceof Mapping object)
                    || object.text("name").isPresent()) {
                return entry;
            }
            boolean isExternal = object.text("external").filter("true"::equals).isPresent();
            Scalar full = Scalar.quoted(entry.place(), isExternal ? key : name + "_" + key);
            return new Mapping.Entry(entry.place(), object.plus("name", full));
        });
        return project.plus(kind, new Mapping(objects.place(), named));
    }

    private static Mapping services(Mapping project, String kind) {
        Mapping services = project.below(kind);
        if (services.entries().isEmpty()) {
            return project;
        }
        SequencedMap<String, Mapping.Entry> written = new LinkedHashMap<>(services.entries());
        written.replaceAll((_, entry) -> entry.value() instanceof Mapping service
                ? new Mapping.Entry(entry.place(), onNetwork(dependent(service, services)))
                : entry);
        return project.plus(kind, new Mapping(services.place(), written));
    }

    private static Mapping onNetwork(Mapping service) {
        boolean hasNetwork = service.at("network_mode").isPresent()
                || service.at("provider").isPresent()
                || !service.below("networks").entries().isEmpty();
        return hasNetwork ? service : service.plus("networks", Mapping.of("default", Mapping.empty(service.place())));
    }

    private static Mapping dependent(Mapping service, Mapping services) {
        Mapping dependent = service;
        for (String key : SHARED) {
            String shared = service.text(key).orElse("");
            if (shared.startsWith(OF_SERVICE)) {
                dependent = on(shared.substring(OF_SERVICE.length()), true, dependent);
            }
        }
        for (Tree link : service.items("links")) {
            dependent = on(beforeColon(link), true, dependent);
        }
        for (Tree volumes : service.items("volumes_from")) {
            if (!beforeColon(volumes).equals("container")) {
                dependent = on(beforeColon(volumes), false, dependent);
            }
        }
        return withoutAbsent(dependent, services);
    }

    /// Removes optional dependencies (`required: false`) on services that do not exist.
    private static Mapping withoutAbsent(Mapping service, Mapping services) {
        Mapping dependencies = service.below("depends_on");
        for (String other : service.below("depends_on").entries().keySet()) {
            boolean isOptional = dependencies
                    .below(other)
                    .text("required")
                    .filter("false"::equals)
                    .isPresent();
            if (isOptional && services.at(other).isEmpty()) {
                dependencies = dependencies.without(other);
            }
        }
        return dependencies.entries().isEmpty()
                ? service.without("depends_on")
                : service.plus("depends_on", dependencies);
    }

    private static String beforeColon(Tree item) {
        return item instanceof Scalar scalar ? scalar.text().split(":", 2)[0] : "";
    }

    private static Mapping on(String other, boolean isRestarted, Mapping service) {
        Mapping dependencies = service.below("depends_on");
        if (dependencies.at(other).isPresent()) {
            return service;
        }
        Place place = service.place();
        Mapping dependency = Mapping.of("condition", Scalar.quoted(place, "service_started"));
        if (isRestarted) {
            dependency = dependency.plus("restart", Scalar.plain(place, "true"));
        }
        dependency = dependency.plus("required", Scalar.plain(place, "true"));
        return service.plus("depends_on", dependencies.plus(other, dependency));
    }
}
