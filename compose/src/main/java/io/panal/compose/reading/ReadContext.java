package io.panal.compose.reading;

import java.util.ArrayDeque;
import java.util.Collections;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.Set;

/// The directory for relative paths in files, and the values of variables.
///
/// @param directory absolute
record ReadContext(String directory, SequencedMap<String, String> environment, Set<DockerRule> rules) {
    ReadContext {
        environment = Collections.unmodifiableSequencedMap(new LinkedHashMap<>(environment));
    }

    Optional<String> variable(String name) {
        return Optional.ofNullable(environment.get(name));
    }

    boolean isEnabled(DockerRule rule) {
        return rules.contains(rule);
    }

    ReadContext withDirectory(String otherDirectory) {
        return new ReadContext(otherDirectory, environment, rules);
    }

    /// Adds variables, but keeps existing ones with the same name.
    ReadContext withDefaultVariables(SequencedMap<String, String> variables) {
        SequencedMap<String, String> all = new LinkedHashMap<>(environment);
        variables.forEach(all::putIfAbsent);
        return new ReadContext(directory, all, rules);
    }

    /// Adds the project's name, which files may use as a variable.
    ReadContext withProjectName(String variable, String name) {
        SequencedMap<String, String> all = new LinkedHashMap<>(environment);
        all.put(variable, name);
        return new ReadContext(directory, all, rules);
    }

    /// Converts a path to an absolute one. Addresses with `://` stay as they are.
    String resolvePath(String path) {
        if (path.contains("://")) {
            return path;
        }
        if (path.equals("~") || path.startsWith("~/")) {
            return normalizePath(variable("HOME").orElse("/") + path.substring(1));
        }
        return path.startsWith("/") ? normalizePath(path) : normalizePath(directory + "/" + path);
    }

    /// The directory of a file.
    static String parentOf(String path) {
        int slash = path.lastIndexOf('/');
        return slash <= 0 ? "/" : path.substring(0, slash);
    }

    /// Removes `.`, `..` and empty parts.
    private static String normalizePath(String path) {
        Deque<String> steps = new ArrayDeque<>();
        for (String step : path.split("/", -1)) {
            if (step.equals("..")) {
                steps.pollLast();
            } else if (!step.isEmpty() && !step.equals(".")) {
                steps.addLast(step);
            }
        }
        return "/" + String.join("/", steps);
    }
}
