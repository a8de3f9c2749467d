package io.panal.cli.stack;

import io.panal.cli.command.Arguments;
import io.panal.cli.command.Session;
import io.panal.client.engine.EngineClient;
import io.panal.client.session.CommandFailure;
import io.panal.compose.reading.FileSource;
import io.panal.compose.reading.Projects;
import io.panal.compose.reading.ReadResult;
import io.panal.compose.reading.Request;
import io.panal.compose.stack.Planning;
import io.panal.compose.stack.StackPlan;
import io.panal.compose.stack.Stacks;
import io.panal.compose.tree.Problem;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;

/// The compose project of a command.
///
/// @param read the project in its long form
/// @param disk reads the files of its configs and secrets
record StackFile(ReadResult.Read read, FileSource disk) {
    static final String OPTIONS = """
            -c, --compose-file list   As --file; the docker client calls it so
            --env-file list   Files with variables for the compose file (default ".env" beside it)
            -f, --file list   Compose file, one or more, "-" for the standard input (default "compose.yaml" or \
            "docker-compose.yml" with their "override", here or in a folder above)
            --profile list   Also the services of this profile, "*" for all
            """;

    /// @throws CommandFailure with each problem and its position
    static StackFile read(Arguments given, Session session) throws CommandFailure {
        List<String> files = new ArrayList<>(given.all("file"));
        files.addAll(given.all("compose-file"));
        var request = new Request(
                Path.of("").toAbsolutePath().toString(),
                files,
                given.all("env-file"),
                given.all("profile"),
                given.operands().stream().findFirst(),
                new TreeMap<>(session.environment()));
        return read(request, session);
    }

    private static StackFile read(Request request, Session session) throws CommandFailure {
        FileSource disk = new SopsFiles(new DiskFiles(session.in()), session);
        return switch (Projects.read(request, disk)) {
            case ReadResult.Read read -> {
                session.hidden().except(read.project().text("name").stream().toList());
                session.hidden()
                        .except(read.project().below("services").entries().keySet());
                warn(session, read.remarks());
                yield new StackFile(read, disk);
            }
            case ReadResult.Refused(List<Problem> problems) -> throw refused(problems);
        };
    }

    /// One file as it is, with the services of all profiles.
    static ReadResult.Read read(String file, Optional<String> stack, Session session) throws CommandFailure {
        String directory = Path.of("").toAbsolutePath().toString();
        var request = new Request(
                directory, List.of(file), List.of(), List.of("*"), stack, new TreeMap<>(session.environment()));
        return read(request, session).read();
    }

    /// The objects that the stack needs.
    ///
    /// @param engine empty to plan without a swarm
    /// @throws CommandFailure with each key that a swarm cannot honour, and its position
    StackPlan plan(Session session, Optional<EngineClient> engine) throws CommandFailure {
        return switch (Stacks.plan(read.project(), disk, new ThisHost(engine), read.environment())) {
            case Planning.Planned(StackPlan plan, List<Problem> remarks) -> {
                warn(session, remarks);
                yield plan;
            }
            case Planning.Refused(List<Problem> problems) -> throw refused(problems);
        };
    }

    /// The stack that a command's files describe, for the session's swarm.
    static StackPlan planned(Arguments given, Session session) throws CommandFailure {
        return read(given, session).plan(session, Optional.of(session.engine()));
    }

    private static void warn(Session session, List<Problem> remarks) {
        remarks.forEach(session.err()::println);
    }

    private static CommandFailure refused(List<Problem> problems) {
        return CommandFailure.because(problems.stream().map(Problem::toString).collect(Collectors.joining("\n")));
    }
}
