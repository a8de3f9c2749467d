package io.panal.cli.stack;

import io.panal.api.model.StackSetting;
import io.panal.api.text.Printable;
import io.panal.api.text.StackImageNames;
import io.panal.cli.command.Arguments;
import io.panal.cli.command.CommandUsage;
import io.panal.cli.command.Session;
import io.panal.cli.command.Subcommand;
import io.panal.cli.project.StackNames;
import io.panal.cli.table.ListKind;
import io.panal.client.deploy.StackPatch;
import io.panal.client.deploy.StackSettings;
import io.panal.client.deploy.StackVariables;
import io.panal.client.deploy.StackVariables.Variable;
import io.panal.client.session.CommandFailure;
import io.panal.client.view.ServiceSpecView;
import io.panal.client.view.ServiceView;
import io.panal.compose.reading.Projects;
import io.panal.compose.stack.StackPlan;
import io.panal.compose.tree.Mapping;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Implements `panal env`, whose variables the swarm keeps for a stack.
public final class EnvCommands {
    private static final ListKind LISTING = new ListKind(
            "*env.variableContext",
            "table {{.Name}}\t{{.Services}}\t{{.Value}}",
            Map.of("Name", "NAME", "Services", "SERVICES", "Value", "VALUE"));

    private EnvCommands() {}

    /// Returns the command group `panal env`.
    public static Subcommand group() {
        return new Subcommand.Group(
                "panal env",
                "Manage the variables that the swarm keeps for a stack",
                List.of("ls", "set", "unset"),
                EnvCommands::find);
    }

    private static Optional<Subcommand> find(String name) {
        return Optional.ofNullable(
                switch (name) {
                    case "ls", "list" ->
                        new Subcommand.Leaf(
                                CommandUsage.of(
                                        "panal env ls",
                                        "[OPTIONS]",
                                        "List a stack's stored variables",
                                        StackNames.OPTIONS + CommandUsage.TABLE_FORMAT
                                                + "--show-values   Print the values too\n",
                                        CommandUsage.Arity.NONE),
                                EnvCommands::list);
                    case "set" ->
                        new Subcommand.Leaf(
                                CommandUsage.of(
                                        "panal env set",
                                        "[OPTIONS] NAME=VALUE|NAME [...]",
                                        "Store variables, and make a release with the running images; NAME alone takes your shell's value",
                                        SettingTarget.OPTIONS
                                                + "--service list   Give them only to this service (default: those that use them, or else those with `build`)\n",
                                        CommandUsage.Arity.SOME),
                                EnvCommands::set);
                    case "unset" ->
                        new Subcommand.Leaf(
                                CommandUsage.of(
                                        "panal env unset",
                                        "[OPTIONS] NAME [NAME...]",
                                        "Remove stored variables, and make a release with the running images",
                                        SettingTarget.OPTIONS,
                                        CommandUsage.Arity.SOME),
                                EnvCommands::unset);
                    default -> null;
                });
    }

    private static int list(Arguments arguments, Session session) throws CommandFailure, IOException {
        List<Map<String, @Nullable Object>> rows = new ArrayList<>();
        StackSettings.read(
                        session.engine(), SettingTarget.of(arguments, session).stack())
                .variables()
                .byName()
                .forEach((name, variable) -> {
                    Map<String, @Nullable Object> row = new HashMap<>();
                    row.put("Name", name);
                    row.put(
                            "Services",
                            variable.services().isEmpty()
                                    ? "(where used)"
                                    : Printable.line(String.join(", ", variable.services())));
                    row.put("Value", arguments.isOn("show-values") ? Printable.line(variable.value()) : "(hidden)");
                    rows.add(row);
                });
        session.out().print(LISTING.render(arguments.text("format"), rows));
        return 0;
    }

    private static int set(Arguments arguments, Session session) throws CommandFailure, IOException {
        Map<String, String> values = readValues(arguments, session);
        SettingTarget target = SettingTarget.of(arguments, session);
        StackSettings settings = StackSettings.read(session.engine(), target.stack());
        SortedMap<String, Variable> next = new TreeMap<>(settings.variables().byName());
        for (Map.Entry<String, String> value : values.entrySet()) {
            Variable old = next.get(value.getKey());
            next.put(
                    value.getKey(),
                    arguments.has("service")
                            ? new Variable(value.getValue(), readServices(arguments, target), true)
                            : old != null
                                    ? new Variable(value.getValue(), old.services(), old.isLimited())
                                    : new Variable(
                                            value.getValue(),
                                            chooseServices(value.getKey(), target, next, values),
                                            false));
        }
        return store(
                target, settings, new StackVariables(next), "set " + String.join(", ", values.keySet()), arguments);
    }

