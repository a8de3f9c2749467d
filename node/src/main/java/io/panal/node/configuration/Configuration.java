package io.panal.node.configuration;

import io.panal.core.text.Sizes;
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

/// The daemon's configuration: its flags and its file in one object.
///
/// @param values the values by the names of [Keys], each in its key's form
public record Configuration(ObjectNode values) {
    /// The default path of the file.
    public static final Path FILE = Path.of("/etc/panal/daemon.json");

    /// Like dockerd, combines the runtimes of the file with those of the flags.
    private static final String RUNTIMES = "runtimes";

    /// The command line, which stays the same when the file changes.
    ///
    /// @param flags values by [Key#flag], in their order on the command line
    /// @param file file that the user named
    public record CommandLine(Map<String, List<String>> flags, Optional<Path> file) {
        public CommandLine {
            flags = Map.copyOf(flags);
        }

        /// Path of the file to read.
        public Path configFile() {
            return file.orElse(FILE);
        }

        /// Reads the file and combines it with the flags.
        ///
        /// @throws IOException for a key that is unknown, misspelt, refused or set twice, with a message for
        ///   the user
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

        /// Whether runtimes of the same name are the same program in both.
        private static boolean areRuntimesConsistent(ObjectNode fromFlags, ObjectNode fromFile) {
            return fromFlags.properties().stream()
                    .allMatch(runtime -> !fromFile.has(runtime.getKey())
                            || fromFile.path(runtime.getKey())
                                    .path("path")
                                    .equals(runtime.getValue().path("path")));
        }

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

    /// A configuration without values.
    public static Configuration none() {
        return new Configuration(JsonNodeFactory.instance.objectNode());
    }

    private void rejectUnsupported() throws IOException {
        for (Map.Entry<String, JsonNode> value : values.properties()) {
            Key key = Keys.find(value.getKey()).orElseThrow();
            if (key.treatment() == Treatment.REFUSED && !key.isHarmless(value.getValue())) {
                throw new IOException(
                        "%s %s is not supported: %s".formatted(key.name(), value.getValue(), key.about()));
            }
        }
    }

    /// Warnings for the log about settings that have no effect here.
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

    /// Names of the keys whose values differ.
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

    public boolean has(String key) {
        return values.has(key);
    }

    public JsonNode value(String key) {
        return values.path(key);
    }

    /// Returns empty if the key is not set or its text is empty.
    public Optional<String> text(String key) {
        return Optional.of(values.path(key).asString("")).filter(text -> !text.isEmpty());
    }

    public boolean isOn(String key, boolean defaultValue) {
        return values.path(key).asBoolean(defaultValue);
    }

    public List<String> list(String key) {
        return values.path(key).valueStream().map(element -> element.asString("")).toList();
    }

    public Map<String, String> map(String key) {
        return toStringMap(values.path(key));
    }

    /// Converts an object with text values to a map.
    public static Map<String, String> toStringMap(JsonNode object) {
        Map<String, String> texts = new TreeMap<>();
        object.properties()
                .forEach(field -> texts.put(field.getKey(), field.getValue().asString("")));
        return texts;
    }

    /// @return bytes; 0 if the key is not set
    /// @throws IOException if the value is no size
    public long bytes(String key) throws IOException {
        JsonNode value = values.path(key);
        String text = value instanceof StringNode word ? word.stringValue() : value.asString("0");
        return Sizes.parse(text)
                .orElseThrow(() -> new IOException("%s: \"%s\" is not a size, such as 64M".formatted(key, text)));
    }
}
