package io.panal.compose.reading;

import io.panal.api.reason.ComposeText;
import io.panal.compose.tree.Mapping;
import io.panal.compose.tree.Place;
import io.panal.compose.tree.Scalar;
import io.panal.compose.tree.Tree;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.TreeSet;

/// Parses compose files and the environment into one validated project. This class is the entry point of the
/// compose parser.
public final class Projects {
    private static final String PROJECT_NAME_VARIABLE = "COMPOSE_PROJECT_NAME";
    /// The top-level compose keys, in the order in which a parsed project lists the keys.
    private static final List<String> TOP_LEVEL_KEY_ORDER =
            List.of("name", "services", "jobs", "networks", "volumes", "configs", "secrets", "models");

    /// The user's choice of compose files, profiles, variables and project name.
    private final Request request;
    /// Collects the errors and warnings for the user.
    private final Diagnostics findings = new Diagnostics();
    /// Reads the compose files and environment files.
    private final TextFileReader texts;
    /// Limits the project's size after aliases, variables and `extends` are expanded.
    private final ProjectSizeBudget sizeBudget;

    private Projects(Request request, FileSource files, long maxSize) {
        this.sizeBudget = new ProjectSizeBudget(maxSize, findings);
        this.request = request;
        this.texts = new TextFileReader(files, findings, sizeBudget);
    }

    /// Parses a YAML file that is not a compose file, and returns the first document; an empty mapping if there is
    /// none.
    ///
    /// @param file the file's name, for error positions
    /// @throws IllegalArgumentException with the message and position of the first error
    public static Mapping parseYaml(String file, String text) {
        var findings = new Diagnostics();
        List<Document> documents = YamlDocuments.parse(file, text, findings, Long.MAX_VALUE);
        if (findings.hasProblems()) {
            throw new IllegalArgumentException(findings.problems().getFirst().toString());
        }
        return documents.isEmpty()
                ? Mapping.empty(new Place(file, 1, 1))
                : documents.getFirst().tree();
    }

    /// Reads and merges all files of a project, interpolates variables, and converts each key to the long syntax.
    ///
    /// The result omits the services whose profiles are not active.
    public static ReadResult read(Request request, FileSource files) {
        return read(request, files, Long.MAX_VALUE);
    }

    /// Reads and merges all files of a project, and rejects a project that expands beyond a size limit.
    ///
    /// @param maxSize the approximate maximum number of characters that all steps together may produce
    public static ReadResult read(Request request, FileSource files, long maxSize) {
        Projects projects = new Projects(request, files, maxSize);
        Optional<ReadResult> result = projects.read();
        return projects.findings.hasProblems()
                ? new ReadResult.Refused(projects.findings.problems())
                : result.orElseThrow(() -> new IllegalStateException("neither project nor problem: " + request));
    }

    /// Returns false if `docker stack deploy` would refuse a valid project.
    ///
    /// @param literal the project as read with [DockerRule#LITERAL_ENV_FILE]
    public static boolean mayDockerAccept(Request request, FileSource files, Mapping literal) {
        var projects = new Projects(request, files, Long.MAX_VALUE);
        return DockerSchema.acceptsVariables(literal)
                && FileSelection.of(request, projects.texts, projects.findings).files().stream()
                        .flatMap(path -> projects.texts.read(path, new Place(path, 1, 1), KeyPath.of()).stream()
                                .flatMap(text ->
                                        YamlDocuments.parse(path, text, projects.findings, Long.MAX_VALUE).stream()))
                        .allMatch(document -> DockerSchema.mayAccept(document.tree()));
    }

    /// Returns whether the environment that a request names has a file.
    public static boolean hasVariant(Request request, FileSource files) {
        var projects = new Projects(request, files, Long.MAX_VALUE);
        FileSelection selection = FileSelection.of(request, projects.texts, projects.findings);
        return !selection.files().isEmpty() && !selection.lacksVariant();
    }

    /// Reads only a project's name. Errors in the services, such as a missing variable, do not matter here.
    ///
    /// @return a project that has only the key `name`, or the problems that leave the name unknown
    public static ReadResult readName(Request request, FileSource files) {
        return new Projects(request, files, Long.MAX_VALUE).readName();
    }

