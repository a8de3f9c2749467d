package io.panal.compose.stack;

import io.panal.compose.stack.StackPlan.ExternalObject;
import io.panal.compose.tree.Place;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.TreeMap;
import java.util.TreeSet;

/// The networks, volumes, configs or secrets that a project defines, and which of them its services use.
final class ProjectObjects {
    private final String stack;
    private final String kind;
    private final SequencedMap<String, ProjectPart> definitions;
    private final TreeSet<String> used = new TreeSet<>();
    private final Map<String, Place> undeclaredExternals = new TreeMap<>();

    /// @param kind the top-level key, such as `networks`
    ProjectObjects(String stack, ProjectPart project, String kind) {
        this.stack = stack;
        this.kind = kind;
        definitions = project.partsByName(kind);
    }

    /// Finds a definition and marks it as used; the stack creates only those that are used.
    ///
    /// @param key the key of `from` that names the definition
    Optional<ProjectPart> resolveReference(String name, ProjectPart from, String key) {
        Optional<ProjectPart> found = Optional.ofNullable(definitions.get(name));
        if (found.isEmpty()) {
            from.reportError(key, "\"%s\" is not defined: add it to the top-level `%s`".formatted(name, kind));
        }
        found.ifPresent(_ -> used.add(name));
        return found;
    }

    /// Notes an object that the file uses without a definition, so it must exist already.
    void requireExisting(String fullName, Place place) {
        undeclaredExternals.putIfAbsent(fullName, place);
    }

    /// The name in the swarm: from the file, or with the stack's name, such as `shop_data`.
    String fullName(String name) {
        return Optional.ofNullable(definitions.get(name))
                .flatMap(part -> part.text("name").or(() -> isExternal(part) ? Optional.of(name) : Optional.empty()))
                .orElse(stack + "_" + name);
    }

    /// Whether a definition has this name in the swarm.
    boolean defines(String fullName) {
        return definitions.keySet().stream().anyMatch(name -> fullName(name).equalsIgnoreCase(fullName));
    }

    /// Whether it exists already, created outside this stack.
    static boolean isExternal(ProjectPart definition) {
        return definition.isTrue("external");
    }

    /// The keys of the definitions that the stack creates.
    List<String> keysToCreate() {
        return used.stream().filter(name -> !isExternal(definition(name))).toList();
    }

    /// The used definitions that must exist already.
    List<ExternalObject> externalObjects(ExternalObject.Kind objectKind) {
        Map<String, Place> all = new TreeMap<>(undeclaredExternals);
        used.stream()
                .filter(name -> isExternal(definition(name)))
                .forEach(name -> all.put(fullName(name), definition(name).mapping().place()));
        return all.entrySet().stream()
                .map(entry -> new ExternalObject(objectKind, entry.getKey(), entry.getValue()))
                .toList();
    }

    ProjectPart definition(String name) {
        ProjectPart part = definitions.get(name);
        if (part == null) {
            throw new IllegalArgumentException("%s has no %s".formatted(kind, name));
        }
        return part;
    }

    /// The labels of a definition and of the stack.
    Map<String, String> labels(ProjectPart definition) {
        return withStackLabel(definition.stringMap("labels"));
    }

    Map<String, String> withStackLabel(Map<String, String> ownLabels) {
        Map<String, String> labels = new TreeMap<>(ownLabels);
        labels.put(StackPlan.LABEL, stack);
        return labels;
    }
}
