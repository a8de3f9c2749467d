package io.panal.client.deploy;

import io.panal.api.model.StackSetting;
import io.panal.api.reason.EnvironmentText;
import io.panal.client.deploy.StackVariables.Variable;
import io.panal.client.session.ClientSession;
import io.panal.client.session.CommandFailure;
import io.panal.client.view.ServiceSpecView;
import io.panal.client.view.ServiceView;
import io.panal.compose.reading.Projects;
import io.panal.compose.tree.Mapping;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;

/// Changes the variables that the swarm keeps for a stack, for `panal env` and for the dashboard.
///
/// @param services the stack's running services
/// @param project the stack's compose files, which only tell where a variable is used
public record StoredVariables(
        ClientSession session, StackSettings settings, List<ServiceView> services, ProjectFiles project) {
    /// The compose files that a client has at hand.
    @FunctionalInterface
    public interface ProjectFiles {
        /// Reads the files with these variables; empty if there are none, or they are not valid so.
        Optional<Mapping> read(Map<String, String> variables);
    }

    /// Plans to store these values.
    ///
    /// @param receivers the only services that get them; empty to keep those of an existing variable, and to
    ///     choose those of a new one
    public VariableChange set(Map<String, String> values, List<String> receivers) throws CommandFailure, IOException {
        requireServices(receivers);
        SortedMap<String, Variable> next = new TreeMap<>(settings.variables().byName());
        for (Map.Entry<String, String> entry : values.entrySet()) {
            String name = entry.getKey();
            Variable old = next.get(name);
            if (!receivers.isEmpty()) {
                next.put(name, new Variable(entry.getValue(), receivers, true));
            } else if (old != null) {
                next.put(name, new Variable(entry.getValue(), old.services(), old.isLimited()));
            } else {
                next.put(name, new Variable(entry.getValue(), chooseServices(name, next, values), false));
            }
        }
        return new VariableChange(project, settings.variables(), new StackVariables(next));
    }

    /// Plans to remove these variables.
    ///
    /// @throws CommandFailure if one of them is not stored
    public VariableChange unset(List<String> names) throws CommandFailure, IOException {
        SortedMap<String, Variable> next = new TreeMap<>(settings.variables().byName());
        for (String name : names) {
            if (next.remove(name) == null) {
                throw CommandFailure.because(EnvironmentText.NO_STORED_VARIABLE.format(settings.stack(), name));
            }
        }
        return new VariableChange(project, settings.variables(), new StackVariables(next));
    }

    /// Stores the variables, gives them to the running services in one release, and returns the changed services.
    public Set<String> store(VariableChange change, String message) throws CommandFailure, IOException {
        if (change.after().byName().isEmpty()) {
            settings.remove(StackSetting.VARIABLES);
        } else if (!change.after().equals(settings.variables())) {
            settings.store(StackSetting.VARIABLES, change.after().format());
        }
        return new StackPatch(session, settings.stack(), message).apply(change::applyTo);
    }

    private void requireServices(List<String> names) throws CommandFailure {
        List<String> known =
                services.stream().map(service -> service.spec().nameInStack()).toList();
        for (String name : names) {
            if (!known.isEmpty() && !known.contains(name)) {
                throw CommandFailure.because(EnvironmentText.STACK_LACKS_SERVICE.format(
                        settings.stack(), name, String.join(", ", new TreeSet<>(known))));
            }
        }
    }

    /// Returns the services that get a new variable which nothing uses yet: those whose image the stack builds.
    private List<String> chooseServices(String name, Map<String, Variable> stored, Map<String, String> values)
            throws CommandFailure {
        Map<String, String> all = new TreeMap<>(new StackVariables(new TreeMap<>(stored)).forFiles());
        all.putAll(values);
        Optional<Mapping> files = project.read(all);
        all.put(name, all.get(name) + "0");
        Optional<Mapping> others = project.read(all);
        Map<String, Mapping> definitions = VariableChange.listDefinitions(files);
        boolean isUsed = services.stream()
                        .anyMatch(service -> service.spec().variables().containsKey(name))
                || definitions.values().stream()
                        .anyMatch(service ->
                                service.mappingAt("environment").at(name).isPresent())
                || (files.isPresent()
                        && others.filter(other -> Projects.differingKeys(files.get(), other)
                                        .isEmpty())
                                .isEmpty());
        // Files that cannot be read yet lack other stored values, and may use this one too.
        if (isUsed || (files.isEmpty() && services.isEmpty())) {
            return List.of();
        }
        List<String> built = Stream.concat(
                        definitions.keySet().stream()
                                .filter(service -> definitions
                                        .getOrDefault(service, files.orElseThrow())
                                        .at("build")
                                        .isPresent()),
                        services.stream()
                                .map(ServiceView::spec)
                                .filter(spec -> Promotion.isBuilt(spec, settings.stack()))
                                .map(ServiceSpecView::nameInStack))
                .distinct()
                .sorted()
                .toList();
        if (built.isEmpty()) {
            throw CommandFailure.because(EnvironmentText.NO_SERVICE_FOR_VARIABLE.format(settings.stack(), name));
        }
        return built;
    }
}
