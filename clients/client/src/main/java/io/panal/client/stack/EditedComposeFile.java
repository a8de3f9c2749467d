package io.panal.client.stack;

import io.panal.api.reason.EditorText;
import io.panal.client.deploy.RunningStack;
import io.panal.compose.reading.DockerRule;
import io.panal.compose.reading.FileSource;
import io.panal.compose.reading.Projects;
import io.panal.compose.reading.ReadResult;
import io.panal.compose.reading.Request;
import io.panal.compose.stack.ClientHost;
import io.panal.compose.stack.Planning;
import io.panal.compose.stack.StackPlan;
import io.panal.compose.stack.Stacks;
import io.panal.compose.tree.Mapping;
import io.panal.compose.tree.Problem;
import io.panal.compose.tree.Scalar;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;

/// A compose file that a user has entered in the dashboard. Parsing can access only `text` and `variables`, never
/// the server's files or environment.
///
/// @param variables the variables in the format of `.env`
public record EditedComposeFile(String stack, String text, String variables) {
    /// The fictitious project directory in which the parser finds the compose file and the `.env` text from the
    /// dashboard's editor.
    private static final String VIRTUAL_DIRECTORY = "/(page)";
    /// The fictitious path at which the parser finds the edited compose text.
    private static final String COMPOSE_PATH = VIRTUAL_DIRECTORY + "/compose.yaml";
    /// The fictitious path at which the parser finds the edited variables.
    private static final String DOT_ENV_PATH = VIRTUAL_DIRECTORY + "/.env";
    /// The variable that holds the compose project's name.
    private static final String PROJECT_NAME = "COMPOSE_PROJECT_NAME";
    /// The error for a compose file in the dashboard that refers to another file.
    private static final String NO_FILES_MESSAGE = EditorText.PAGE_HAS_NO_OTHER_FILES.format();
    /// The advice appended to a warning that `docker stack deploy` would interpret a key differently.
    private static final String READS_AS_COMPOSE = "; " + EditorText.PAGE_READS_AS_COMPOSE.format();

    /// Encloses the name of a stored variable in place of its value. It is a character for private use.
    private static final String MARK = "\uE000";

    /// Limits the size of the expanded project, in characters, because all users share the server's memory. The
    /// limit allows a range of 5,000 ports.
    private static final long EXPANDED_SIZE_MAX = 4_000_000;

    /// Limits the services and jobs, because a planned service needs far more memory than its text.
    private static final int SERVICES_MAX = 250;

    /// An error or warning for the dashboard's editor.
    ///
    /// @param line the line number in the compose file; zero if the note refers to no line of that file
    public record Note(int line, String text) {}

    /// The result of parsing and planning an edited compose file.
    ///
    /// @param plan the stack plan; empty if there are problems
    /// @param keptVariables the `.env` text to store, without the variables that hold secrets
    record PlanResult(Optional<StackPlan> plan, List<Note> problems, List<Note> warnings, String keptVariables) {}

    /// Parses this file and plans the stack's deployment.
    ///
    /// A global lock admits one file at a time, so that concurrent requests need no more memory than a single
    /// request. No manager is contacted under the lock.
    PlanResult plan(RunningStack running) {
        synchronized (EditedComposeFile.class) {
            return planLocked(running);
        }
    }

    /// Reads this file with these variables in place of its own; empty if it is not valid so.
    Optional<Mapping> readWith(Map<String, String> stored) {
        synchronized (EditedComposeFile.class) {
            return readProject(Set.of(), stored) instanceof ReadResult.Read read
                    ? Optional.of(read.project())
                    : Optional.empty();
        }
    }

    /// Returns a warning for each way in which `docker stack deploy` would read this compose file differently.
    ///
    /// The comparison treats the variables as exported to Docker's environment, because the user entered the
    /// variables for this file.
    List<Note> compareWithDocker(Map<String, String> stored) {
        Set<DockerRule> rules = EnumSet.complementOf(EnumSet.of(DockerRule.NO_DOT_ENV, DockerRule.MERGING));
        synchronized (EditedComposeFile.class) {
            if (!(readProject(Set.of(), stored) instanceof ReadResult.Read compose)
                    || findDifferingKeys(compose, rules, stored).isEmpty()) {
                return List.of();
            }
            List<Note> warnings = new ArrayList<>();
            for (DockerRule rule : rules) {
                List<String> keys = findDifferingKeys(compose, Set.of(rule), stored);
                if (!keys.isEmpty()) {
                    warnings.add(new Note(0, rule.describeFor(keys) + READS_AS_COMPOSE));
                }
            }
            return warnings;
        }
    }

    /// Returns the compose keys whose values change when the file is parsed with the given `docker stack deploy`
    /// rules; empty if that parsing fails.
    private List<String> findDifferingKeys(ReadResult.Read compose, Set<DockerRule> rules, Map<String, String> stored) {
        return readProject(rules, stored) instanceof ReadResult.Read docker
                ? Projects.differingKeys(compose.project(), docker.project())
                : List.of();
    }

