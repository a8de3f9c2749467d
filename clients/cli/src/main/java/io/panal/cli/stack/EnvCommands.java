package io.panal.cli.stack;

import io.panal.api.text.Printable;
import io.panal.cli.command.Arguments;
import io.panal.cli.command.CommandUsage;
import io.panal.cli.command.Session;
import io.panal.cli.command.Subcommand;
import io.panal.cli.project.StackNames;
import io.panal.cli.table.ListKind;
import io.panal.client.deploy.StackSettings;
import io.panal.client.deploy.StackVariables;
import io.panal.client.deploy.StoredVariables;
import io.panal.client.deploy.VariableChange;
import io.panal.client.session.CommandFailure;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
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
        StoredVariables variables = target.readVariables();
        VariableChange change = variables.set(values, arguments.all("service"));
        return finish(target, change, variables.store(change, "set " + String.join(", ", values.keySet())), arguments);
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

    private static int unset(Arguments arguments, Session session) throws CommandFailure, IOException {
        SettingTarget target = SettingTarget.of(arguments, session);
        StoredVariables variables = target.readVariables();
        VariableChange change = variables.unset(arguments.operands());
        return finish(
                target, change, variables.store(change, "unset " + String.join(", ", arguments.operands())), arguments);
    }

    /// Waits for the changed services, and fails if the change has not reached all places.
    private static int finish(SettingTarget target, VariableChange change, Set<String> changed, Arguments arguments)
            throws CommandFailure, IOException {
        target.await(changed, arguments);
        if (!change.unapplied().isEmpty() && !target.services().isEmpty()) {
            throw CommandFailure.because(
                    "the change is stored, but has not reached %s: `panal stack deploy --no-build` applies it from the files"
                            .formatted(String.join(", ", change.unapplied())));
        }
        return 0;
    }
}
