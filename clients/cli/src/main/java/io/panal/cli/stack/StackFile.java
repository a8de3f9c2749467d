package io.panal.cli.stack;

import io.panal.api.model.ReleaseSource;
import io.panal.cli.command.Arguments;
import io.panal.cli.command.Session;
import io.panal.cli.project.DiskFiles;
import io.panal.cli.project.SopsFiles;
import io.panal.cli.project.StackNames;
import io.panal.cli.project.WorkingDirectory;
import io.panal.client.deploy.PreviewStack;
import io.panal.client.deploy.StackSettings;
import io.panal.client.engine.EngineClient;
import io.panal.client.session.CommandFailure;
import io.panal.compose.reading.DockerRule;
import io.panal.compose.reading.FileSource;
import io.panal.compose.reading.Projects;
import io.panal.compose.reading.ReadResult;
import io.panal.compose.reading.Request;
import io.panal.compose.stack.Planning;
import io.panal.compose.stack.StackPlan;
import io.panal.compose.stack.Stacks;
import io.panal.compose.tree.Problem;
import io.panal.compose.tree.ProblemLines;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;

/// The compose project that a stack command has loaded.
///
/// @param read the project in the long syntax
/// @param disk the source for the files of configs and secrets
/// @param storedSecrets the secrets whose value the swarm has from `panal secret set`
record StackFile(ReadResult.Read read, FileSource disk, Set<String> storedSecrets) {
    /// The definitions of the options that select and interpret compose files, shared by the stack commands.
    static final String OPTIONS = """
            -c, --compose-file list   As --file; the docker client calls it so
            -e, --environment string   Environment, such as staging: adds compose.staging.yaml and .env.staging, and the stack's name ends with it
            --env-file list   Files with variables for the compose file (default ".env" beside it)
            -f, --file list   Compose file, one or more, "-" for the standard input (default "compose.yaml" or \
            "docker-compose.yml" with their "override", here or in a folder above)
            --profile list   Also the services of this profile, "*" for all
            --project-directory string   Directory for the name, ".env" and relative paths (default: that of the file)
            --read-as string   Read values as "compose" or as "docker" stack deploy does (default: as compose, \
            unless the stack runs with Docker's values)
            """;

    /// Reads the project that a command's options name.
    ///
    /// @param hasSwarm whether the running stack may decide how values are interpreted
    /// @throws CommandFailure with the text and position of each problem
    static StackFile read(Arguments arguments, Session session, boolean hasSwarm) throws CommandFailure, IOException {
        return read(
                toRequest(arguments, session),
                arguments,
                session,
                hasSwarm ? Optional.of(List.of()) : Optional.empty());
    }

    /// Returns the choice of files and name that a command's options make.
    static Request toRequest(Arguments arguments, Session session) throws CommandFailure {
        List<String> files = new ArrayList<>(arguments.all("file"));
        files.addAll(arguments.all("compose-file"));
        return new Request(
                        WorkingDirectory.of(session.environment()),
                        files,
                        arguments.all("env-file"),
                        arguments.all("profile"),
                        arguments.operands().stream().findFirst(),
                        new TreeMap<>(session.environment()))
                .withProjectDirectory(
                        arguments.has("project-directory")
                                ? Optional.of(arguments.text("project-directory"))
                                : Optional.empty())
                .withVariant(StackNames.readVariant(arguments, "environment"));
    }

    /// Reads a project with what the swarm stores for its stack.
    ///
    /// @param lenders the stacks whose stored variables and secrets count where the stack has none; absent to ask
    ///     no swarm
    static StackFile read(Request plain, Arguments arguments, Session session, Optional<List<String>> lenders)
            throws CommandFailure, IOException {
        FileSource disk = disk(session);
        Request request = arguments.has("read-as") ? plain.withRules(rules(arguments)) : plain;
        ReadResult result = Projects.read(request, disk);
        Set<String> secrets = new TreeSet<>();
        ReadResult named = result instanceof ReadResult.Read ? result : Projects.readName(request, disk);
        if (lenders.isPresent() && named instanceof ReadResult.Read read && mayBePanal(session)) {
            String stack = read.project().text("name").orElseThrow();
            Map<String, String> variables = new TreeMap<>();
            for (String owner :
                    Stream.concat(lenders.get().stream(), Stream.of(stack)).toList()) {
                variables.putAll(
                        StackSettings.read(session.engine(), owner).variables().forFiles());
                if (!(result instanceof ReadResult.Read)
                        || read.project().at("secrets").isPresent()) {
                    StackSettings.readSecrets(session.engine(), owner)
                            .keySet()
                            .forEach(name -> secrets.add(PreviewStack.rename(name, owner, stack)));
                }
            }
            if (!variables.isEmpty()) {
                request = request.withVariables(variables);
                result = Projects.read(request, disk);
            }
        }
        if (arguments.has("read-as")) {
            return of(result, disk, secrets, session);
        }
        var choice = new ReaderChoice(request, disk, session, secrets);
        if (result instanceof ReadResult.Read read) {
            unmaskNames(read, session);
            return of(choice.choose(read, lenders.isPresent()), disk, secrets, session);
        }
        if (choice.read(EnumSet.complementOf(EnumSet.of(DockerRule.NO_DOT_ENV))).isPresent()) {
            session.err()
                    .println("These files are valid only as `docker stack deploy` reads them: add `--read-as docker`");
        }
        return of(result, disk, secrets, session);
    }

