package io.panal.cli.service;

import io.panal.cli.command.OptionFiles;
import io.panal.client.session.CommandFailure;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/// Options with values of the form `key=value`: labels, variables, driver options.
final class KeyValues {
    private KeyValues() {}

    static String key(String pair) {
        int equals = pair.indexOf('=');
        return equals < 0 ? pair : pair.substring(0, equals);
    }

    static String value(String pair) {
        return pair.substring(Math.min(pair.length(), key(pair).length() + 1));
    }

    /// The last value of each key, in the order in which keys first appeared.
    static Map<String, String> map(List<String> pairs) {
        var map = new LinkedHashMap<String, String>();
        for (String pair : pairs) {
            map.put(key(pair), value(pair));
        }
        return map;
    }

    /// Variables from files and options. A later value replaces an earlier one and moves to the end.
    ///
    /// @param environment provides values for names without one
    static List<String> environment(List<String> files, List<String> pairs, Variables environment)
            throws CommandFailure {
        List<String> all = new ArrayList<>();
        for (String file : files) {
            all.addAll(readEnvFile(file, environment));
        }
        for (String pair : pairs) {
            all.add(inheritValue(pair, environment));
        }
        List<String> last = new ArrayList<>();
        for (String pair : all) {
            last.removeIf(other -> !other.equals(pair) && other.startsWith(key(pair) + "="));
            if (!last.contains(pair)) {
                last.add(pair);
            }
        }
        return last;
    }

    /// The process's environment variables.
    @FunctionalInterface
    interface Variables {
        /// Empty if it is not set.
        String value(String name);
    }

    static String inheritValue(String pair, Variables environment) {
        boolean named = pair.indexOf('=') < 0 && !environment.value(pair).isEmpty();
        return named ? pair + "=" + environment.value(pair) : pair;
    }

    private static List<String> readEnvFile(String path, Variables environment) throws CommandFailure {
        List<String> pairs = new ArrayList<>();
        for (String line : OptionFiles.read(path).lines().toList()) {
            String text = line.stripLeading();
            if (text.isEmpty() || text.startsWith("#")) {
                continue;
            }
            if (key(text).isEmpty() || key(text).indexOf(' ') >= 0) {
                throw CommandFailure.because(
                        "invalid env file (" + path + "): variable '" + key(text) + "' contains whitespaces");
            }
            if (text.indexOf('=') >= 0) {
                pairs.add(text);
            } else if (!environment.value(text).isEmpty()) {
                pairs.add(inheritValue(text, environment));
            }
        }
        return pairs;
    }
}
