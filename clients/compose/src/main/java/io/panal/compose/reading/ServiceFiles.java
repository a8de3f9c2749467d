package io.panal.compose.reading;

import io.panal.compose.tree.Mapping;
import io.panal.compose.tree.Place;
import io.panal.compose.tree.Scalar;
import io.panal.compose.tree.Tree;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;
import java.util.SequencedMap;

/// Inlines each service's `env_file` and `label_file` into `environment` and `labels`. Values in the compose file
/// take precedence.
final class ServiceFiles {
    /// Reads the files named by `env_file` and `label_file`.
    private final TextFileReader texts;
    /// Collects the errors and warnings for the user.
    private final Diagnostics findings;
    /// Limits the compose project's size, including the inlined files.
    private final ProjectSizeBudget sizeBudget;
    /// The active compose profiles. The files of disabled services are not read.
    private final Profiles profiles;

    ServiceFiles(TextFileReader texts, Diagnostics findings, ProjectSizeBudget sizeBudget, Profiles profiles) {
        this.sizeBudget = sizeBudget;
        this.texts = texts;
        this.findings = findings;
        this.profiles = profiles;
    }

    /// Returns the project with `env_file` and `label_file` inlined in all services and jobs. Skips the services
    /// of inactive profiles, whose files may be missing.
    Mapping inlineFiles(Mapping project, ReadContext surroundings) {
        Mapping resolved = project;
        for (String kind : List.of("services", "jobs")) {
            SequencedMap<String, Mapping.Entry> services =
                    new LinkedHashMap<>(project.mappingAt(kind).entries());
            services.replaceAll((name, entry) -> entry.value() instanceof Mapping service && profiles.isEnabled(service)
                    ? new Mapping.Entry(
                            entry.place(), inlineServiceFiles(service, surroundings, KeyPath.of(kind, name)))
                    : entry);
            if (!services.isEmpty()) {
                resolved =
                        resolved.with(kind, new Mapping(project.mappingAt(kind).place(), services));
            }
        }
        return resolved;
    }

    /// Replaces one service's `env_file` and `label_file` with entries in `environment` and `labels`.
    private Mapping inlineServiceFiles(Mapping service, ReadContext surroundings, KeyPath trail) {
        SequencedMap<String, String> variables = new LinkedHashMap<>();
        for (Tree item : service.items("env_file")) {
            if (item instanceof Mapping file) {
                loadEnvFile(file, variables, surroundings, trail.at("env_file"));
            }
        }
        SequencedMap<String, String> labels = new LinkedHashMap<>();
        for (Tree item : service.items("label_file")) {
            if (item instanceof Scalar path) {
                // Labels do not get values from the environment.
                texts.read(path.text(), path.place(), trail.at("label_file"))
                        .filter(text -> sizeBudget.tryCharge(Scalar.ofString(path.place(), text)))
                        .ifPresent(text -> new EnvironmentFile(path.text(), text, _ -> Optional.empty(), findings)
                                .addTo(labels, sizeBudget));
            }
        }
        Mapping read = withDefaultEntries(
                withDefaultEntries(Mapping.empty(service.place()), "environment", variables), "labels", labels);
        Mapping resolved = service.without("env_file").without("label_file");
        return sizeBudget.tryCharge(read)
                ? withDefaultEntries(withDefaultEntries(resolved, "environment", variables), "labels", labels)
                : resolved;
    }

    /// Reads one `env_file` entry into `variables`, decrypting with sops if needed. Skips a missing optional file.
    private void loadEnvFile(
            Mapping file, SequencedMap<String, String> variables, ReadContext surroundings, KeyPath trail) {
        String path = file.text("path").orElse("");
        boolean isOptional = file.text("required").filter("false"::equals).isPresent();
        if (isOptional && !texts.exists(path)) {
            return;
        }
        boolean isKept = file.text(SopsFormat.KEY).equals(Optional.of(SopsFormat.KEEP));
        Optional<EnvironmentFile> read = texts.readAsStored(path, file.place(), trail)
                .filter(text -> sizeBudget.tryCharge(Scalar.ofString(file.place(), text)))
                .flatMap(text -> isKept
                        ? Optional.of(new EnvironmentFile(path, text, surroundings::variable, findings))
                        : texts.openEnvironmentFile(
                                new TextFileReader.RawFile(path, text, file.place(), trail), surroundings));
        // Docker decrypts nothing, so an encrypted file has only one meaning.
        boolean isLiteral = surroundings.isEnabled(DockerRule.LITERAL_ENV_FILE)
                && read.filter(EnvironmentFile::isDecrypted).isEmpty();
        if (isLiteral || file.text("format").isPresent()) {
            read.ifPresent(raw -> raw.addRawTo(variables));
        } else {
            read.ifPresent(parser -> parser.addTo(variables, sizeBudget));
        }
    }

    /// Adds entries to the service's map at `key`, without overriding the existing entries.
    private static Mapping withDefaultEntries(Mapping service, String key, SequencedMap<String, String> defaults) {
        if (defaults.isEmpty()) {
            return service;
        }
        Place place = service.place();
        SequencedMap<String, Mapping.Entry> all = new LinkedHashMap<>();
        defaults.forEach((name, text) -> all.put(name, new Mapping.Entry(place, Scalar.ofString(place, text))));
        all.putAll(service.mappingAt(key).entries());
        return service.with(key, new Mapping(place, all));
    }
}
