package io.panal.compose.reading;

import io.panal.api.reason.ComposeText;
import io.panal.api.text.Suggestions;
import io.panal.compose.specification.Specification;
import io.panal.compose.tree.Mapping;
import io.panal.compose.tree.Place;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.function.Function;

/// Resolves `extends` in one compose file, by merging each service with the referenced base service.
final class ExtendsResolver {
    /// Limits the number of services in one chain of `extends` references.
    private static final int CHAIN_LENGTH_MAX = 100;

    /// The loader and cache of the files that `extends` refers to, so that each file is read only once.
    private record FileCache(
            Function<String, Document> source, Map<String, ExtendsResolver> known, ProjectSizeBudget growth) {}

    /// The path of the compose file whose services this instance resolves.
    private final String path;
    /// The parsed compose file, with `extends` still unresolved.
    private final Document document;
    /// Loads and caches the other compose files that `extends` refers to.
    private final FileCache files;
    /// Collects the errors and warnings for the user.
    private final Diagnostics findings;
    /// The file's `services` section, with `extends` still unresolved.
    private final Mapping services;
    /// Caches each service after the merge with the base services, by name.
    private final SequencedMap<String, Mapping> resolvedServices = new LinkedHashMap<>();

    private ExtendsResolver(String path, Document document, FileCache files, Diagnostics findings) {
        this.path = path;
        this.document = document;
        this.files = files;
        this.findings = findings;
        this.services = document.tree().mappingAt("services");
    }

    /// Returns the document's tree with every `extends` resolved. A base service may be in the same file or in
    /// another file.
    ///
    /// @param loader a function that loads another file by path
    static Mapping resolve(
            String path,
            Document document,
            Function<String, Document> loader,
            Diagnostics findings,
            ProjectSizeBudget growth) {
        FileCache files = new FileCache(loader, new LinkedHashMap<>(), growth);
        ExtendsResolver file = new ExtendsResolver(path, document, files, findings);
        files.known().put(path, file);
        return file.resolveAll();
    }

    /// Returns the file's tree with each extending service merged over the base service.
    private Mapping resolveAll() {
        SequencedMap<String, Mapping.Entry> extended = new LinkedHashMap<>(services.entries());
        for (String name : services.entries().keySet()) {
            if (services.mappingAt(name).at("extends").isPresent()) {
                extended.computeIfPresent(
                        name, (_, entry) -> new Mapping.Entry(entry.place(), resolveService(name, new ArrayList<>())));
            }
        }
        return extended.isEmpty()
                ? document.tree()
                : document.tree().with("services", new Mapping(services.place(), extended));
    }

    /// Returns a service merged with all base services, and caches the result.
    ///
    /// @param chain the services, with file paths, that are being resolved, for cycle detection
    private Mapping resolveService(String name, List<String> chain) {
        Mapping known = resolvedServices.get(name);
        if (known != null) {
            return known;
        }
        Mapping extending = services.mappingAt(name);
        Mapping service = extending
                .mappingAt("extends")
                .text("service")
                .map(base -> mergeWithBase(name, extending, base, chain))
                .orElse(extending);
        resolvedServices.put(name, service);
        return service;
    }

    /// Merges a service over the base service. Reports a cycle, an overlong chain or a missing base, and then
    /// returns the service unmerged.
    private Mapping mergeWithBase(String name, Mapping extending, String base, List<String> chain) {
        Mapping reference = extending.mappingAt("extends");
        KeyPath trail = KeyPath.of("services", name, "extends");
        Place place = reference.place();
        Mapping alone = extending.without("extends");
        String step = "`%s` in %s".formatted(name, path);
        boolean isCircle = chain.contains(step);
        chain.add(step);
        if (isCircle || chain.size() > CHAIN_LENGTH_MAX) {
            String steps = String.join(" -> ", chain.subList(Math.max(0, chain.size() - 10), chain.size()));
            findings.addError(
                    place, trail, (isCircle ? ComposeText.EXTENDS_CYCLE : ComposeText.EXTENDS_TOO_LONG).format(steps));
            return alone;
        }
        Optional<String> file = reference.text("file");
        ExtendsResolver other = file.map(this::resolverFor).orElse(this);
        if (other.services.at(base).isEmpty()) {
            String question =
                    Suggestions.forComposeMessage(base, other.services.entries().sequencedKeySet());
            findings.addError(place, trail, ComposeText.NO_SERVICE_TO_EXTEND.format(base, other.path) + question);
            return alone;
        }
        Mapping inherited = other.resolveService(base, chain);
        if (!files.growth().tryCharge(inherited)) {
            return alone;
        }
        Mapping earlier = document.applyResets(inherited, List.of("services", name));
        return TreeOverlay.merge(Specification.SERVICE, earlier, alone) instanceof Mapping service ? service : alone;
    }

    /// Returns the resolver for another compose file, which is loaded on first use.
    private ExtendsResolver resolverFor(String otherPath) {
        ExtendsResolver known = files.known().get(otherPath);
        if (known != null) {
            return known;
        }
        ExtendsResolver read = new ExtendsResolver(otherPath, files.source().apply(otherPath), files, findings);
        files.known().put(otherPath, read);
        return read;
    }
}
