package io.panal.compose.reading;

import io.panal.api.reason.ComposeText;
import io.panal.api.reason.ReasonKind;
import io.panal.compose.specification.KeyShape;
import io.panal.compose.specification.Specification;
import io.panal.compose.specification.SpecificationKey;
import io.panal.compose.tree.Mapping;
import io.panal.compose.tree.Place;
import io.panal.compose.tree.Scalar;
import io.panal.compose.tree.Tree;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.SequencedMap;

/// Loads and merges the compose files of a project, resolving `extends` and `include`.
final class ProjectLoader {
    /// Limits the compose files of one project, counting included files.
    private static final int FILES_MAX = 1_000;
    private static final int INCLUDE_DEPTH_MAX = 50;

    /// The cache key of an included project. The project depends only on these values, so equal includes are read
    /// only once.
    private record IncludeKey(List<String> paths, ReadContext surroundings) {}

    /// Reads the compose files and environment files.
    private final TextFileReader texts;
    /// Collects the errors and warnings for the user.
    private final Diagnostics findings;
    /// Limits the project's size after aliases, variables and `extends` are expanded.
    private final ProjectSizeBudget growth;
    /// Inlines the services' `env_file` and `label_file`.
    private final ServiceFiles serviceFiles;
    /// Caches the parsed YAML documents of each file.
    private final SequencedMap<String, List<Document>> documentsByPath = new LinkedHashMap<>();
    /// Caches the projects loaded through `include`, so that equal includes are read once.
    private final SequencedMap<IncludeKey, Mapping> includeCache = new LinkedHashMap<>();
    /// The environment variables of all included projects. The first definition wins.
    private final SequencedMap<String, String> includedVariables = new LinkedHashMap<>();
    /// The number of compose files loaded so far, to enforce [#FILES_MAX].
    private int fileCount;

    ProjectLoader(TextFileReader texts, Diagnostics findings, ProjectSizeBudget growth, ServiceFiles serviceFiles) {
        this.growth = growth;
        this.texts = texts;
        this.findings = findings;
        this.serviceFiles = serviceFiles;
    }

    /// Returns the YAML documents of a file before any conversion. Each file is read only once.
    ///
    /// @param referrer the position that refers to the file, for error messages
    List<Document> rawDocuments(String path, Place referrer, KeyPath trail) {
        List<Document> known = documentsByPath.get(path);
        if (known != null) {
            return known;
        }
        List<Document> read = texts.read(path, referrer, trail)
                .map(text -> YamlDocuments.parse(path, text, findings, growth.fileValuesMax()))
                .orElse(List.of());
        documentsByPath.put(path, read);
        return read;
    }

    /// Returns the variables collected from included projects, whose environment files may define variables that
    /// the main project lacks.
    SequencedMap<String, String> includedVariables() {
        return includedVariables;
    }

    /// Reads, merges and normalizes the compose files of a project. Later files override earlier files.
    ///
    /// @param includeChain the files that include this project, outermost first
    Mapping read(List<String> paths, ReadContext surroundings, Place referrer, List<String> includeChain) {
        Mapping model = Mapping.empty(new Place(paths.getFirst(), 1, 1));
        for (String path : paths) {
            if (++fileCount > FILES_MAX) {
                findings.addError(
                        referrer,
                        KeyPath.of("include"),
                        ComposeText.TOO_MANY_INCLUDES.format("%,d".formatted(FILES_MAX)));
                return model;
            }
            Document document = readLongForm(path, surroundings, referrer);
            Mapping extended = ExtendsResolver.resolve(
                    path,
                    document,
                    other -> readLongForm(other, surroundings.withDirectory(ReadContext.parentOf(other)), referrer),
                    findings,
                    growth);
            List<String> chain = new ArrayList<>(includeChain);
            chain.add(path);
            Mapping whole = resolveIncludes(extended, surroundings, chain);
            Mapping earlier = document.applyResets(model, List.of());
            model = surroundings.isEnabled(DockerRule.MERGING)
                    ? DockerServices.dropReplacedItems(
                            merge(earlier, serviceFiles.inlineFiles(whole, surroundings)), earlier, whole)
                    : merge(earlier, whole);
        }
        if (findings.hasProblems()) {
            return model;
        }
        model = DockerServices.dropNetworkModes(model, surroundings);
        Tree complete = new Normalization(surroundings, findings).normalize(Specification.PROJECT, model, KeyPath.of());
        return complete instanceof Mapping project && !findings.hasProblems()
                ? DockerServices.fillEmptyVariables(serviceFiles.inlineFiles(project, surroundings), surroundings)
                : model;
    }

