package io.panal.cli.system;

import io.panal.cli.command.Session;
import io.panal.client.json.JsonObject;
import io.panal.client.session.CommandFailure;
import io.panal.core.access.Operation;
import io.panal.core.access.Operation.Verb;
import java.io.IOException;
import java.util.List;

/// Fetches object names from the daemon, for shell completion of a command's arguments.
final class OperandCompletions {
    /// A kind of object whose names can be completed.
    ///
    /// @param word the placeholder in the usage line, such as `SERVICE`
    /// @param name the JSON path of an object's name
    private record Kind(String word, String name) {}

    private static final String STACK_LABEL = "com.docker.stack.namespace";
    /// The object types whose names the shell can complete, such as services and nodes.
    private static final List<Kind> KINDS = List.of(
            new Kind("SERVICE", "Spec.Name"),
            new Kind("NODE", "Description.Hostname"),
            new Kind("SECRET", "Spec.Name"),
            new Kind("CONFIG", "Spec.Name"),
            new Kind("NETWORK", "Name"));

    private OperandCompletions() {}

    /// Returns the completion candidates for a command's arguments.
    ///
    /// @param operands the argument part of the usage line: `[OPTIONS] SERVICE [SERVICE...]`
    /// @return empty if the line has no known placeholder, or no daemon responds
    static List<String> of(String operands, Session session) {
        if (operands.contains("(worker|manager)")) {
            return List.of("worker", "manager");
        }
        if (operands.contains("STACK")) {
            return stacks(session);
        }
        for (Kind kind : KINDS) {
            if (operands.contains(kind.word())) {
                return names(kind, session);
            }
        }
        return List.of();
    }

    /// Returns the stack names found in the services' labels; empty if the request fails.
    private static List<String> stacks(Session session) {
        try {
            return session.engine().list(Operation.SERVICE_LIST).stream()
                    .map(service -> service.strings("Spec.Labels").getOrDefault(STACK_LABEL, ""))
                    .filter(stack -> !stack.isEmpty())
                    .distinct()
                    .toList();
        } catch (IOException | CommandFailure failure) {
            // A shell that completes a word has no place for an error.
            return List.of();
        }
    }

    /// Fetches the names of all objects of a type for shell completion; empty if the request fails.
    private static List<String> names(Kind kind, Session session) {
        try {
            return session.engine().list(Verb.LIST.of(kind.word())).stream()
                    .map((JsonObject object) -> object.text(kind.name()))
                    .toList();
        } catch (IOException | CommandFailure failure) {
            // Shells do not show errors of completions.
            return List.of();
        }
    }
}