    private ReadResult readName() {
        FileSelection selection = FileSelection.of(request, texts, findings);
        if (findings.hasProblems()) {
            return new ReadResult.Refused(findings.problems());
        }
        var serviceFiles = new ServiceFiles(texts, findings, sizeBudget, new Profiles(List.of()));
        Optional<String> explicit =
                findExplicitName(selection, new ProjectLoader(texts, findings, sizeBudget, serviceFiles), findings);
        String name = resolveProjectName(selection, explicit);
        Place start = new Place(selection.files().getFirst(), 1, 1);
        return findings.hasProblems()
                ? new ReadResult.Refused(findings.problems())
                : new ReadResult.Read(
                        Mapping.empty(start).with("name", Scalar.ofString(start, name)),
                        selection.surroundings().environment(),
                        findings.warnings(),
                        new ReadResult.Home(
                                selection.surroundings().directory(),
                                explicit.isEmpty() && request.variant().isEmpty()));
    }

    /// Returns the paths of the keys whose values differ between two projects. Ignores the user's top-level `x-`
    /// sections.
    public static List<String> differingKeys(Mapping one, Mapping other) {
        List<String> paths = new ArrayList<>();
        TOP_LEVEL_KEY_ORDER.forEach(section ->
                addDifferingKeys(one.mappingAt(section), other.mappingAt(section), KeyPath.of(section), paths));
        return paths;
    }

    /// Compares two mappings recursively, and adds the path of each differing value to `paths`.
    private static void addDifferingKeys(Mapping one, Mapping other, KeyPath trail, List<String> paths) {
        var keys = new TreeSet<>(one.entries().keySet());
        keys.addAll(other.entries().keySet());
        for (String key : keys) {
            Tree first = one.at(key).orElseGet(() -> Mapping.empty(one.place()));
            Tree second = other.at(key).orElseGet(() -> Mapping.empty(other.place()));
            if (first instanceof Mapping left && second instanceof Mapping right) {
                addDifferingKeys(left, right, trail.at(key), paths);
            } else if (!TreeOverlay.hasSameContent(first, second)) {
                paths.add(trail.at(key).toString());
            }
        }
    }

    /// Selects, loads, merges and validates the compose files. Returns empty if an error prevents loading.
    private Optional<ReadResult> read() {
        FileSelection selection = FileSelection.of(request, texts, findings);
        if (findings.hasProblems()) {
            return Optional.empty();
        }
        if (selection.lacksVariant()) {
            findings.addError(
                    new Place(selection.files().getFirst(), 1, 1),
                    KeyPath.of(),
                    ComposeText.NO_SUCH_ENVIRONMENT.format(
                            request.variant().orElseThrow().files()));
            return Optional.empty();
        }
        ReadContext surroundings = selection.surroundings();
        Profiles profiles = new Profiles(activeProfiles(surroundings));
        ProjectLoader models =
                new ProjectLoader(texts, findings, sizeBudget, new ServiceFiles(texts, findings, sizeBudget, profiles));
        // The loader reports the errors of the name's variables again.
        Optional<String> explicit = findExplicitName(selection, models, new Diagnostics());
        String name = resolveProjectName(selection, explicit);
        ReadContext named = surroundings.withProjectName(PROJECT_NAME_VARIABLE, name);
        Place start = new Place(selection.files().getFirst(), 1, 1);
        Mapping model = models.read(selection.files(), named, start, List.of());
        if (findings.hasProblems() || !sizeBudget.tryCharge(model)) {
            return Optional.empty();
        }
        Mapping project = withNameAndSortedKeys(
                new ImpliedParts(name).addTo(profiles.removeDisabled(model)), Scalar.ofString(start, name));
        new ReferenceChecks(project, model, findings).check();
        project = new DependencyCycleCheck(project, findings).resolve();
        new ConsistencyChecks(project, findings).check();
        SequencedMap<String, String> environment =
                named.withDefaultVariables(models.includedVariables()).environment();
        chargeVariableContents(project.mappingAt("configs"), environment);
        chargeVariableContents(project.mappingAt("secrets"), environment);
        return Optional.of(new ReadResult.Read(
                project,
                environment,
                findings.warnings(),
                new ReadResult.Home(
                        surroundings.directory(),
                        explicit.isEmpty() && request.variant().isEmpty())));
    }

