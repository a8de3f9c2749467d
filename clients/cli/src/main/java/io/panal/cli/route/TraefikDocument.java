package io.panal.cli.route;

import io.panal.client.json.JsonObject;
import io.panal.client.session.CommandFailure;
import io.panal.compose.reading.Projects;
import io.panal.compose.tree.Mapping;
import io.panal.compose.tree.Scalar;
import io.panal.compose.tree.Sequence;
import io.panal.compose.tree.Tree;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.dataformat.toml.TomlMapper;

/// A Traefik configuration file, in YAML or TOML.
///
/// @param name the path or config name, for messages
record TraefikDocument(String name, String text) {
    /// Matches the template `{{ env "NAME" }}`, and captures the name.
    private static final Pattern VARIABLE = Pattern.compile("\\{\\{\\s*env\\s+[\"`](\\w+)[\"`]\\s*}}");
    /// Detects TOML by content, because the name of a swarm config may lack a file extension.
    private static final Pattern TOML_SYNTAX = Pattern.compile(
            "(?im)^(\\s*\\[\\[?(http|tls|tcp|udp|entrypoints|providers)[.\\]]|(http|tls|entrypoints|providers)[\\w.-]*\\s*=)");
    /// Matches Go template control actions. Such actions take effect even in a comment, because the template is
    /// executed before the file is parsed.
    private static final Pattern TEMPLATE_CONTROL =
            Pattern.compile("\\{\\{-?\\s*(if|range|with|define|block|template|end)\\b|\\{\\{-|-}}");

    /// Parses the file into a tree with lowercase keys.
    ///
    /// @param environment the variables for `{{ env "NAME" }}`, the only supported template
    JsonObject parse(Map<String, String> environment) throws CommandFailure {
        var expanded = new StringBuilder();
        List<String> lines = text.lines().toList();
        for (int at = 0; at < lines.size(); at++) {
            expanded.append(expand(lines.get(at), name + ":" + (at + 1), environment))
                    .append('\n');
        }
        try {
            boolean isToml = name.endsWith(".toml")
                    || (!name.matches(".*\\.ya?ml") && TOML_SYNTAX.matcher(text).find());
            return JsonObject.of(lowercaseKeys(
                    isToml
                            ? new TomlMapper().readValue(expanded.toString(), Map.class)
                            : toPlainObjects(Projects.parseYaml(name, expanded.toString()))));
        } catch (JacksonException wrong) {
            throw CommandFailure.because("%s is not TOML: %s".formatted(name, wrong.getOriginalMessage()));
        } catch (IllegalArgumentException wrong) {
            throw CommandFailure.because(String.valueOf(wrong.getMessage()));
        }
    }

    /// Substitutes `{{ env "NAME" }}` in a line, and rejects other templates, which may hide access restrictions.
    ///
    /// @param place the file and line, for the error
    private static String expand(String line, String place, Map<String, String> environment) throws CommandFailure {
        if (line.matches("(?i)\\s*(#|defaultrule\\b).*")
                && !TEMPLATE_CONTROL.matcher(line).find()) {
            return line;
        }
        String expanded = VARIABLE.matcher(line)
                .replaceAll(match -> Matcher.quoteReplacement(environment.getOrDefault(match.group(1), match.group())));
        if (expanded.contains("{{")) {
            throw CommandFailure.because(
                    "%s: this template may hide a guard, and Panal knows only {{ env \"NAME\" }} with a variable that Traefik has: name a copy without it with --traefik-file"
                            .formatted(place));
        }
        return expanded;
    }

    /// Converts a YAML tree to plain maps, lists and strings.
    static Object toPlainObjects(Tree tree) {
        return switch (tree) {
            case Scalar scalar -> scalar.text();
            case Sequence sequence ->
                sequence.items().stream().map(TraefikDocument::toPlainObjects).toList();
            case Mapping mapping -> {
                Map<String, Object> members = new LinkedHashMap<>();
                mapping.entries().forEach((key, entry) -> members.put(key, toPlainObjects(entry.value())));
                yield members;
            }
        };
    }

    /// Returns a copy of nested maps with lowercase keys. Rejects keys that differ only in case.
    private Object lowercaseKeys(Object tree) {
        if (!(tree instanceof Map<?, ?> members)) {
            return tree;
        }
        Map<String, Object> lowered = new TreeMap<>();
        members.forEach((key, member) -> {
            if (lowered.put(key.toString().toLowerCase(Locale.ROOT), lowercaseKeys(member)) != null) {
                throw new IllegalArgumentException(
                        "%s has the key %s in two spellings: rename one".formatted(name, key));
            }
        });
        return lowered;
    }

    /// Flattens a subtree to the notation of Traefik's labels and flags: dotted keys and comma-separated lists.
    static Map<String, String> flatten(@Nullable Object part) {
        Map<String, String> options = new TreeMap<>();
        JsonObject.of(part).map().forEach((key, member) -> {
            if (member instanceof Map<?, ?> members && !members.isEmpty()) {
                flatten(member).forEach((below, text) -> options.put(key + "." + below, text));
            } else if (member instanceof List<?> elements) {
                options.put(key, elements.stream().map(String::valueOf).collect(Collectors.joining(",")));
            } else {
                options.put(
                        key,
                        member instanceof Map ? "true" : String.valueOf(member).strip());
            }
        });
        return options;
    }
}