    /// Parses this compose file, applying the given rules of `docker stack deploy`.
    ///
    /// @param stored the stack's stored variables, which override those of the editor
    private ReadResult readProject(Set<DockerRule> rules, Map<String, String> stored) {
        var request = new Request(
                VIRTUAL_DIRECTORY, List.of(COMPOSE_PATH), List.of(), List.of(), Optional.of(stack), new TreeMap<>());
        return Projects.read(request.withRules(rules).withVariables(stored), this::readVirtualFile, EXPANDED_SIZE_MAX);
    }

    /// Parses this file and plans the stack's deployment. The caller holds the class's lock.
    private PlanResult planLocked(RunningStack running) {
        return switch (readProject(Set.of(), running.variables().forFiles())) {
            case ReadResult.Read read -> plan(read, running);
            case ReadResult.Refused(List<Problem> problems) -> failedResult(problems, List.of());
        };
    }

    /// Converts the parsed project to a stack plan. Rejects a project that needs an image build.
    private PlanResult plan(ReadResult.Read read, RunningStack running) {
        if (read.project().mappingAt("services").entries().size()
                        + read.project().mappingAt("jobs").entries().size()
                > SERVICES_MAX) {
            String reason = EditorText.TOO_MANY_SERVICES_FOR_PAGE.format(SERVICES_MAX);
            return failedResult(List.of(new Problem(read.project().place(), "", reason)), List.of());
        }
        if (read.project().mappingAt("services").entries().isEmpty()
                && read.project().mappingAt("jobs").entries().isEmpty()) {
            return failedResult(
                    List.of(new Problem(read.project().place(), "", EditorText.FILE_HAS_NO_SERVICES.format())),
                    List.of());
        }
        Mapping project = withExistingSecrets(read, running);
        return switch (Stacks.plan(
                project, this::readVirtualFile, new NoHost(running.listSecrets()), read.environment())) {
            case Planning.Refused(List<Problem> problems) -> failedResult(problems, read.remarks());
            case Planning.Planned(StackPlan plan, List<Problem> remarks) -> {
                List<Problem> warnings = new ArrayList<>(read.remarks());
                warnings.addAll(remarks);
                warnings.addAll(findSecretLeaks(read));
                warnings.addAll(findOverridden(read, running));
                List<Problem> builds = plan.builds().stream()
                        .map(build -> new Problem(build.place(), "build", EditorText.PAGE_BUILDS_NO_IMAGES.format()))
                        .toList();
                yield builds.isEmpty()
                        ? new PlanResult(
                                Optional.of(plan),
                                List.of(),
                                toNotes(warnings),
                                variablesWithoutSecrets(
                                        read, running.variables().forFiles().keySet()))
                        : failedResult(builds, warnings);
            }
        };
    }

    /// Serves the compose text and the variables to the parser as files, and rejects every other path.
    private FileSource.Result readVirtualFile(String path, int atMostBytes) {
        if (!path.equals(COMPOSE_PATH) && !path.equals(DOT_ENV_PATH)) {
            return new FileSource.Result.Unreadable(NO_FILES_MESSAGE);
        }
        byte[] bytes = (path.equals(COMPOSE_PATH) ? text : variables).getBytes(StandardCharsets.UTF_8);
        return bytes.length > atMostBytes
                ? new FileSource.Result.TooLong(bytes.length)
                : new FileSource.Result.Content(bytes);
    }

    /// Returns the project with the swarm's existing secret substituted for each secret whose variable is unset.
    /// The user thus need not retype passwords for each change.
    private static Mapping withExistingSecrets(ReadResult.Read read, RunningStack running) {
        Mapping all = read.project().mappingAt("secrets");
        Mapping kept = all;
        for (String key : all.entries().keySet()) {
            Mapping secret = all.mappingAt(key);
            String name = secret.text("name").orElse(running.name() + "_" + key);
            Optional<String> version = secret.text("environment")
                    .filter(variable -> !read.environment().containsKey(variable))
                    .flatMap(_ -> running.versionOfSecret(name));
            if (version.isPresent() && !running.listSecrets().getOrDefault(name, false)) {
                kept = kept.with(
                        key,
                        Mapping.of("external", Scalar.ofPlain(secret.place(), "true"))
                                .with("name", Scalar.ofString(secret.place(), version.get())));
            }
        }
        return all.entries().isEmpty() ? read.project() : read.project().with("secrets", kept);
    }

    /// Returns the names of the variables that supply the contents of secrets.
    private static Set<String> secretVariables(ReadResult.Read read) {
        Mapping secrets = read.project().mappingAt("secrets");
        return secrets.entries().keySet().stream()
                .flatMap(key -> secrets.mappingAt(key).text("environment").stream())
                .collect(Collectors.toCollection(TreeSet::new));
    }

