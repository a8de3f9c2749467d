package io.panal.cli.system;

import io.panal.api.request.Operation;
import io.panal.api.request.Operation.Verb;
import io.panal.cli.command.Arguments;
import io.panal.cli.command.CommandUsage;
import io.panal.cli.command.Session;
import io.panal.cli.command.TaskNames;
import io.panal.cli.project.StackNames;
import io.panal.client.engine.DockerContexts;
import io.panal.client.session.CommandFailure;
import io.panal.client.view.ReleasesView;
import io.panal.client.view.ServiceView;
import io.panal.compose.stack.StackPlan;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Stream;

/// Fetches object names from the daemon, for shell completion of a command's arguments and option values.
///
/// A failed request yields no candidates, because a shell that completes a word has no place for an error.
final class OperandCompletions {
    private OperandCompletions() {}

    /// Returns the candidates for the next positional argument, by the placeholders of the command's usage line.
    ///
    /// @param arguments the arguments that are complete already
    static List<String> listOperands(Arguments arguments, Session session) {
        CommandUsage usage = arguments.usage();
        List<String> operands = arguments.operands();
        if (operands.size() >= usage.arity().most()) {
            return List.of();
        }
        String[] placeholders = usage.operands().replace("[OPTIONS] ", "").split(" ", -1);
        String placeholder = placeholders[Math.min(operands.size(), placeholders.length - 1)];
        // Only `exec` takes a task's name; `service logs SERVICE|TASK` needs the task's ID.
        if (placeholder.equals("TASK")) {
            return listNames("TASK-NAME", operands, session);
        }
        List<String> candidates = new ArrayList<>();
        for (String choice : placeholder.replaceAll("=.*|[\\[\\]().]", "").split("\\|", -1)) {
            // NAME stands for an object of the command's group, such as a user.
            String kind = choice.equals("NAME") ? usage.path().split(" ", -1)[1].toUpperCase(Locale.ROOT) : choice;
            boolean isLiteral = choice.matches("[a-z]+") && !choice.equals("file");
            candidates.addAll(isLiteral ? List.of(choice) : listNames(kind, operands, session));
        }
        if (operands.isEmpty() && usage.operands().endsWith("[RELEASE]")) {
            candidates.addAll(listNames("RELEASE", operands, session));
        }
        return candidates;
    }

    /// Returns the candidates for the value of an option; empty if the value is not an object's name.
    ///
    /// @param option the option's long name, without dashes
    static List<String> listOptionValues(String option, Session session) {
        return switch (option) {
            case "context", "network", "node", "secret", "stack", "user" ->
                listNames(option.toUpperCase(Locale.ROOT), List.of(), session);
            case "deploy", "view" -> listNames("STACK", List.of(), session);
            default -> List.of();
        };
    }

    /// Fetches the names of all objects of a kind.
    ///
    /// @param kind the placeholder in the usage line, such as `SERVICE`
    /// @param operands the earlier positional arguments, of which the first names the stack of a release
    private static List<String> listNames(String kind, List<String> operands, Session session) {
        try {
            return switch (kind) {
                case "SERVICE", "SECRET", "CONFIG" -> fetchNames(Verb.LIST.of(kind), "Spec.Name", session);
                case "TASK-NAME" -> TaskNames.listRunning(session);
                case "NODE" -> fetchNames(Operation.NODE_LIST, "Description.Hostname", session);
                case "NETWORK" -> fetchNames(Operation.NETWORK_LIST, "Name", session);
                case "VOLUME" -> fetchNames(Operation.VOLUME_LIST, "Name", session);
                case "USER" -> fetchNames(Operation.USER_LIST, "Name", session);
                case "CONTEXT" ->
                    Stream.concat(
                                    Stream.of(DockerContexts.DEFAULT),
                                    new DockerContexts(session.configuration()).list().keySet().stream())
                            .toList();
                case "STACK" ->
                    ServiceView.listOf(session.engine().list(Operation.SERVICE_LIST)).stream()
                            .map(service -> service.labels().getOrDefault(StackPlan.LABEL, ""))
                            .filter(stack -> !stack.isEmpty())
                            .distinct()
                            .toList();
                case "RELEASE" ->
                    new ReleasesView(session.engine()
                                    .get(
                                            Operation.STACK_RELEASES,
                                            StackNames.resolve(operands, Optional.empty(), session)))
                            .releases().stream()
                                    .map(release -> Long.toString(release.releaseNumber()))
                                    .toList();
                default -> List.of();
            };
        } catch (IOException | CommandFailure _) {
            return List.of();
        }
    }

    /// Sends a list request, and returns the value at a JSON path of each object.
    private static List<String> fetchNames(Operation list, String namePath, Session session)
            throws CommandFailure, IOException {
        return session.engine().list(list).stream()
                .map(object -> object.text(namePath))
                .toList();
    }
}
