package io.panal.node.configuration;

import io.panal.api.text.Booleans;
import java.util.List;
import java.util.function.Predicate;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/// The value type of a daemon setting, which defines the syntax in `daemon.json` and on the command line.
public enum SettingType {
    /// A boolean value, `true` or `false`.
    SWITCH("", "true or false"),
    /// An integer value, such as `3`.
    NUMBER("int", "a number"),
    /// A size with a unit, such as `"64M"`, or a number of bytes.
    SIZE("bytes", "a size, as \"64M\""),
    /// A single string value, such as `"text"`.
    TEXT("string", "a text in quotes"),
    /// A list of strings, such as `["a", "b"]`. The flag is repeated for each element.
    LIST("list", "a list of texts, such as [\"one\", \"two\"]"),
    /// An object with string values, such as `{"name": "text"}`. The flag syntax is `name=text`.
    MAP("map", "names with texts, such as {\"name\": \"text\"}"),
    /// An object with boolean values, such as `{"name": true}`. The flag syntax is `name=true` or `name`.
    SWITCHES("map", "names with true or false, such as {\"name\": true}"),
    /// A list of address pools, such as `[{"base": "10.10.0.0/16", "size": 24}]`. The flag syntax is
    /// `base=10.10.0.0/16,size=24`.
    POOLS("pool-options", "a list of pools, such as [{\"base\": \"10.10.0.0/16\", \"size\": 24}]"),
    /// An object of ulimits, such as `{"nofile": {"Name": "nofile", "Soft": 1024, "Hard": 2048}}`. The flag syntax
    /// is `nofile=1024:2048`.
    ULIMITS("ulimit", "limits by name, such as {\"nofile\": {\"Name\": \"nofile\", \"Soft\": 1024, \"Hard\": 2048}}"),
    /// An object of options by driver, such as `{"bridge": {"option": "text"}}`. The flag syntax is
    /// `bridge=option=text`.
    DRIVER_OPTIONS("mapmap", "options by driver, such as {\"bridge\": {\"option\": \"text\"}}"),
    /// An arbitrary JSON object, such as `{"name": {...}}`. The flag syntax is `name=path`.
    OBJECT("map", "an object, as {\"name\": ...}");

    /// The type name that the command line shows for a flag, such as `int`.
    private final String flagType;
    /// The expected form of a value, worded for error messages.
    private final String description;

    SettingType(String flagType, String description) {
        this.flagType = flagType;
        this.description = description;
    }

    /// Returns the type name that the command line shows for a flag, such as `int` or `list`; empty for a boolean.
    public String flagType() {
        return flagType;
    }

    /// Returns a description of the expected value, for error messages.
    String description() {
        return description;
    }

    /// Returns whether a value from `daemon.json` has the JSON shape of this type.
    boolean accepts(JsonNode value) {
        return switch (this) {
            case SWITCH -> value.isBoolean();
            case NUMBER -> value.isIntegralNumber();
            case SIZE -> value.isString() || value.isIntegralNumber();
            case TEXT -> value.isString();
            case LIST -> value.isArray() && all(value, JsonNode::isString);
            case MAP -> value.isObject() && all(value, JsonNode::isString);
            case SWITCHES -> value.isObject() && all(value, JsonNode::isBoolean);
            case POOLS -> value.isArray() && all(value, SettingType::isPool);
            case ULIMITS -> value.isObject() && all(value, SettingType::isUlimit);
            case DRIVER_OPTIONS -> value.isObject() && all(value, MAP::accepts);
            case OBJECT -> value.isObject();
        };
    }

    /// Returns whether every value in a JSON array or object passes the check.
    private static boolean all(JsonNode values, Predicate<JsonNode> check) {
        return values.valueStream().allMatch(check);
    }

    /// Returns whether the JSON is an address pool, with exactly `base` and `size`.
    private static boolean isPool(JsonNode value) {
        return value.size() == 2
                && value.path("base").isString()
                && value.path("size").isIntegralNumber();
    }

    private static boolean isUlimit(JsonNode value) {
        return value.path("Soft").isIntegralNumber() && value.path("Hard").isIntegralNumber();
    }

    /// Converts a flag's values to the JSON that `daemon.json` would contain. For scalar types the last value
    /// wins.
    ///
    /// @param words the values in command-line order; must not be empty
    /// @throws IllegalArgumentException if a value has the wrong syntax
    JsonNode parseFlags(List<String> words) {
        JsonNodeFactory nodes = JsonNodeFactory.instance;
        return switch (this) {
            case SWITCH -> nodes.booleanNode(Booleans.isTrue(words.getLast()));
            case NUMBER -> nodes.numberNode(Long.parseLong(words.getLast()));
            case SIZE, TEXT -> nodes.stringNode(words.getLast());
            case LIST -> {
                ArrayNode list = nodes.arrayNode();
                words.forEach(list::add);
                yield list;
            }
            case POOLS -> {
                ArrayNode list = nodes.arrayNode();
                words.forEach(word -> list.add(parsePool(word)));
                yield list;
            }
            case MAP, SWITCHES, ULIMITS, DRIVER_OPTIONS, OBJECT -> {
                ObjectNode named = nodes.objectNode();
                words.forEach(word -> putEntry(named, word));
                yield named;
            }
        };
    }

    /// Converts an address pool flag, such as `base=10.10.0.0/16,size=24`, to JSON.
    private static ObjectNode parsePool(String text) {
        ObjectNode pool = JsonMapper.shared().createObjectNode();
        for (String part : text.split(",", -1)) {
            String[] pair = part.split("=", 2);
            if (pair.length == 2 && pair[0].equals("size") && pair[1].matches("[0-9]{1,3}")) {
                pool.put("size", Integer.parseInt(pair[1]));
            } else if (pair.length == 2 && pair[0].equals("base")) {
                pool.put("base", pair[1]);
            } else {
                throw new IllegalArgumentException("it is written base=10.10.0.0/16,size=24");
            }
        }
        return pool;
    }

    /// Parses a `name=value` flag according to this type, and adds the entry to the object.
    private void putEntry(ObjectNode object, String flagValue) {
        int equals = flagValue.indexOf('=');
        String name = equals < 0 ? flagValue : flagValue.substring(0, equals);
        String value = equals < 0 ? "" : flagValue.substring(equals + 1);
        switch (this) {
            case SWITCHES -> object.put(name, value.isEmpty() || Booleans.isTrue(value));
            case ULIMITS -> object.set(name, parseUlimit(name, value));
            case DRIVER_OPTIONS -> {
                String[] option = value.split("=", 2);
                if (option.length < 2) {
                    throw new IllegalArgumentException("it is written DRIVER=OPTION=VALUE");
                }
                object.withObjectProperty(name).put(option[0], option[1]);
            }
            case OBJECT -> object.putObject(name).put("path", value);
            case SWITCH, NUMBER, SIZE, TEXT, LIST, MAP, POOLS -> object.put(name, value);
        }
    }

    private static ObjectNode parseUlimit(String name, String value) {
        if (!value.matches("-?[0-9]{1,18}(:-?[0-9]{1,18})?")) {
            throw new IllegalArgumentException("use NAME=SOFT:HARD, such as nofile=1024:2048");
        }
        String[] bounds = value.split(":", 2);
        return JsonMapper.shared()
                .createObjectNode()
                .put("Name", name)
                .put("Soft", Long.parseLong(bounds[0]))
                .put("Hard", Long.parseLong(bounds[bounds.length - 1]));
    }
}
