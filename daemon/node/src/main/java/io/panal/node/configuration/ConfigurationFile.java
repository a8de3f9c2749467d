package io.panal.node.configuration;

import io.panal.api.text.Suggestions;
import io.panal.api.text.Utf8;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import tools.jackson.core.JacksonException;
import tools.jackson.core.StreamReadFeature;
import tools.jackson.core.TokenStreamLocation;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

/// Parses `daemon.json`, and validates the names and types against [Keys].
final class ConfigurationFile {
    /// The name of the nested object in which Docker's `daemon.json` may group the proxy settings.
    private static final String PROXIES = "proxies";

    private ConfigurationFile() {}

    /// Parses and validates a configuration file.
    ///
    /// @param isRequired whether the user named the file; otherwise a missing file counts as empty
    /// @return the settings, each with the key's type
    /// @throws IOException with the file, the position and the error
    static ObjectNode read(Path file, boolean isRequired) throws IOException {
        String text;
        try {
            text = Utf8.decode(Files.readAllBytes(file), String.valueOf(file.getFileName()), IOException::new);
        } catch (NoSuchFileException _) {
            if (isRequired) {
                throw configurationError(file, "there is no such file");
            }
            text = "";
        } catch (IOException unreadable) {
            throw configurationError(file, String.valueOf(unreadable.getMessage()));
        }
        ObjectNode values = normalize(parse(file, text));
        validateKeys(file, values);
        return values;
    }

    private static IOException configurationError(Path file, String reason) {
        return new IOException("unable to configure the daemon with file %s: %s".formatted(file, reason));
    }

    /// Parses the text of `daemon.json` as a JSON object. `file` appears only in error messages.
    private static ObjectNode parse(Path file, String text) throws IOException {
        JsonMapper mapper = JsonMapper.builder()
                .enable(StreamReadFeature.STRICT_DUPLICATE_DETECTION)
                .build();
        try {
            // Like dockerd, treats an empty file as missing.
            JsonNode whole = text.isBlank() ? mapper.createObjectNode() : mapper.readTree(text);
            if (whole instanceof ObjectNode values) {
                return values;
            }
            throw configurationError(file, "invalid JSON: the file must contain an object");
        } catch (JacksonException broken) {
            TokenStreamLocation place = broken.getLocation();
            throw configurationError(
                    file,
                    "invalid JSON in line %d, column %d: %s"
                            .formatted(
                                    place == null ? 1 : place.getLineNr(),
                                    place == null ? 1 : place.getColumnNr(),
                                    firstLine(String.valueOf(broken.getOriginalMessage()))));
        }
    }

    private static String firstLine(String text) {
        return text.lines().findFirst().orElse("");
    }

    /// Moves the nested proxy settings to the top level, and removes null values.
    private static ObjectNode normalize(ObjectNode values) {
        if (values.get(PROXIES) instanceof ObjectNode proxies) {
            values.remove(PROXIES);
            proxies.properties().forEach(proxy -> values.set(proxy.getKey(), proxy.getValue()));
        }
        List<String> nullKeys = values.properties().stream()
                .filter(value -> value.getValue().isNull())
                .map(Map.Entry::getKey)
                .toList();
        nullKeys.forEach(values::remove);
        return values;
    }

    /// Rejects unknown settings and values of the wrong type in `daemon.json`.
    private static void validateKeys(Path file, ObjectNode values) throws IOException {
        List<String> unknown = new ArrayList<>();
        for (Map.Entry<String, JsonNode> value : values.properties()) {
            Optional<Key> key = Keys.find(value.getKey());
            if (key.isEmpty()) {
                unknown.add(value.getKey() + Suggestions.of(value.getKey(), Keys.names()));
            } else if (!key.get().form().accepts(value.getValue())) {
                String displayValue = Keys.formatValue(value.getKey(), value.getValue());
                throw configurationError(
                        file,
                        "%s is %s, not %s"
                                .formatted(value.getKey(), key.get().form().description(), displayValue));
            }
        }
        if (!unknown.isEmpty()) {
            throw configurationError(
                    file,
                    "the following directives don't match any configuration option: " + String.join(", ", unknown));
        }
    }
}
