package io.panal.compose.reading;

import io.panal.compose.tree.Mapping;
import io.panal.compose.tree.Place;
import io.panal.compose.tree.Scalar;
import io.panal.compose.tree.Tree;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.SequencedMap;

/// Adds the implicit parts of a compose project: the full names of objects, the default network, and dependencies
/// on services whose volumes or namespaces another service shares.
final class ImpliedParts {
    /// The top-level compose sections whose entries get a default `name`.
    private static final List<String> NAMED_OBJECT_KINDS = List.of("networks", "volumes", "configs", "secrets");
    /// The service keys that can share another service's namespace, as `service:NAME`.
    private static final List<String> NAMESPACE_KEYS = List.of("network_mode", "ipc", "pid");
    /// The prefix that refers to another service in `network_mode`, `ipc` or `pid`.
    private static final String SERVICE_PREFIX = "service:";

    /// The compose project's name, which prefixes the default names of objects.
    private final String projectName;

    /// Prepares to add default names, networks and dependencies to one compose project.
    ///
    /// @param name the project's name, which prefixes the default names of objects
    ImpliedParts(String name) {
        this.projectName = name;
    }

    /// Returns the project with the implied dependencies, default network and object names added.
    Mapping addTo(Mapping project) {
        Mapping written = completeServices(completeServices(project, "services"), "jobs");
        boolean isDefaultUsed = List.of("services", "jobs").stream()
                .flatMap(kind -> written.mappingAt(kind).entries().values().stream())
                .anyMatch(entry -> entry.value() instanceof Mapping service
                        && service.mappingAt("networks").at("default").isPresent());
        Mapping networks = written.mappingAt("networks");
        Mapping complete = isDefaultUsed && networks.at("default").isEmpty()
                ? written.with("networks", networks.with("default", Mapping.empty(project.place())))
                : written;
        for (String kind : NAMED_OBJECT_KINDS) {
            complete = withDefaultNames(complete, kind);
        }
        return complete;
    }

    /// Sets the missing `name` of each object of one kind to `PROJECT_KEY`, or to the bare key for an external
    /// object.
    private Mapping withDefaultNames(Mapping project, String kind) {
        Mapping objects = project.mappingAt(kind);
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
            Scalar full = Scalar.ofString(entry.place(), isExternal ? key : projectName + "_" + key);
            return new Mapping.Entry(entry.place(), object.with("name", full));
        });
        return project.with(kind, new Mapping(objects.place(), named));
    }

    /// Adds the implied dependencies and the default network to each entry of `services` or `jobs`.
    private static Mapping completeServices(Mapping project, String kind) {
        Mapping services = project.mappingAt(kind);
        if (services.entries().isEmpty()) {
            return project;
        }
        SequencedMap<String, Mapping.Entry> written = new LinkedHashMap<>(services.entries());
        written.replaceAll((_, entry) -> entry.value() instanceof Mapping service
                ? new Mapping.Entry(entry.place(), withDefaultNetwork(withImpliedDependencies(service, services)))
                : entry);
        return project.with(kind, new Mapping(services.place(), written));
    }

    /// Attaches the service to the network `default`, unless the service has `networks`, `network_mode` or
    /// `provider`.
    private static Mapping withDefaultNetwork(Mapping service) {
        boolean hasNetwork = service.at("network_mode").isPresent()
                || service.at("provider").isPresent()
                || !service.mappingAt("networks").entries().isEmpty();
        return hasNetwork ? service : service.with("networks", Mapping.of("default", Mapping.empty(service.place())));
    }

    /// Adds the `depends_on` entries that `links`, `volumes_from` and shared namespaces imply. Drops optional
    /// dependencies on undefined services.
    private static Mapping withImpliedDependencies(Mapping service, Mapping services) {
        Mapping dependent = service;
        for (String key : NAMESPACE_KEYS) {
            String shared = service.text(key).orElse("");
            if (shared.startsWith(SERVICE_PREFIX)) {
                dependent = withDependency(shared.substring(SERVICE_PREFIX.length()), true, dependent);
            }
        }
        for (Tree link : service.items("links")) {
            dependent = withDependency(beforeColon(link), true, dependent);
        }
        for (Tree volumes : service.items("volumes_from")) {
            if (!beforeColon(volumes).equals("container")) {
                dependent = withDependency(beforeColon(volumes), false, dependent);
            }
        }
        return withoutMissingOptionalDependencies(dependent, services);
    }

    /// Removes optional dependencies (`required: false`) on services that do not exist.
    private static Mapping withoutMissingOptionalDependencies(Mapping service, Mapping services) {
        Mapping dependencies = service.mappingAt("depends_on");
        for (String other : service.mappingAt("depends_on").entries().keySet()) {
            boolean isOptional = dependencies
                    .mappingAt(other)
                    .text("required")
                    .filter("false"::equals)
                    .isPresent();
            if (isOptional && services.at(other).isEmpty()) {
                dependencies = dependencies.without(other);
            }
        }
        return dependencies.entries().isEmpty()
                ? service.without("depends_on")
                : service.with("depends_on", dependencies);
    }

    /// Returns the name before the first colon of a `links` or `volumes_from` item, such as `db` in `db:alias`.
    private static String beforeColon(Tree item) {
        return item instanceof Scalar scalar ? scalar.text().split(":", 2)[0] : "";
    }

    /// Returns the service with a `depends_on` entry for the service `other`. An existing entry is left unchanged.
    private static Mapping withDependency(String other, boolean isRestarted, Mapping service) {
        Mapping dependencies = service.mappingAt("depends_on");
        if (dependencies.at(other).isPresent()) {
            return service;
        }
        Place place = service.place();
        Mapping dependency = Mapping.of("condition", Scalar.ofString(place, "service_started"));
        if (isRestarted) {
            dependency = dependency.with("restart", Scalar.ofPlain(place, "true"));
        }
        dependency = dependency.with("required", Scalar.ofPlain(place, "true"));
        return service.with("depends_on", dependencies.with(other, dependency));
    }
}
