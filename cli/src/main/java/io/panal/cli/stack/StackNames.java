package io.panal.cli.stack;

import io.panal.cli.command.Session;
import io.panal.client.session.CommandFailure;
import io.panal.compose.reading.Projects;
import io.panal.compose.reading.ReadResult;
import io.panal.compose.reading.Request;
import io.panal.compose.tree.Problem;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;

/// Determines the stack of a command whose `STACK` argument is optional.
public final class StackNames {
    private StackNames() {}

    /// Returns the first positional argument, or else the name that `stack deploy` would use in the working
    /// directory.
    ///
    /// @throws CommandFailure if there is neither an argument nor a compose file with a readable name
    public static String resolve(List<String> operands, Session session) throws CommandFailure {
        if (!operands.isEmpty()) {
            return operands.getFirst();
        }
        var request = new Request(
                Path.of("").toAbsolutePath().toString(),
                List.of(),
                List.of(),
                List.of(),
                Optional.empty(),
                new TreeMap<>(session.environment()));
        // A decrypted `.env` must not turn on redaction for the logs and tables that follow.
        try (Session reader = session.copy()) {
            return switch (Projects.readName(request, StackFile.disk(reader))) {
                case ReadResult.Read read -> read.project().text("name").orElseThrow();
                case ReadResult.Refused(List<Problem> problems) ->
                    throw CommandFailure.because(
                            "%s\nName the stack, or run the command in the directory of its compose file. `panal stack ls` lists the stacks."
                                    .formatted(reader.hidden()
                                            .mask(problems.getFirst().toString())));
            };
        }
    }
}
