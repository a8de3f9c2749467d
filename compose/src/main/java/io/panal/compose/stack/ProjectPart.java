package io.panal.compose.stack;

import io.panal.compose.specification.Units;
import io.panal.compose.tree.Mapping;
import io.panal.compose.tree.Place;
import io.panal.compose.tree.Problem;
import io.panal.compose.tree.Scalar;
import io.panal.compose.tree.Sequence;
import io.panal.compose.tree.Tree;
import java.math.BigDecimal;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.function.Function;
import java.util.stream.Collectors;

/// A mapping in the project, with methods that convert its values and report invalid ones with their lines.
///
/// A key without a value counts as missing.
///
/// @param path the path of the mapping in the file
record ProjectPart(Mapping mapping, String path, PlanDiagnostics findings) {
    private static final List<String> TRUE = List.of("true", "yes", "on", "y");
    private static final List<String> FALSE = List.of("false", "no", "off", "n");

    boolean has(String key) {
        return value(key).isPresent();
    }

    Place place(String key) {
        Mapping.Entry entry = mapping.entries().get(key);
        return entry == null ? mapping.place() : entry.place();
    }

    /// Reports an error of the whole mapping.
    void reportError(String reason) {
        findings.addError(new Problem(mapping.place(), path, reason));
    }

    /// Reports an error of a key.
    void reportError(String key, String reason) {
        findings.addError(new Problem(place(key), pathOf(key), reason));
    }

    /// Reports a warning about a key.
    void warn(String key, String message) {
        findings.addWarning(new Problem(place(key), pathOf(key), message));
    }

    Optional<String> text(String key) {
        return value(key).flatMap(tree -> requireScalar(tree, pathOf(key)).map(Scalar::text));
    }

    /// The path as it was typed; empty if it was absolute.
    Optional<String> relativePath(String key) {
        return value(key)
                .flatMap(tree -> requireScalar(tree, pathOf(key)))
                .map(Scalar::relative)
                .filter(path -> !path.isEmpty());
    }

    /// Whether the key is true; a missing key is false.
    boolean isTrue(String key) {
        return flag(key).orElse(false);
    }

    Optional<Boolean> flag(String key) {
        return read(key, "true or false", text -> {
            String word = text.toLowerCase(Locale.ROOT);
            return TRUE.contains(word) || FALSE.contains(word) ? Optional.of(TRUE.contains(word)) : Optional.empty();
        });
    }

    Optional<Long> number(String key) {
        return read(
                key,
                "a whole number",
                text -> text.matches("-?[0-9]{1,18}") ? Optional.of(Long.parseLong(text)) : Optional.empty());
    }

    /// A size in bytes.
    Optional<Long> size(String key) {
        return read(key, "a size such as 64m", text -> Units.parseBytes(text).filter(bytes -> bytes >= 0));
    }

    /// Permissions of a file.
    Optional<Integer> fileMode(String key) {
        return read(key, "an octal number such as 0440", ProjectPart::parseOctal);
    }

    static Optional<Integer> parseOctal(String text) {
        return text.matches("[0-7]{1,5}") ? Optional.of(Integer.parseInt(text, 8)) : Optional.empty();
    }

    Optional<Duration> duration(String key) {
        return read(key, "a time with a unit, such as 90s or 1m30s", Units::parseDuration);
    }

    /// An amount of CPU in billionths of a core.
    Optional<Long> nanoCpus(String key) {
        return read(
                key,
                "a number of cores such as 0.5",
                text -> text.matches("[0-9]{1,9}(\\.[0-9]{0,9})?")
                        ? Optional.of(new BigDecimal(text).movePointRight(9).longValue())
                        : Optional.empty());
    }

    /// @param expected the expected value, for the error message
    /// @param parser returns empty if the text is invalid
    <T> Optional<T> read(String key, String expected, Function<String, Optional<T>> parser) {
        return text(key).flatMap(text -> {
            Optional<T> found = parser.apply(text);
            if (found.isEmpty()) {
                reportError(key, "\"%s\" is not %s".formatted(text, expected));
            }
            return found;
        });
    }

