package io.panal.web.lesson;

import io.panal.web.lesson.LessonCourse.Asset;
import io.panal.web.lesson.LessonCourse.Scripts;
import io.panal.web.lesson.LessonCourse.Step;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/// Parses a course in Killercoda's format (killercoda.com/creators), including Katacoda's older keys `code` and
/// `courseData`. Panal's extensions use keys and files that Killercoda ignores.
final class CourseReader {
    /// The name of the file that defines a course's title and steps.
    static final String INDEX = "index.json";

    /// Matches the JSON key that names an asset's target machine, such as `host01`.
    private static final Pattern HOST_KEY = Pattern.compile("host0?([1-9])");
    private static final JsonMapper JSON = JsonMapper.shared();

    /// The directory of the course being parsed.
    private final CourseFolder files;
    /// The course's identifier in URLs.
    private final String name;

    private CourseReader(CourseFolder files, String name) {
        this.files = files;
        this.name = name;
    }

    /// Parses a course from `index.json` and the referenced files.
    ///
    /// @throws InvalidCourseException if any of the files is invalid
    static LessonCourse read(CourseFolder files, String name) throws IOException {
        return new CourseReader(files, name).read();
    }

    /// Parses the course's `index.json`, with all referenced texts, scripts and assets.
    private LessonCourse read() throws IOException {
        JsonNode index = parseIndex();
        LocalizedText title = localizedField(index, "title")
                .orElseThrow(() -> new InvalidCourseException("%s has no title".formatted(INDEX)));
        LocalizedText description = localizedField(index, "description").orElse(LocalizedText.ofDefaultLanguage(""));
        JsonNode details = index.path("details");
        List<Step> steps = new ArrayList<>();
        if (details.has("intro")) {
            steps.add(parseStep(details.path("intro"), "details.intro", title));
        }
        int number = 0;
        for (JsonNode step : details.path("steps")) {
            number++;
            steps.add(parseStep(step, "details.steps[%d]".formatted(number - 1), defaultStepTitle(number)));
        }
        if (details.has("finish")) {
            steps.add(parseStep(details.path("finish"), "details.finish", title));
        }
        if (steps.isEmpty()) {
            Scripts none = new Scripts(Optional.empty(), Optional.empty(), Optional.empty(), Optional.empty());
            steps.add(new Step(title, description, Optional.empty(), files.directoryOf(INDEX), none));
        }
        return new LessonCourse(
                name,
                title,
                description,
                Backends.template(index.path("backend")),
                steps,
                assets(details.path("assets")));
    }

    /// Parses the course's `index.json`, which must be a JSON object.
    private JsonNode parseIndex() throws IOException {
        try {
            JsonNode index = JSON.readTree(files.readText(INDEX));
            if (!index.isObject()) {
                throw new InvalidCourseException(INDEX + " is not an object");
            }
            return index;
        } catch (JacksonException invalid) {
            var place = invalid.getLocation();
            throw new InvalidCourseException("%s is not JSON: %s (line %d)"
                    .formatted(INDEX, invalid.getOriginalMessage(), place == null ? 0 : place.getLineNr()));
        }
    }

    /// Returns "Step N" in English and Spanish, for a step without a title.
    private static LocalizedText defaultStepTitle(int step) {
        return new LocalizedText(Map.of("en", "Step " + step, "es", "Paso " + step));
    }

    /// Parses a step of a course, and loads the step's text, hint and scripts.
    ///
    /// @param jsonPath the step's position in `index.json`, for error messages
    private Step parseStep(JsonNode step, String jsonPath, LocalizedText defaultTitle) throws IOException {
        String text = stringField(step, "text", jsonPath)
                .orElseThrow(() -> new InvalidCourseException(jsonPath + " has no text"));
        Optional<String> hint = stringField(step, "hint", jsonPath)
                .or(() -> Optional.ofNullable(step.get("answer"))
                        .filter(JsonNode::isString)
                        .map(JsonNode::stringValue));
        Scripts scripts = new Scripts(
                readScript(step, "foreground", "code", jsonPath),
                readScript(step, "background", "courseData", jsonPath),
                readScript(step, "verify", "verify", jsonPath),
                readScript(step, "solution", "solution", jsonPath));
        return new Step(
                localizedField(step, "title").orElse(defaultTitle),
                files.readLocalized(text),
                hint.isPresent() ? Optional.of(files.readLocalized(hint.orElseThrow())) : Optional.empty(),
                files.directoryOf(text),
                scripts);
    }

