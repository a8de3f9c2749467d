package io.panal.tidy;

import io.panal.api.codec.Codec;
import io.panal.api.model.Settings;
import io.panal.api.setting.LabelPlace;
import io.panal.api.setting.Setting;
import io.panal.api.setting.ValueType;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.function.Function;
import java.util.stream.Stream;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/// Generates the JSON Schema (draft 7) for Panal's labels in a compose file, from the label table. The schema
/// leaves all other keys unconstrained, so an editor can combine the schema with the Compose Specification's
/// schema.
final class LabelSchema {
    /// A regex for values that contain a `$` variable, which cannot be validated before the deployment.
    private static final String VARIABLE = "[^$]*\\$[\\s\\S]*";

    private static final String NON_PANAL_KEY = "(?!io\\.panal\\b)";
    private static final String FRAME =
            """
            {"$schema": "http://json-schema.org/draft-07/schema#",
             "title": "Panal's labels in a compose file",
             "properties": {
               "services": {"additionalProperties": {"$ref": "#/definitions/workload"}},
               "jobs": {"additionalProperties": {"$ref": "#/definitions/workload"}},
               "volumes": {"additionalProperties": <volume>},
               "networks": {"additionalProperties": <other>},
               "secrets": {"additionalProperties": <secret>},
               "configs": {"additionalProperties": <config>}},
             "definitions": {
               "workload": {"properties": {
                 "labels": {"$ref": "#/definitions/other"},
                 "deploy": <service>,
                 "build": <other>,
                 "volumes": {"items": {"properties": {"volume": <volume>}}}}}}}
            """.replaceAll("<(\\w+)>", "{\"properties\": {\"labels\": {\"\\$ref\": \"#/definitions/$1\"}}}");

    private LabelSchema() {}

    /// Returns the schema as formatted JSON.
    ///
    /// @param texts the function that returns a setting's description in Markdown
    static String of(Function<Setting<?>, String> texts) {
        ObjectNode schema = (ObjectNode) Codec.JSON.parse(FRAME.getBytes(StandardCharsets.UTF_8));
        for (LabelPlace place : EnumSet.complementOf(EnumSet.of(LabelPlace.SWARM))) {
            ObjectNode labels = schema.withObjectProperty("definitions")
                    .putObject(place.name().toLowerCase(Locale.ROOT));
            List<String> pairs = new ArrayList<>(List.of(NON_PANAL_KEY));
            for (Setting<?> setting : Settings.ALL) {
                if (setting.places().contains(place)) {
                    String key = setting.keyFor("[^=]+").replace(".", "\\.");
                    String value = "\\s*(%s|%s)%s\\s*$"
                            .formatted(setting.type().pattern(), VARIABLE, setting.mayBeEmpty() ? "?" : "");
                    pairs.add(key + "=" + value);
                    ObjectNode rule = setting.key().equals(setting.keyFor(""))
                            ? labels.withObjectProperty("properties").putObject(setting.key())
                            : labels.withObjectProperty("patternProperties").putObject("^" + key + "$");
                    describe(setting, texts.apply(setting), rule.put("pattern", "^" + value));
                }
            }
            labels.put("additionalProperties", false)
                    .withObjectProperty("patternProperties")
                    .putObject("^" + NON_PANAL_KEY);
            labels.putObject("items").put("pattern", "^(%s)".formatted(String.join("|", pairs)));
        }
        return schema.toPrettyString() + "\n";
    }

    /// Adds a setting's description, types, numeric bounds, default and examples to the schema rule.
    ///
    /// YAML parses `2` and `true` as non-strings, and a `pattern` validates only strings. Booleans are not
    /// allowed, because the stock Docker client rejects `true`.
    private static void describe(Setting<?> setting, String text, ObjectNode rule) {
        ValueType<?> type = setting.type();
        rule.put(
                "description",
                text.replaceAll("\\[([^]]*)]\\([^)]*\\)", "$1")
                        .replace('\n', ' ')
                        .strip());
        ArrayNode types = rule.putArray("type").add("string");
        if ("1".matches(type.pattern())) {
            types.add("0.5".matches(type.pattern()) ? "number" : "integer");
            if (!"-1".matches(type.pattern())) {
                rule.put("0".matches(type.pattern()) ? "minimum" : "exclusiveMinimum", 0);
            }
            if (!"2".matches(type.pattern())) {
                rule.put("maximum", 1);
            }
        }
        if (setting.mayBeEmpty() || "".matches(type.pattern())) {
            types.add("null");
        }
        setting.defaultValue().ifPresent(value -> rule.put("default", value.text()));
        ArrayNode examples = rule.putArray("examples");
        Stream.of(type.pattern().matches("[a-z|]+") ? type.pattern().split("\\|") : new String[] {type.example()})
                .forEach(examples::add);
    }
}