    /// One of several values.
    ///
    /// @param spelling returns the word for a value in the file
    <E> Optional<E> choice(String key, List<E> values, Function<E, String> spelling) {
        String expected = values.stream().map(spelling).collect(Collectors.joining(" or "));
        return read(
                key,
                expected,
                text -> values.stream()
                        .filter(value -> spelling.apply(value).equals(text))
                        .findFirst());
    }

    List<String> texts(String key) {
        List<String> texts = new ArrayList<>();
        for (Tree item : items(key)) {
            requireScalar(item, pathOf(key)).ifPresent(scalar -> texts.add(scalar.text()));
        }
        return texts;
    }

    /// A map of texts; null becomes an empty text.
    SequencedMap<String, String> stringMap(String key) {
        SequencedMap<String, String> pairs = new LinkedHashMap<>();
        values(key)
                .forEach((name, tree) ->
                        requireScalar(tree, pathOf(key) + "." + name).ifPresent(scalar -> pairs.put(name, scalar.text())));
        return pairs;
    }

    /// `NAME=value` for each entry; only `NAME` if the value is null.
    List<String> assignments(String key) {
        List<String> assignments = new ArrayList<>();
        values(key)
                .forEach((name, tree) -> requireScalar(tree, pathOf(key) + "." + name)
                        .ifPresent(scalar -> assignments.add(scalar.isNull() ? name : name + "=" + scalar.text())));
        return assignments;
    }

    /// The mapping at a key; an empty one if the key is missing.
    ProjectPart part(String key) {
        return value(key)
                .flatMap(tree -> requireMapping(tree, pathOf(key)))
                .orElseGet(() -> new ProjectPart(new Mapping(place(key), new LinkedHashMap<>()), pathOf(key), findings));
    }

    /// The mappings of a list.
    List<ProjectPart> parts(String key) {
        List<ProjectPart> parts = new ArrayList<>();
        for (Tree item : items(key)) {
            requireMapping(item, "%s[%d]".formatted(pathOf(key), parts.size())).ifPresent(parts::add);
        }
        return parts;
    }

    /// The mappings inside a key, by name; null becomes an empty mapping.
    SequencedMap<String, ProjectPart> partsByName(String key) {
        SequencedMap<String, ProjectPart> named = new LinkedHashMap<>();
        values(key).forEach((name, tree) -> {
            String keyPath = pathOf(key) + "." + name;
            Tree filled = tree instanceof Scalar scalar && scalar.isNull()
                    ? new Mapping(part(key).place(name), new LinkedHashMap<>())
                    : tree;
            requireMapping(filled, keyPath).ifPresent(part -> named.put(name, part));
        });
        return named;
    }

    private SequencedMap<String, Tree> values(String key) {
        SequencedMap<String, Tree> values = new LinkedHashMap<>();
        part(key).mapping().entries().forEach((name, entry) -> values.put(name, entry.value()));
        return values;
    }

    private List<Tree> items(String key) {
        return switch (value(key).orElse(null)) {
            case null -> List.of();
            case Sequence sequence -> sequence.items();
            case Scalar scalar -> List.of(scalar);
            case Mapping _ -> {
                reportError(key, "expected a list, not a mapping");
                yield List.of();
            }
        };
    }

    private Optional<Tree> value(String key) {
        return mapping.at(key).filter(tree -> !(tree instanceof Scalar scalar && scalar.isNull()));
    }

    private Optional<Scalar> requireScalar(Tree tree, String keyPath) {
        if (tree instanceof Scalar scalar) {
            return Optional.of(scalar);
        }
        findings.addError(new Problem(tree.place(), keyPath, "expected a single value"));
        return Optional.empty();
    }

    private Optional<ProjectPart> requireMapping(Tree tree, String keyPath) {
        if (tree instanceof Mapping found) {
            return Optional.of(new ProjectPart(found, keyPath, findings));
        }
        findings.addError(new Problem(tree.place(), keyPath, "expected a mapping"));
        return Optional.empty();
    }

    private String pathOf(String key) {
        return path.isEmpty() ? key : path + "." + key;
    }
}
