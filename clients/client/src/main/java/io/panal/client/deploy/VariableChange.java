package io.panal.client.deploy;

import io.panal.client.view.ServiceSpecView;
import io.panal.compose.reading.Projects;
import io.panal.compose.tree.Mapping;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/// Computes what a change of stored variables does to the variables of the running services.
///
/// A variable may also be a part of others, as a password is of a URL. The files show these, when they are read
/// with the old values and with the new ones.
public final class VariableChange {
    private final StackVariables before;
    private final StackVariables after;
    private final Optional<Mapping> oldFiles;
    private final Optional<Mapping> newFiles;
    /// The places in the files that the change affects, and that only a deployment can apply.
    private final Set<String> unapplied = new TreeSet<>();

    VariableChange(StoredVariables.ProjectFiles files, StackVariables before, StackVariables after) {
        this.before = before;
        this.after = after;
        newFiles = files.read(after.forFiles());
        // The files may need a value that only the first deployer had.
        Map<String, String> standIns = new TreeMap<>(after.forFiles());
        standIns.replaceAll((name, value) -> before.forFiles().getOrDefault(name, value + "0"));
        oldFiles = files.read(before.forFiles()).or(() -> files.read(standIns));
        if (oldFiles.isPresent() && newFiles.isPresent()) {
            Projects.differingKeys(oldFiles.get(), newFiles.get()).stream()
                    .filter(key -> !key.matches("(services|jobs)\\..+\\.environment\\..+"))
                    .forEach(unapplied::add);
        }
    }

    /// Returns the definitions of the services and jobs, by their names in the swarm without the stack.
    static Map<String, Mapping> listDefinitions(Optional<Mapping> project) {
        Map<String, Mapping> definitions = new TreeMap<>();
        for (String section : List.of("services", "jobs")) {
            project.map(files -> files.mappingAt(section))
                    .ifPresent(all -> all.entries()
                            .keySet()
                            .forEach(name -> definitions.put(name.replace('.', '-'), all.mappingAt(name))));
        }
        return definitions;
    }

    /// Returns the variables that the files give a service; empty without files, or without that service.
    static Optional<Map<String, String>> readVariables(Optional<Mapping> project, String service) {
        return Optional.ofNullable(listDefinitions(project).get(service)).map(definition -> {
            Mapping written = definition.mappingAt("environment");
            Map<String, String> variables = new TreeMap<>();
            written.entries()
                    .keySet()
                    .forEach(name -> written.text(name).ifPresent(value -> variables.put(name, value)));
            return variables;
        });
    }

    /// Changes a running service's spec. Idempotent.
    public void applyTo(ServiceSpecView spec) {
        String service = spec.nameInStack();
        Map<String, String> running = spec.variables();
        Map<String, String> next = new TreeMap<>(running);
        Optional<Map<String, String>> written = readVariables(newFiles, service);
        Map<String, String> previous =
                readVariables(oldFiles, service).or(() -> written).orElse(Map.of());
        written.orElse(Map.of()).forEach((name, value) -> {
            if (!value.equals(previous.get(name))
                    && !after.byName().containsKey(name)
                    && !before.byName().containsKey(name)) {
                if (Objects.equals(running.get(name), previous.get(name)) && !value.contains("{{")) {
                    next.put(name, value);
                } else if (!value.equals(running.get(name))) {
                    unapplied.add("services.%s.environment.%s".formatted(service, name));
                }
            }
        });
        before.byName().forEach((name, old) -> {
            boolean hadIt = running.containsKey(name)
                    && (!old.isLimited() || old.services().contains(service));
            if (hadIt && !old.equals(after.byName().get(name))) {
                restore(name, written, old.services().contains(service), next);
            }
        });
        Map<String, String> result = after.apply(service, next);
        if (!result.equals(running)) {
            spec.putVariables(result);
        }
    }

    /// Gives a variable the value of the files again, or removes it if they lack it.
    private void restore(
            String name, Optional<Map<String, String>> written, boolean wasAdded, Map<String, String> next) {
        if (written.isPresent() && written.get().containsKey(name)) {
            next.put(name, written.get().get(name));
        } else if (wasAdded) {
            next.remove(name);
        } else if (!after.byName().containsKey(name)) {
            unapplied.add(name);
        }
    }

    /// Returns the variables after the change.
    StackVariables after() {
        return after;
    }

    /// Returns the places that only a deployment can change. Complete after [#applyTo] has seen each service.
    public Set<String> unapplied() {
        return unapplied;
    }
}
