package io.panal.compose.reading;

import java.util.ArrayDeque;
import java.util.Collections;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.Set;

/// The context in which a compose file is read: the base directory for relative paths, the variables, and the
/// enabled [DockerRule]s.
///
/// @param directory an absolute path
record ReadContext(String directory, SequencedMap<String, String> environment, Set<DockerRule> rules) {
    ReadContext {
        environment = Collections.unmodifiableSequencedMap(new LinkedHashMap<>(environment));
    }

    /// Returns the value of an environment variable; empty if unset.
    Optional<String> variable(String name) {
        return Optional.ofNullable(environment.get(name));
    }

    /// Returns whether the parser follows `docker stack deploy` instead of Compose for this rule.
    boolean isEnabled(DockerRule rule) {
        return rules.contains(rule);
    }

    /// Returns a copy that resolves relative paths against another directory.
    ReadContext withDirectory(String otherDirectory) {
        return new ReadContext(otherDirectory, environment, rules);
    }

    /// Returns a copy with more variables. Existing variables take precedence.
    ReadContext withDefaultVariables(SequencedMap<String, String> variables) {
        SequencedMap<String, String> all = new LinkedHashMap<>(environment);
        variables.forEach(all::putIfAbsent);
        return new ReadContext(directory, all, rules);
    }

    /// Returns a copy in which `variable` holds the project's name, for interpolation in the files.
    ReadContext withProjectName(String variable, String name) {
        SequencedMap<String, String> all = new LinkedHashMap<>(environment);
        all.put(variable, name);
        return new ReadContext(directory, all, rules);
    }

    /// Converts a path to a normalized absolute path, expanding a leading `~`. Returns a URL, which contains
    /// `://`, unchanged.
    String resolvePath(String path) {
        if (path.contains("://")) {
            return path;
        }
        if (path.equals("~") || path.startsWith("~/")) {
            return normalizePath(variable("HOME").orElse("/") + path.substring(1));
        }
        return path.startsWith("/") ? normalizePath(path) : normalizePath(directory + "/" + path);
    }

    /// Returns the parent directory of an absolute path; `/` for the root.
    static String parentOf(String path) {
        int slash = path.lastIndexOf('/');
        return slash <= 0 ? "/" : path.substring(0, slash);
    }

    /// Resolves `.` and `..` and removes empty segments, without accessing the file system.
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