    /// Counts configs or secrets that are filled from environment variables towards the project's size limit. Each
    /// object gets a separate copy of the variable's value.
    private void chargeVariableContents(Mapping objects, Map<String, String> environment) {
        for (String key : objects.entries().keySet()) {
            Mapping object = objects.mappingAt(key);
            object.text("environment")
                    .map(environment::get)
                    .ifPresent(text -> sizeBudget.charge(text.length(), object.place()));
        }
    }

    /// Returns the compose profiles from `--profile` and `COMPOSE_PROFILES`.
    private List<String> activeProfiles(ReadContext surroundings) {
        List<String> profiles = new ArrayList<>(request.profiles());
        surroundings
                .variable("COMPOSE_PROFILES")
                .filter(names -> !names.isBlank())
                .ifPresent(names -> profiles.addAll(List.of(names.strip().split("\\s*,\\s*", -1))));
        return profiles;
    }

    /// Returns the name from the request, otherwise `COMPOSE_PROJECT_NAME`, otherwise the last `name` in the files.
    ///
    /// @param variableErrors the receiver of errors from the variables in `name`
    private Optional<String> findExplicitName(
            FileSelection selection, ProjectLoader models, Diagnostics variableErrors) {
        return request.name()
                .or(() ->
                        selection.surroundings().variable(PROJECT_NAME_VARIABLE).filter(value -> !value.isEmpty()))
                .or(() -> nameInFiles(selection, models, variableErrors).map(Projects::normalizeName));
    }

    /// Returns the name that a directory gives to a project.
    public static String nameOfDirectory(String directory) {
        return normalizeName(directory.substring(directory.lastIndexOf('/') + 1));
    }

    /// Determines and validates the project's name: the explicit one, otherwise that of the project directory.
    private String resolveProjectName(FileSelection selection, Optional<String> explicit) {
        String base = explicit.orElseGet(
                () -> nameOfDirectory(selection.surroundings().directory()));
        String name = request.variant().map(variant -> variant.rename(base)).orElse(base);
        if (!name.matches("[a-zA-Z0-9][a-zA-Z0-9_.-]*")) {
            findings.addError(
                    new Place(selection.files().getFirst(), 1, 1),
                    KeyPath.of("name"),
                    ComposeText.INVALID_PROJECT_NAME.format(name));
        }
        return name;
    }

    /// Converts a string to a project name as Compose does: lower case, without invalid characters and leading `_`
    /// or `-`.
    private static String normalizeName(String text) {
        return text.toLowerCase(Locale.ROOT).replaceAll("[^a-z0-9_-]", "").replaceFirst("^[_-]+", "");
    }

    /// Returns the last top-level `name` in the compose files, with variables interpolated.
    private Optional<String> nameInFiles(FileSelection selection, ProjectLoader models, Diagnostics variableErrors) {
        Substitution substitution = new Substitution(selection.surroundings(), variableErrors, sizeBudget);
        List<Tree> names = new ArrayList<>();
        for (String file : selection.files()) {
            for (Document document : models.rawDocuments(file, new Place(file, 1, 1), KeyPath.of())) {
                document.tree()
                        .at("name")
                        .ifPresent(name -> names.add(substitution.interpolate(name, KeyPath.of("name"))));
            }
        }
        return names.isEmpty() || !(names.getLast() instanceof Scalar name) || name.isNull()
                ? Optional.empty()
                : Optional.of(name.text());
    }

    /// Returns the project with `name` set, `version` removed, and the top-level keys in canonical order.
    private static Mapping withNameAndSortedKeys(Mapping project, Scalar name) {
        Mapping all = project.without("version").with("name", name);
        SequencedMap<String, Mapping.Entry> ordered = new LinkedHashMap<>();
        for (String key : TOP_LEVEL_KEY_ORDER) {
            Optional.ofNullable(all.entries().get(key)).ifPresent(entry -> ordered.put(key, entry));
        }
        all.entries().forEach(ordered::putIfAbsent);
        return new Mapping(project.place(), ordered);
    }
}