    /// Returns a warning for each secret whose value also occurs in an ordinary variable. For example,
    /// `URL=db://me:${PASSWORD}@db` would be stored with the password included.
    private static List<Problem> findSecretLeaks(ReadResult.Read read) {
        Set<String> secrets = secretVariables(read);
        List<Problem> warnings = new ArrayList<>();
        for (String secret : secrets) {
            String content = read.environment().getOrDefault(secret, "");
            read.environment().entrySet().stream()
                    .filter(variable -> !secrets.contains(variable.getKey())
                            && !variable.getKey().equals(PROJECT_NAME))
                    .filter(variable ->
                            !content.isEmpty() && variable.getValue().contains(content))
                    .findFirst()
                    .ifPresent(copy -> warnings.add(new Problem(
                            read.project().mappingAt("secrets").place(),
                            "secrets",
                            EditorText.VARIABLE_CONTAINS_SECRET.format(copy.getKey(), secret))));
        }
        return warnings;
    }

    /// Returns a warning for each variable of the editor that has no effect, because the stack has a stored value.
    private List<Problem> findOverridden(ReadResult.Read read, RunningStack running) {
        Set<String> names = new TreeSet<>(running.variables().forFiles().keySet());
        Mapping secrets = read.project().mappingAt("secrets");
        for (String key : secrets.entries().keySet()) {
            Mapping secret = secrets.mappingAt(key);
            if (running.listSecrets().getOrDefault(secret.text("name").orElse(stack + "_" + key), false)) {
                secret.text("environment").ifPresent(names::add);
            }
        }
        if (!names.isEmpty()) {
            names.retainAll(readVariables(Map.of()).keySet());
        }
        return names.stream()
                .map(name -> new Problem(read.project().place(), "", EditorText.STORED_VALUE_WINS.format(name)))
                .toList();
    }

    /// Returns the editor's variables together with the overriding ones; empty if they are not valid so.
    private Map<String, String> readVariables(Map<String, String> overrides) {
        return new EditedComposeFile(stack, "services: {a: {image: a}}", variables).readProject(Set.of(), overrides)
                        instanceof ReadResult.Read read
                ? read.environment()
                : Map.of();
    }

    /// Returns the `.env` text to store in the swarm, which omits the variables that hold secrets. A reference to
    /// a stored variable stays a reference.
    private String variablesWithoutSecrets(ReadResult.Read read, Set<String> stored) {
        if (Collections.disjoint(read.environment().keySet(), secretVariables(read))) {
            return variables;
        }
        Map<String, String> kept = new LinkedHashMap<>(
                readVariables(stored.stream().collect(Collectors.toMap(name -> name, name -> MARK + name + MARK))));
        kept.keySet().removeAll(stored);
        readVariables(Map.of()).forEach(kept::putIfAbsent);
        if (!kept.keySet().removeAll(secretVariables(read))) {
            return variables;
        }
        kept.remove(PROJECT_NAME);
        return kept.entrySet().stream()
                .map(variable -> variable.getKey() + "="
                        + quoteIfNeeded(variable.getValue()).replaceAll(MARK + "(.*?)" + MARK, "\\${$1}") + "\n")
                .collect(Collectors.joining());
    }

    /// Quotes and escapes a value for a `.env` file, if the value has special characters.
    private static String quoteIfNeeded(String value) {
        return value.matches("[\\w./:@+-]*") ? value : '"' + value.replaceAll("[\\\\\"$]", "\\\\$0") + '"';
    }

    /// Returns the result for a rejected compose file: errors and warnings, but no plan.
    private static PlanResult failedResult(List<Problem> problems, List<Problem> warnings) {
        return new PlanResult(Optional.empty(), toNotes(problems), toNotes(warnings), "");
    }

    /// Converts the parser's errors or warnings to messages for the dashboard's editor.
    static List<Note> toNotes(List<Problem> problems) {
        return problems.stream().map(EditedComposeFile::toNote).toList();
    }

    /// Converts a parser error or warning to a message with a line number for the dashboard's editor.
    private static Note toNote(Problem problem) {
        boolean isInFile = problem.place().file().equals(COMPOSE_PATH);
        String text = isInFile
                ? (problem.path().isEmpty() ? "" : problem.path() + ": ") + problem.message()
                : problem.toString();
        return new Note(isInFile ? problem.place().line() : 0, text.replace(VIRTUAL_DIRECTORY + "/", ""));
    }

    /// A [ClientHost] without files, for the dashboard. Reports every path as existing, so that an error names the
    /// real reason instead of a missing file.
    ///
    /// @param secrets whether the swarm has the value of each of the stack's secrets
    private record NoHost(Map<String, Boolean> secrets) implements ClientHost {
        @Override
        public boolean isSecretStored(String name) {
            return secrets.getOrDefault(name, false);
        }

        @Override
        public Files readFiles(String path, int atMostBytes) {
            return new Files.NotCopyable(EditorText.PAGE_HAS_NO_FILES.format());
        }

        @Override
        public Sharing findSharingNode(String path) {
            return new Sharing.None(EditorText.PAGE_HAS_NO_FOLDER.format());
        }

        @Override
        public boolean exists(String path) {
            return true;
        }
    }
}
