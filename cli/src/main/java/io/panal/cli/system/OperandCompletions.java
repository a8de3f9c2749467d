package io.panal.cli.system;

import io.panal.cli.command.Session;
import io.panal.client.json.JsonObject;
import io.panal.client.session.CommandFailure;
import io.panal.core.access.Operation;
import io.panal.core.access.Operation.Verb;
import java.io.IOException;
import java.util.List;

/// Possible arguments of a command, from the daemon.
final class OperandCompletions {
    /// @param word the argument's name in the usage line
    /// @param name the field with an object's name
    private record Kind(String word, String name) {}

    private static final String STACK_LABEL = "com.docker.stack.namespace";
    private static final List<Kind> KINDS = List.of(
            new Kind("SERVICE", "Spec.Name"),
            new Kind("NODE", "Description.Hostname"),
            new Kind("SECRET", "Spec.Name"),
            new Kind("CONFIG", "Spec.Name"),
            new Kind("NETWORK", "Name"));

    private OperandCompletions() {}

    /// @param operands the operands as in a usage line: `[OPTIONS] SERVICE [SERVICE...]`
    /// @return empty if the line has no known argument, or no daemon answers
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

    /// A stack is what services say they belong to.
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
