package io.panal.cli.service;

import io.panal.cli.command.OptionFiles;
import io.panal.client.session.CommandFailure;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/// Parses option values of the form `key=value`: labels, environment variables, driver options.
final class KeyValues {
    private KeyValues() {}

    /// Returns the part before the first `=`, or the whole string if there is none.
    static String key(String pair) {
        int equals = pair.indexOf('=');
        return equals < 0 ? pair : pair.substring(0, equals);
    }

    /// Returns the part after the first `=`, or an empty string if there is none.
    static String value(String pair) {
        return pair.substring(Math.min(pair.length(), key(pair).length() + 1));
    }

    /// Converts `key=value` pairs to a map in order of first appearance. The last value of a key wins.
    static Map<String, String> map(List<String> pairs) {
        var map = new LinkedHashMap<String, String>();
        for (String pair : pairs) {
            map.put(key(pair), value(pair));
        }
        return map;
    }

    /// Merges the variables of `--env-file` and `--env`. A later value replaces an earlier value and moves to the
    /// end.
    ///
    /// @param environment the source of values for names without `=`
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
        /// Returns the value of an environment variable, or an empty string if unset.
        String value(String name);
    }

    /// Expands a bare `NAME` to `NAME=value` from the CLI's environment, if set; otherwise returns the input
    /// unchanged.
    static String inheritValue(String pair, Variables environment) {
        boolean named = pair.indexOf('=') < 0 && !environment.value(pair).isEmpty();
        return named ? pair + "=" + environment.value(pair) : pair;
    }

    /// Reads an `--env-file` as `NAME=value` pairs. A bare name takes the value from `environment`, or is dropped
    /// if unset.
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
