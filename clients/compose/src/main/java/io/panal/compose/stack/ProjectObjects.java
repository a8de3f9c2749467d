package io.panal.compose.stack;

import io.panal.api.reason.PlanText;
import io.panal.compose.stack.StackPlan.ExternalObject;
import io.panal.compose.tree.Place;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.TreeMap;
import java.util.TreeSet;

/// Holds a compose project's top-level definitions of one kind (networks, volumes, configs or secrets), and tracks
/// which definitions the services use.
final class ProjectObjects {
    /// The stack's name, which prefixes the objects' names.
    private final String stack;
    /// The top-level compose key: `networks`, `volumes`, `configs` or `secrets`.
    private final String kind;
    /// The entries of one top-level compose section, such as `networks`, by key.
    private final SequencedMap<String, ProjectPart> definitions;
    /// The compose names of the networks, volumes, configs or secrets that any service refers to. The stack does
    /// not create unused objects.
    private final TreeSet<String> used = new TreeSet<>();
    /// The objects, such as secrets named in labels, that the compose file uses but does not define. Maps each
    /// name to the position of the first use.
    private final Map<String, Place> undeclaredExternals = new TreeMap<>();

    /// Reads the definitions below one top-level key of the project.
    ///
    /// @param kind the top-level key, such as `networks`
    ProjectObjects(String stack, ProjectPart project, String kind) {
        this.stack = stack;
        this.kind = kind;
        definitions = project.partsByName(kind);
    }

    /// Finds a definition and marks the definition as used; the stack creates only used objects. Reports an error
    /// and returns empty for an undefined name.
    ///
    /// @param key the key of `from` that contains the reference
    Optional<ProjectPart> resolveReference(String name, ProjectPart from, String key) {
        Optional<ProjectPart> found = Optional.ofNullable(definitions.get(name));
        if (found.isEmpty()) {
            from.reportError(key, PlanText.NOT_AT_TOP_LEVEL.format(name, kind));
        }
        found.ifPresent(_ -> used.add(name));
        return found;
    }

    /// Records an object that the file uses without a definition, and that must therefore already exist in the
    /// swarm.
    void requireExisting(String fullName, Place place) {
        undeclaredExternals.putIfAbsent(fullName, place);
    }

    /// Returns an object's name in the swarm: the explicit `name`, the bare key of an external object, or else the
    /// key with the stack's prefix, such as `shop_data`. A dot in a network's key becomes a hyphen, because a swarm
    /// refuses the dot.
    String fullName(String name) {
        Optional<ProjectPart> definition = Optional.ofNullable(definitions.get(name));
        boolean isExternal = definition.filter(ProjectObjects::isExternal).isPresent();
        String prefixed = stack + "_" + name;
        String fullName = definition.flatMap(part -> part.text("name")).orElse(isExternal ? name : prefixed);
        // The reader has filled in the default `name`.
        boolean isNetworkOfStack = kind.equals("networks") && !isExternal && fullName.equals(prefixed);
        return isNetworkOfStack ? fullName.replace('.', '-') : fullName;
    }

    /// Returns whether the compose file defines an object of this kind (network, volume, config or secret) with
    /// this name in the swarm, ignoring case.
    boolean defines(String fullName) {
        return definitions.keySet().stream().anyMatch(name -> fullName(name).equalsIgnoreCase(fullName));
    }

    /// Returns whether the definition has `external: true`, so that the object must already exist outside the
    /// stack.
    static boolean isExternal(ProjectPart definition) {
        return definition.isTrue("external");
    }

    /// Returns the compose names of the networks, volumes, configs or secrets that the stack must create: those
    /// that a service uses and that are not `external`.
    List<String> keysToCreate() {
        return used.stream().filter(name -> !isExternal(definition(name))).toList();
    }

    /// Returns the objects that the stack uses but does not create, and that must already exist in the swarm.
    List<ExternalObject> externalObjects(ExternalObject.Kind objectKind) {
        Map<String, Place> all = new TreeMap<>(undeclaredExternals);
        used.stream()
                .filter(name -> isExternal(definition(name)))
                .forEach(name ->
                        all.put(fullName(name), definition(name).mapping().place()));
        return all.entrySet().stream()
                .map(entry -> new ExternalObject(objectKind, entry.getKey(), entry.getValue()))
                .toList();
    }

    /// Returns the compose definition of a network, volume, config or secret.
    ///
    /// @throws IllegalArgumentException if `name` is not defined
    ProjectPart definition(String name) {
        ProjectPart part = definitions.get(name);
        if (part == null) {
            throw new IllegalArgumentException("%s has no %s".formatted(kind, name));
        }
        return part;
    }

    /// Returns a definition's labels, plus the label with the stack's name.
    Map<String, String> labels(ProjectPart definition) {
        return withStackLabel(definition.stringMap("labels"));
    }

    /// Returns a copy of the labels with `com.docker.stack.namespace` set to the stack's name.
    Map<String, String> withStackLabel(Map<String, String> ownLabels) {
        Map<String, String> labels = new TreeMap<>(ownLabels);
        labels.put(StackPlan.LABEL, stack);
        return labels;
    }
}