    /// Returns whether the daemon is Panal's, which alone stores settings. An unreachable daemon is reported after
    /// the errors of the files.
    private static boolean mayBePanal(Session session) throws CommandFailure {
        try {
            return session.engine().askIsPanal();
        } catch (IOException _) {
            return false;
        }
    }

    /// Returns the parsing rules of `docker stack deploy` that `--read-as` enables: all for `docker`, none for
    /// `compose`.
    private static Set<DockerRule> rules(Arguments arguments) throws CommandFailure {
        return switch (arguments.text("read-as")) {
            case "compose" -> Set.of();
            case "docker" -> EnumSet.allOf(DockerRule.class);
            case String other -> throw arguments.invalid("read-as", other, "must be \"compose\" or \"docker\"");
        };
    }

    /// Returns a source for local files and stdin that can decrypt SOPS files.
    static FileSource disk(Session session) {
        return new SopsFiles(new DiskFiles(session.in()), session);
    }

    /// Returns a successfully read compose project after printing the warnings, or throws with the project's
    /// errors.
    private static StackFile of(ReadResult result, FileSource disk, Set<String> secrets, Session session)
            throws CommandFailure {
        return switch (result) {
            case ReadResult.Read read -> {
                unmaskNames(read, session);
                warn(session, read.remarks());
                yield new StackFile(read, disk, secrets);
            }
            case ReadResult.Refused(List<Problem> problems) -> throw toFailure(problems, session);
        };
    }

    /// Reads a single compose file without overrides, including the services of all profiles.
    static ReadResult.Read read(String file, Optional<String> stack, Session session) throws CommandFailure {
        String directory = WorkingDirectory.of(session.environment());
        var request = new Request(
                directory, List.of(file), List.of(), List.of("*"), stack, new TreeMap<>(session.environment()));
        FileSource disk = disk(session);
        return of(Projects.read(request, disk), disk, Set.of(), session).read();
    }

    /// Plans the swarm objects that the stack needs, and prints warnings.
    ///
    /// @param engine the daemon; empty to plan without a swarm
    /// @throws CommandFailure with the name and position of each key that a swarm cannot honour
    StackPlan plan(Session session, Optional<EngineClient> engine) throws CommandFailure {
        return switch (Stacks.plan(
                read.project(), disk, new ThisHost(engine, read.home().path(), storedSecrets), read.environment())) {
            case Planning.Planned(StackPlan plan, List<Problem> remarks) -> {
                warn(session, remarks);
                yield plan;
            }
            case Planning.Refused(List<Problem> problems) -> throw toFailure(problems, session);
        };
    }

    /// Reads the commit of the directory with the first compose file, or of the working directory for the standard
    /// input. A failure is only a warning.
    ReleaseSource readCommit(Session session) {
        Path file = Path.of(Objects.requireNonNull(read.project().entries().get("name"))
                .value()
                .place()
                .file());
        try {
            return new GitCheckout(Objects.requireNonNull(file.toAbsolutePath().getParent()), session.environment())
                    .read();
        } catch (IOException failure) {
            session.err().println("Warning: the release records no commit: " + failure.getMessage());
            return ReleaseSource.NONE;
        }
    }

    /// Plans the stack for the session's swarm.
    ///
    /// @throws CommandFailure also if the directory names the stack, and the project runs under another name
    StackPlan planForSwarm(Session session) throws CommandFailure, IOException {
        StackPlan plan = plan(session, Optional.of(session.engine()));
        if (read.home().givesName()) {
            StackNames.findRelated(read.home(), session).requireNoneFor(plan);
        }
        return plan;
    }

    /// Exempts the stack's name and service names from the redaction of decrypted values.
    private static void unmaskNames(ReadResult.Read read, Session session) {
        session.hidden().exempt(read.project().text("name").stream().toList());
        session.hidden().exempt(read.project().mappingAt("services").entries().keySet());
    }

    /// Prints the warnings about a compose project to stderr.
    static void warn(Session session, List<Problem> remarks) {
        lines(session).formatWarnings(remarks).forEach(session.err()::println);
    }

    private static CommandFailure toFailure(List<Problem> problems, Session session) {
        return CommandFailure.because(String.join("\n", lines(session).formatErrors(problems)));
    }

    private static ProblemLines lines(Session session) {
        return new ProblemLines(WorkingDirectory.of(session.environment()));
    }

    /// Returns the name of a project's stack.
    static String readName(Request request, Session session) throws CommandFailure {
        return switch (Projects.readName(request, disk(session))) {
            case ReadResult.Read read -> read.project().text("name").orElseThrow();
            case ReadResult.Refused(List<Problem> problems) -> throw toFailure(problems, session);
        };
    }
}
