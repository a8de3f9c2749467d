package io.panal.cli.service;

import io.panal.cli.command.Arguments;
import io.panal.client.json.JsonObject;
import io.panal.client.session.CommandFailure;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.TreeSet;

/// Parses repeatable service options into the Engine API's format.
final class ListOptions {
    private ListOptions() {}

    /// Converts each `host:ip` value of an option to a hosts file entry, `ip host`.
    static List<String> hosts(Arguments arguments, String flag) throws CommandFailure {
        List<String> lines = new ArrayList<>();
        for (String value : arguments.all(flag)) {
            int colon = value.indexOf(':');
            int equals = value.indexOf('=');
            int separator = equals > 0 && (colon < 0 || equals < colon) ? equals : colon;
            if (separator <= 0 || separator == value.length() - 1) {
                throw arguments.invalid(flag, value, "bad format for add-host: \"" + value + "\"");
            }
            lines.add(value.substring(separator + 1) + " " + value.substring(0, separator));
        }
        return lines;
    }

    /// Returns the environment variables of an option, rejecting a variable without a name.
    static List<String> variables(Arguments arguments, String flag) throws CommandFailure {
        for (String value : arguments.all(flag)) {
            if (KeyValues.key(value).isEmpty()) {
                throw arguments.invalid(flag, value, "invalid environment variable: " + value);
            }
        }
        return arguments.all(flag);
    }

    /// Normalizes Linux capability names: `net_admin` becomes `CAP_NET_ADMIN`.
    static Set<String> capabilities(List<String> values) {
        var names = new TreeSet<String>();
        for (String value : values) {
            String name = value.strip().toUpperCase(Locale.ROOT);
            boolean whole = name.startsWith("CAP_") || name.equals("ALL") || name.equals("RESET");
            names.add(whole ? name : "CAP_" + name);
        }
        return names;
    }

    /// Parses placement preferences such as `spread=node.labels.zone`.
    static List<JsonObject> preferences(Arguments arguments, String flag) throws CommandFailure {
        List<JsonObject> preferences = new ArrayList<>();
        for (String value : arguments.all(flag)) {
            if (value.indexOf('=') < 0) {
                throw arguments.invalid(flag, value, "placement preference must be of the format \"<strategy>=<arg>\"");
            }
            if (!KeyValues.key(value).equals("spread")) {
                throw arguments.invalid(
                        flag,
                        value,
                        "unsupported placement preference " + KeyValues.key(value) + " (only spread is supported)");
            }
            preferences.add(JsonObject.empty()
                    .put("Spread", JsonObject.empty().put("SpreadDescriptor", KeyValues.value(value))));
        }
        return preferences;
    }

    /// Parses ulimits such as `nofile=1000:2000`, sorted by name.
    static List<JsonObject> ulimits(Arguments arguments, String flag) throws CommandFailure {
        List<JsonObject> limits = new ArrayList<>();
        for (String value : arguments.all(flag)) {
            String bounds = KeyValues.value(value);
            int colon = bounds.indexOf(':');
            String soft = colon < 0 ? bounds : bounds.substring(0, colon);
            String hard = bounds.substring(colon + 1);
            try {
                if (value.indexOf('=') < 0) {
                    throw arguments.invalid(flag, value, "invalid ulimit argument: " + value);
                }
                limits.add(JsonObject.empty()
                        .put("Name", KeyValues.key(value))
                        .put("Hard", Long.parseLong(hard))
                        .put("Soft", Long.parseLong(soft)));
            } catch (NumberFormatException _) {
                throw arguments.invalid(flag, value, "strconv.ParseInt: parsing \"" + bounds + "\": invalid syntax");
            }
        }
        limits.sort((one, other) -> one.text("Name").compareTo(other.text("Name")));
        return limits;
    }

    /// Parses generic resources: `gpu=2` is a discrete count, and `gpu=a,gpu=b` are named resources.
    static List<JsonObject> genericResources(List<String> values) throws CommandFailure {
        List<JsonObject> resources = new ArrayList<>();
        for (String value : values) {
            for (String resource : value.split(",", -1)) {
                if (resource.indexOf('=') < 0) {
                    throw CommandFailure.because(
                            "invalid generic-resource request `" + resource + "`, expected format is 'kind=value'");
                }
                resources.add(genericResource(KeyValues.key(resource), KeyValues.value(resource)));
            }
        }
        return resources;
    }

    /// Returns the API's JSON for a generic resource: a discrete count for a numeric value, otherwise a named
    /// resource.
    private static JsonObject genericResource(String kind, String value) {
        try {
            JsonObject counted = JsonObject.empty().put("Kind", kind).put("Value", Long.parseLong(value));
            return JsonObject.empty().put("DiscreteResourceSpec", counted);
        } catch (NumberFormatException _) {
            JsonObject named = JsonObject.empty().put("Kind", kind).put("Value", value);
            return JsonObject.empty().put("NamedResourceSpec", named);
        }
    }
}
