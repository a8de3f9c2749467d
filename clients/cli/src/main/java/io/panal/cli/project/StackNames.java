package io.panal.cli.project;

import io.panal.cli.command.Arguments;
import io.panal.cli.command.Session;
import io.panal.client.session.CommandFailure;
import io.panal.client.stack.RelatedStacks;
import io.panal.compose.reading.Projects;
import io.panal.compose.reading.ReadResult;
import io.panal.compose.reading.Request;
import io.panal.compose.tree.Problem;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;

/// Determines the stack of a command whose `STACK` argument is optional.
public final class StackNames {
    /// The definition of the option that chooses an environment.
    public static final String OPTION =
            "-e, --environment string   Environment, such as staging; the stack's name ends with it\n";
    /// The options that choose the stack of a command that has no argument for it.
    public static final String OPTIONS =
            OPTION + "--stack string   Stack (default: that of the compose file here or in a folder above)\n";

    private StackNames() {}

    /// Returns the environment that an option names.
    public static Optional<Request.Variant> readVariant(Arguments arguments, String flag) throws CommandFailure {
        String name = arguments.text(flag);
        if (arguments.has(flag) && !name.matches("[a-zA-Z0-9][a-zA-Z0-9_.-]*")) {
            throw arguments.invalid(flag, name, "must be a name of letters, digits, `-`, `_` and `.`, such as staging");
        }
        return arguments.has(flag) ? Optional.of(new Request.Variant(name, name)) : Optional.empty();
    }

    /// Returns the stack of a command whose first argument may name it, in the environment of [#OPTION].
    public static String resolve(Arguments arguments, Session session) throws CommandFailure, IOException {
        return resolve(arguments.operands(), readVariant(arguments, "environment"), session);
    }

    /// Returns the stack that the [#OPTIONS] choose.
    public static String resolveOptions(Arguments arguments, Session session) throws CommandFailure, IOException {
        return resolve(
                arguments.has("stack") ? List.of(arguments.text("stack")) : List.of(),
                readVariant(arguments, "environment"),
                session);
    }

    /// Returns the first positional argument, or else the name that `stack deploy` would use in the working
    /// directory.
    ///
    /// @throws CommandFailure if there is neither an argument nor a compose file with a readable name
    public static String resolve(List<String> operands, Optional<Request.Variant> variant, Session session)
            throws CommandFailure, IOException {
        if (!operands.isEmpty()) {
            return variant.map(chosen -> chosen.rename(operands.getFirst())).orElse(operands.getFirst());
        }
        Request request = requestHere(session).withVariant(variant);
        // A decrypted `.env` must not turn on redaction for the logs and tables that follow.
        try (Session reader = session.copy()) {
            return switch (Projects.readName(request, new SopsFiles(new DiskFiles(reader.in()), reader))) {
                case ReadResult.Read read -> {
                    if (read.home().givesName()) {
                        findRelated(read.home(), session).requireNone();
                    }
                    yield read.project().text("name").orElseThrow();
                }
                case ReadResult.Refused(List<Problem> problems) ->
                    throw CommandFailure.because(
                            "%s\nName the stack, or run the command in the directory of its compose file. `panal stack ls` lists the stacks."
                                    .formatted(reader.hidden()
                                            .mask(problems.getFirst().toString())));
            };
        }
    }

    /// Returns the search for the stacks that a project in this directory has under other names.
    public static RelatedStacks findRelated(ReadResult.Home home, Session session) throws CommandFailure {
        return new RelatedStacks(
                session.engine(),
                Projects.nameOfDirectory(home.path()),
                Projects.nameOfDirectory(WorkingDirectory.resolveLinks(home.path())));
    }

    /// Returns the request for the default files of the working directory.
    public static Request requestHere(Session session) throws CommandFailure {
        return new Request(
                WorkingDirectory.of(session.environment()),
                List.of(),
                List.of(),
                List.of(),
                Optional.empty(),
                new TreeMap<>(session.environment()));
    }
}