    /// Merges a later compose file over an earlier file, by the rules of the Compose specification.
    private static Mapping merge(Mapping earlier, Mapping later) {
        return TreeOverlay.merge(Specification.PROJECT, earlier, later) instanceof Mapping joined ? joined : later;
    }

    /// Reads one file, interpolates variables, converts each key to the long syntax, and merges the file's YAML
    /// documents.
    private Document readLongForm(String path, ReadContext surroundings, Place referrer) {
        Mapping all = Mapping.empty(new Place(path, 1, 1));
        List<List<String>> resetPaths = new ArrayList<>();
        for (Document document : rawDocuments(path, referrer, KeyPath.of())) {
            Tree replaced = DockerServices.dropComments(
                    new Substitution(surroundings, findings, growth)
                            .interpolate(DockerServices.rewriteNumbers(document.tree(), surroundings), KeyPath.of()),
                    surroundings);
            if (!growth.tryCharge(replaced)) {
                break;
            }
            Tree written = new LongFormConverter(surroundings, findings)
                    .convert(Specification.PROJECT, replaced, KeyPath.of());
            if (written instanceof Mapping mapping) {
                all = merge(document.applyResets(all, List.of()), mapping);
            }
            resetPaths.addAll(document.resetPaths());
        }
        return new Document(all, resetPaths);
    }

    /// Replaces the file's `include` section with the contents of the included projects.
    private Mapping resolveIncludes(Mapping file, ReadContext surroundings, List<String> chain) {
        Mapping whole = file.without("include");
        for (Tree include : file.items("include")) {
            if (include instanceof Mapping mapping) {
                whole = mergeIncluded(readIncluded(mapping, surroundings, chain), whole);
            }
        }
        return whole;
    }

    /// Merges an included project into the including file, whose values take precedence. An object that is equal
    /// in both is taken once instead of merged.
    private static Mapping mergeIncluded(Mapping included, Mapping file) {
        Mapping whole = file;
        for (SpecificationKey key : Specification.PROJECT.keys().values()) {
            String name = key.name();
            Mapping others = included.mappingAt(name);
            if (!(key.shape() instanceof KeyShape.Names) || others.entries().isEmpty()) {
                continue;
            }
            Mapping model = file.mappingAt(name);
            SequencedMap<String, Mapping.Entry> different = new LinkedHashMap<>(model.entries());
            others.entries().forEach((object, entry) -> {
                if (model.at(object)
                        .filter(value -> TreeOverlay.hasSameContent(value, entry.value()))
                        .isPresent()) {
                    different.remove(object);
                }
            });
            whole = whole.with(name, TreeOverlay.merge(key.shape(), others, new Mapping(model.place(), different)));
        }
        return whole;
    }

    /// Reads the project of one `include` entry, with the entry's own directory and environment files. Reports
    /// cycles and excessive nesting.
    private Mapping readIncluded(Mapping include, ReadContext surroundings, List<String> chain) {
        Place place = include.place();
        List<String> paths = scalarTexts(include.items("path"));
        KeyPath trail = KeyPath.of("include");
        if (paths.isEmpty()) {
            return Mapping.empty(place);
        }
        boolean isCircle = chain.contains(paths.getFirst());
        if (isCircle || chain.size() > INCLUDE_DEPTH_MAX) {
            ReasonKind message = isCircle ? ComposeText.INCLUDE_CYCLE : ComposeText.INCLUDES_TOO_DEEP;
            findings.addError(place, trail, message.format(String.join(" -> ", chain), paths.getFirst()));
            return Mapping.empty(place);
        }
        String directory = include.text("project_directory").orElse(ReadContext.parentOf(paths.getFirst()));
        List<String> environmentFiles = scalarTexts(include.items("env_file"));
        if (include.at("env_file").isEmpty() && texts.exists(directory + "/.env")) {
            environmentFiles = List.of(directory + "/.env");
        }
        List<String> existing = environmentFiles.stream()
                .filter(file -> !file.equals("/dev/null"))
                .toList();
        ReadContext inner = texts.loadEnvironmentFiles(existing, surroundings.withDirectory(directory), place, trail);
        inner.environment().forEach(includedVariables::putIfAbsent);
        IncludeKey inclusion = new IncludeKey(paths, inner);
        Mapping known = includeCache.get(inclusion);
        if (known != null) {
            return known;
        }
        Mapping read = read(paths, inner, place, chain);
        includeCache.put(inclusion, read);
        return read;
    }

    /// Returns the strings in a YAML list, skipping nested lists and mappings.
    private static List<String> scalarTexts(List<Tree> items) {
        return items.stream()
                .filter(Scalar.class::isInstance)
                .map(item -> ((Scalar) item).text())
                .toList();
    }
}