    private static Map<String, String> readValues(Arguments arguments, Session session) throws CommandFailure {
        Map<String, String> values = new LinkedHashMap<>();
        for (String operand : arguments.operands()) {
            String[] pair = operand.split("=", 2);
            if (!StackVariables.isValidName(pair[0])) {
                throw CommandFailure.because(
                        "write NAME=VALUE, with a name of letters, digits and `_` that does not begin with a digit or COMPOSE_");
            }
            String value = pair.length == 2 ? pair[1] : session.environment().get(pair[0]);
            if (value == null) {
                throw CommandFailure.because("%1$s is not set in your shell: write %1$s=VALUE".formatted(pair[0]));
            }
            values.put(pair[0], value);
        }
        return values;
    }

    private static List<String> readServices(Arguments arguments, SettingTarget target) throws CommandFailure {
        List<String> known = target.services().stream()
                .map(service -> service.spec().nameInStack())
                .toList();
        for (String name : arguments.all("service")) {
            if (!known.isEmpty() && !known.contains(name)) {
                throw CommandFailure.because("stack %s has no service %s: it has %s"
                        .formatted(target.stack(), name, String.join(", ", new TreeSet<>(known))));
            }
        }
        return arguments.all("service");
    }

    /// Returns the services that get a new variable which nothing uses yet: those whose image the stack builds.
    private static List<String> chooseServices(
            String name, SettingTarget target, Map<String, Variable> stored, Map<String, String> values)
            throws CommandFailure {
        Map<String, String> all = new TreeMap<>(new StackVariables(new TreeMap<>(stored)).forFiles());
        all.putAll(values);
        Optional<Mapping> files = target.readFiles(all);
        all.put(name, all.get(name) + "0");
        Optional<Mapping> others = target.readFiles(all);
        Map<String, Mapping> definitions = VariableChange.listDefinitions(files);
        boolean isUsed = target.services().stream()
                        .anyMatch(service -> service.spec().variables().containsKey(name))
                || definitions.values().stream()
                        .anyMatch(service ->
                                service.mappingAt("environment").at(name).isPresent())
                || (files.isPresent()
                        && others.filter(other -> Projects.differingKeys(files.get(), other)
                                        .isEmpty())
                                .isEmpty());
        // Files that cannot be read yet lack other stored values, and may use this one too.
        if (isUsed || (files.isEmpty() && target.services().isEmpty())) {
            return List.of();
        }
        List<String> built = Stream.concat(
                        definitions.keySet().stream()
                                .filter(service -> definitions
                                        .getOrDefault(service, files.orElseThrow())
                                        .at("build")
                                        .isPresent()),
                        target.services().stream()
                                .map(ServiceView::spec)
                                .filter(spec -> isBuilt(spec, target.stack()))
                                .map(ServiceSpecView::nameInStack))
                .distinct()
                .sorted()
                .toList();
        if (built.isEmpty()) {
            throw CommandFailure.because(
                    "no service of stack %s uses %s or has `build`: name the services with --service"
                            .formatted(target.stack(), name));
        }
        return built;
    }

    private static boolean isBuilt(ServiceSpecView spec, String stack) {
        return StackImageNames.ofCompose(stack, spec.nameInStack())
                .equals(spec.labels().get(StackPlan.IMAGE_LABEL));
    }

    private static int unset(Arguments arguments, Session session) throws CommandFailure, IOException {
        SettingTarget target = SettingTarget.of(arguments, session);
        StackSettings settings = StackSettings.read(session.engine(), target.stack());
        SortedMap<String, Variable> next = new TreeMap<>(settings.variables().byName());
        for (String name : arguments.operands()) {
            if (next.remove(name) == null) {
                throw CommandFailure.because("stack %s has no stored variable %s: `panal env ls` lists them"
                        .formatted(target.stack(), name));
            }
        }
        return store(
                target,
                settings,
                new StackVariables(next),
                "unset " + String.join(", ", arguments.operands()),
                arguments);
    }

    /// Stores the variables, and gives them to the running services.
    private static int store(
            SettingTarget target, StackSettings settings, StackVariables next, String message, Arguments arguments)
            throws CommandFailure, IOException {
        var change = new VariableChange(target, settings.variables(), next);
        if (next.byName().isEmpty()) {
            settings.remove(StackSetting.VARIABLES);
        } else if (!next.equals(settings.variables())) {
            settings.store(StackSetting.VARIABLES, next.format());
        }
        target.await(new StackPatch(target.session(), target.stack(), message).apply(change::applyTo), arguments);
        if (!change.unapplied().isEmpty() && !target.services().isEmpty()) {
            throw CommandFailure.because(
                    "the change is stored, but has not reached %s: `panal stack deploy --no-build` applies it from the files"
                            .formatted(String.join(", ", change.unapplied())));
        }
        return 0;
    }
}
