package io.panal.compose.reading;

import io.panal.api.reason.ComposeText;
import io.panal.compose.tree.Place;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/// The compose files selected for a project, with the project directory and the variables.
///
/// @param files the absolute paths, or `-` for stdin; later files override earlier files
/// @param lacksVariant whether an environment is requested, and has no file of its name
record FileSelection(List<String> files, ReadContext surroundings, boolean lacksVariant) {
    /// The values of `COMPOSE_DISABLE_ENV_FILE` that count as true.
    private static final List<String> TRUE_VALUES = List.of("1", "true");
    /// The compose file names to search for if the user names no file, in order of preference.
    private static final List<String> DEFAULT_FILE_NAMES =
            List.of("compose.yaml", "compose.yml", "docker-compose.yml", "docker-compose.yaml");
    /// The names of the optional file that is merged over a default compose file, in order of preference.
    private static final List<String> OVERRIDE_FILE_NAMES = List.of(
            "compose.override.yml",
            "compose.override.yaml",
            "docker-compose.override.yml",
            "docker-compose.override.yaml");

    /// Selects the files as Compose does: the files that the user names, otherwise `COMPOSE_FILE`, otherwise the
    /// default file in the working directory or the nearest ancestor.
    ///
    /// @return the selection; without files if none is found, in which case `findings` contains the error
    static FileSelection of(Request request, TextFileReader texts, Diagnostics findings) {
        ReadContext here = new ReadContext(request.directory(), request.environment(), request.rules());
        Optional<String> chosen = request.projectDirectory().map(here::resolvePath);
        String start = chosen.orElse(request.directory());
        List<String> named = request.files();
        if (named.isEmpty()) {
            // `.env` may set `COMPOSE_FILE`. Without other files it is read from the present directory.
            ReadContext known = loadEnvironmentFiles(request, here.withDirectory(start), texts.withoutErrorReporting());
            String separator = known.variable("COMPOSE_PATH_SEPARATOR").orElse(":");
            named = known.variable("COMPOSE_FILE")
                    .filter(files -> !files.isBlank() && !separator.isEmpty())
                    .map(files -> List.of(files.split(Pattern.quote(separator), -1)))
                    .orElse(List.of());
        }
        List<String> files = named.isEmpty()
                ? findDefaultFiles(start, variantOf(request).isEmpty(), texts)
                : named.stream()
                        .map(file -> file.equals("-") ? file : here.resolvePath(file))
                        .toList();
        if (files.isEmpty()) {
            findings.addError(
                    new Place(start, 1, 1),
                    KeyPath.of(),
                    ComposeText.NO_COMPOSE_FILE.format(String.join(", ", DEFAULT_FILE_NAMES)));
            return new FileSelection(files, here, false);
        }
        String directory = chosen.or(() -> files.stream()
                        .filter(file -> !file.equals("-"))
                        .findFirst()
                        .map(ReadContext::parentOf))
                .orElse(request.directory());
        ReadContext project = here.withDirectory(directory);
        String variant = variantOf(request);
        Optional<String> added =
                variant.isEmpty() ? Optional.empty() : findVariantFile(files.getFirst(), variant, texts);
        return new FileSelection(
                Stream.concat(files.stream(), added.filter(file -> !files.contains(file)).stream())
                        .toList(),
                loadEnvironmentFiles(request, project, texts),
                !variant.isEmpty()
                        && added.isEmpty()
                        && findVariantVariables(request, project, texts).isEmpty());
    }

    private static String variantOf(Request request) {
        return request.variant().map(Request.Variant::files).orElse("");
    }

    /// Finds the file that an environment adds to a compose file, such as `compose.staging.yaml` to `compose.yaml`.
    private static Optional<String> findVariantFile(String main, String variant, TextFileReader texts) {
        String start = main.replaceFirst("\\.ya?ml$", "") + "." + variant;
        return Stream.of(start + ".yaml", start + ".yml").filter(texts::exists).findFirst();
    }

    /// Finds an environment's file of variables, such as `.env.staging`.
    private static Optional<String> findVariantVariables(Request request, ReadContext project, TextFileReader texts) {
        String variant = variantOf(request);
        return variant.isEmpty()
                ? Optional.empty()
                : Optional.of(project.resolvePath(".env." + variant)).filter(texts::exists);
    }

    /// Searches the directory and then the ancestors for a default compose file, and adds the override file from
    /// the same directory. That file is for laptops, so an environment's file takes its place.
    private static List<String> findDefaultFiles(String directory, boolean hasOverride, TextFileReader texts) {
        for (String at = directory; ; at = ReadContext.parentOf(at)) {
            Optional<String> file = firstExistingFile(at, DEFAULT_FILE_NAMES, texts);
            if (file.isPresent()) {
                List<String> files = new ArrayList<>(List.of(file.get()));
                if (hasOverride) {
                    firstExistingFile(at, OVERRIDE_FILE_NAMES, texts).ifPresent(files::add);
                }
                return files;
            }
            if (at.equals("/")) {
                return List.of();
            }
        }
    }

    private static Optional<String> firstExistingFile(String directory, List<String> names, TextFileReader texts) {
        return names.stream()
                .map(name -> directory.equals("/") ? "/" + name : directory + "/" + name)
                .filter(texts::exists)
                .findFirst();
    }

    /// Adds the variables from the environment files that the user names, otherwise from `COMPOSE_ENV_FILES`,
    /// otherwise from `.env` unless disabled.
    private static ReadContext loadEnvironmentFiles(Request request, ReadContext surroundings, TextFileReader texts) {
        ReadContext here = new ReadContext(request.directory(), request.environment(), request.rules());
        List<String> named = request.environmentFiles().isEmpty()
                ? here.variable("COMPOSE_ENV_FILES")
                        .filter(files -> !files.isBlank())
                        .map(files -> List.of(files.split(",", -1)))
                        .orElse(List.of())
                : request.environmentFiles();
        String defaultFile = surroundings.resolvePath(".env");
        // Docker decrypts nothing and has no environments, so such files are meant for Panal.
        boolean isDisabled = (here.isEnabled(DockerRule.NO_DOT_ENV)
                        && request.variant().isEmpty()
                        && !texts.isEncrypted(defaultFile))
                || here.variable("COMPOSE_DISABLE_ENV_FILE")
                        .filter(TRUE_VALUES::contains)
                        .isPresent();
        List<String> files =
                new ArrayList<>(named.stream().map(here::resolvePath).toList());
        findVariantVariables(request, surroundings, texts).ifPresent(files::addFirst);
        if (named.isEmpty() && !isDisabled && texts.exists(defaultFile)) {
            files.addFirst(defaultFile);
        }
        return texts.loadEnvironmentFiles(
                files, surroundings, new Place(files.isEmpty() ? defaultFile : files.getFirst(), 1, 1), KeyPath.of());
    }
}