    /// Reads and parses the script file that a step names under `key` or the legacy key; empty if neither key is
    /// set.
    private Optional<Script> readScript(JsonNode step, String key, String legacyKey, String jsonPath)
            throws IOException {
        Optional<String> file = stringField(step, key, jsonPath);
        if (file.isEmpty()) {
            file = stringField(step, legacyKey, jsonPath);
        }
        if (file.isEmpty()) {
            return Optional.empty();
        }
        String name = file.orElseThrow();
        try {
            return Optional.of(Script.parse(files.readText(name)));
        } catch (InvalidCourseException problem) {
            String message = String.valueOf(problem.getMessage());
            throw message.contains(name) ? problem : new InvalidCourseException("%s: %s".formatted(name, message));
        }
    }

    /// Reads a string field of the index, with the translations from the plural key: `"titles": {"es": "..."}` for
    /// `"title"`.
    private static Optional<LocalizedText> localizedField(JsonNode node, String key) throws InvalidCourseException {
        Map<String, String> texts = new TreeMap<>();
        Optional<String> common = stringField(node, key, INDEX);
        common.ifPresent(text -> texts.put(LocalizedText.DEFAULT_LANGUAGE, text));
        for (Map.Entry<String, JsonNode> translation : node.path(key + "s").properties()) {
            texts.put(translation.getKey(), translation.getValue().asString(""));
        }
        return texts.isEmpty() ? Optional.empty() : Optional.of(new LocalizedText(texts));
    }

    /// Returns a string field; empty if missing or blank.
    ///
    /// @throws InvalidCourseException if the value is not a string
    private static Optional<String> stringField(JsonNode node, String key, String where) throws InvalidCourseException {
        JsonNode value = node.get(key);
        if (value == null || value.isNull()) {
            return Optional.empty();
        }
        if (!value.isString()) {
            throw new InvalidCourseException("%s: %s is not a text".formatted(where, key));
        }
        return Optional.of(value.stringValue()).filter(text -> !text.isBlank());
    }

    /// Parses `details.assets`, the files that a course copies to each machine.
    private List<Asset> assets(JsonNode hosts) throws IOException {
        List<Asset> assets = new ArrayList<>();
        for (Map.Entry<String, JsonNode> host : hosts.properties()) {
            Matcher number = HOST_KEY.matcher(host.getKey());
            if (!number.matches()) {
                throw new InvalidCourseException(
                        "details.assets: there is no \"%s\", hosts are host01, host02 ...".formatted(host.getKey()));
            }
            for (JsonNode asset : host.getValue()) {
                assets.addAll(expandAsset(asset, Integer.parseInt(number.group(1)) - 1));
            }
        }
        return assets;
    }

    /// Expands an asset entry's glob into the files to copy to the machine with the zero-based index `host`.
    private List<Asset> expandAsset(JsonNode asset, int host) throws IOException {
        String where = "details.assets";
        String pattern = stringField(asset, "file", where)
                .orElseThrow(() -> new InvalidCourseException(where + ": the file's name is missing"));
        String target = stringField(asset, "target", where).orElse("/root");
        Map<String, Path> found = files.assets(pattern);
        if (found.isEmpty()) {
            throw new InvalidCourseException("%s: there is no assets/%s".formatted(where, pattern));
        }
        String mode = stringField(asset, "chmod", where).orElse("");
        return found.entrySet().stream()
                .map(match -> new Asset(host, match.getValue(), target + "/" + match.getKey(), mode))
                .toList();
    }
}
