package io.panal.node.configuration;

import io.panal.api.text.Sizes;
import io.panal.node.configuration.Key.Treatment;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;
import tools.jackson.databind.node.StringNode;

/// The daemon's raw settings, merged from the command-line flags and `daemon.json`.
///
/// @param values the JSON values by the names in [Keys], each with the key's type
public record Configuration(ObjectNode values) {
    /// The default path of the daemon's configuration file.
    public static final Path FILE = Path.of("/etc/panal/daemon.json");

    /// The only key that may be set both by flags and in the file. The values are merged, as in dockerd.
    private static final String RUNTIMES = "runtimes";

    /// The daemon's command-line arguments, which stay the same across reloads of the configuration file.
    ///
    /// @param flags the values by [Key#flag], in command-line order
    /// @param file the configuration file that the user specified, if any
    public record CommandLine(Map<String, List<String>> flags, Optional<Path> file) {
        public CommandLine {
            flags = Map.copyOf(flags);
        }

        /// Returns the configuration file to read: the user's choice, or the default path.
        public Path configFile() {
            return file.orElse(FILE);
        }

        /// Reads the configuration file, and merges the content with the flags.
        ///
        /// @throws IOException if a key is unknown, malformed, unsupported or set in both places, with a
        ///     message for the user
        public Configuration read() throws IOException {
            ObjectNode flagValues = parseFlags();
            ObjectNode merged = ConfigurationFile.read(configFile(), file.isPresent());
            if (flagValues.get(RUNTIMES) instanceof ObjectNode flagged
                    && merged.get(RUNTIMES) instanceof ObjectNode written
                    && areRuntimesConsistent(flagged, written)) {
                flagged.setAll(written);
                merged.remove(RUNTIMES);
            }
            List<String> conflicts = new ArrayList<>();
            for (Map.Entry<String, JsonNode> flag : flagValues.properties()) {
                JsonNode fileValue = merged.get(flag.getKey());
                if (fileValue != null) {
                    conflicts.add("%s: (from flag: %s, from file: %s)"
                            .formatted(
                                    flag.getKey(),
                                    Keys.formatValue(flag.getKey(), flag.getValue()),
                                    Keys.formatValue(flag.getKey(), fileValue)));
                }
                merged.set(flag.getKey(), flag.getValue());
            }
            if (!conflicts.isEmpty()) {
                throw new IOException(
                        ("unable to configure the daemon with file %s: the following directives are specified both as a flag"
                                        + " and in the configuration file: %s")
                                .formatted(configFile(), String.join(", ", conflicts)));
            }
            var read = new Configuration(merged);
            read.rejectUnsupported();
            return read;
        }

        /// Returns whether each runtime that is defined both by a flag and in the file has the same path.
        private static boolean areRuntimesConsistent(ObjectNode fromFlags, ObjectNode fromFile) {
            return fromFlags.properties().stream()
                    .allMatch(runtime -> !fromFile.has(runtime.getKey())
                            || fromFile.path(runtime.getKey())
                                    .path("path")
                                    .equals(runtime.getValue().path("path")));
        }

        /// Converts the flags to a JSON object in the format of `daemon.json`.
        private ObjectNode parseFlags() throws IOException {
            ObjectNode flagValues = JsonMapper.shared().createObjectNode();
            for (Key key : Keys.ALL) {
                List<String> words = flags.getOrDefault(key.flag(), List.of());
                if (!words.isEmpty()) {
                    try {
                        flagValues.set(key.name(), key.form().parseFlags(words));
                    } catch (IllegalArgumentException wrong) {
                        throw new IOException(
                                "invalid argument %s for --%s: %s"
                                        .formatted(String.join(" ", words), key.flag(), wrong.getMessage()),
                                wrong);
                    }
                }
            }
            return flagValues;
        }
    }

    /// Returns an empty configuration, in which all defaults apply.
    public static Configuration none() {
        return new Configuration(JsonNodeFactory.instance.objectNode());
    }

    /// Fails if a dockerd setting requests behaviour that Panal does not support.
    private void rejectUnsupported() throws IOException {
        for (Map.Entry<String, JsonNode> value : values.properties()) {
            Key key = Keys.find(value.getKey()).orElseThrow();
            if (key.treatment() == Treatment.REFUSED && !key.isHarmless(value.getValue())) {
                throw new IOException(
                        "%s %s is not supported: %s".formatted(key.name(), value.getValue(), key.about()));
            }
        }
    }

    /// Returns a log message for each configured Docker setting that has no effect in Panal.
    public List<String> ignoredSettingWarnings() {
        return values.properties().stream()
                .map(value -> Map.entry(Keys.find(value.getKey()).orElseThrow(), value.getValue()))
                .filter(value -> value.getKey().treatment() == Treatment.IGNORED)
                .map(value -> "setting ignored %s=%s reason=%s"
                        .formatted(
                                value.getKey().name(),
                                value.getValue(),
                                value.getKey().about()))
                .toList();
    }

    /// Returns the sorted names of the settings whose values differ between the two configurations.
    public List<String> differences(Configuration other) {
        var names = new TreeSet<String>();
        values.propertyNames().forEach(names::add);
        other.values.propertyNames().forEach(names::add);
        return names.stream()
                .filter(name -> !values.path(name)
                        .toString()
                        .equals(other.values.path(name).toString()))
                .toList();
    }

    /// Returns whether a setting is present, as a flag or in the file.
    public boolean has(String key) {
        return values.has(key);
    }

    /// Returns a setting's raw JSON value, or a missing node if unset.
    public JsonNode value(String key) {
        return values.path(key);
    }

    /// Returns a string setting, or empty if the setting is unset or an empty string.
    public Optional<String> text(String key) {
        return Optional.of(values.path(key).asString("")).filter(text -> !text.isEmpty());
    }

    /// Returns a boolean setting, or the default value if unset.
    public boolean isOn(String key, boolean defaultValue) {
        return values.path(key).asBoolean(defaultValue);
    }

    /// Returns the strings of a list setting, or an empty list if unset.
    public List<String> list(String key) {
        return values.path(key)
                .valueStream()
                .map(element -> element.asString(""))
                .toList();
    }

    /// Returns the entries of a setting with string values, or an empty map if unset.
    public Map<String, String> map(String key) {
        return toStringMap(values.path(key));
    }

    /// Converts a JSON object with string values to a sorted map.
    public static Map<String, String> toStringMap(JsonNode object) {
        Map<String, String> texts = new TreeMap<>();
        object.properties()
                .forEach(field -> texts.put(field.getKey(), field.getValue().asString("")));
        return texts;
    }

    /// Parses a size setting, such as `64M`.
    ///
    /// @return the size in bytes; 0 if unset
    /// @throws IOException if the value is not a size
    public long bytes(String key) throws IOException {
        JsonNode value = values.path(key);
        String text = value instanceof StringNode word ? word.stringValue() : value.asString("0");
        return Sizes.parse(text)
                .orElseThrow(() -> new IOException("%s: \"%s\" is not a size, such as 64M".formatted(key, text)));
    }
}
