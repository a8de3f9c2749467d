package io.panal.compose.stack;

import io.panal.api.reason.LabelText;
import io.panal.api.reason.PlanText;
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

/// A mapping in a compose project, with typed accessors that report invalid values with line numbers.
///
/// A key without a value counts as missing.
///
/// @param path the path of the mapping in the file
record ProjectPart(Mapping mapping, String path, PlanDiagnostics findings) {
    /// The spellings of true in a compose file.
    private static final List<String> TRUE = List.of("true", "yes", "on", "y");
    /// The spellings of false in a compose file.
    private static final List<String> FALSE = List.of("false", "no", "off", "n");

    /// Returns whether this compose mapping has a non-null value at `key`.
    boolean has(String key) {
        return value(key).isPresent();
    }

    /// Returns the source position of a key, or of this mapping if the key is missing.
    Place place(String key) {
        Mapping.Entry entry = mapping.entries().get(key);
        return entry == null ? mapping.place() : entry.place();
    }

    /// Reports an error at the position of this mapping, which causes the plan to be rejected.
    void reportError(String reason) {
        findings.addError(new Problem(mapping.place(), path, reason));
    }

    /// Reports an error at the line of `key`, which causes the plan to be rejected.
    void reportError(String key, String reason) {
        findings.addError(new Problem(place(key), pathOf(key), reason));
    }

    /// Reports a warning at the line of `key`.
    void warn(String key, String message) {
        findings.addWarning(new Problem(place(key), pathOf(key), message));
    }

    /// Returns the string at `key`; empty if missing. Reports an error for a list or mapping.
    Optional<String> text(String key) {
        return value(key).flatMap(tree -> requireScalar(tree, pathOf(key)).map(Scalar::text));
    }

    /// Returns the relative path at `key` as the user wrote the path; empty if missing or absolute.
    Optional<String> relativePath(String key) {
        return value(key)
                .flatMap(tree -> requireScalar(tree, pathOf(key)))
                .map(Scalar::relative)
                .filter(path -> !path.isEmpty());
    }

    /// Returns whether the boolean at `key` is true. A missing key counts as false.
    boolean isTrue(String key) {
        return flag(key).orElse(false);
    }

    /// Parses the boolean at `key`; empty if missing or invalid.
    Optional<Boolean> flag(String key) {
        return read(key, PlanText.TRUE_OR_FALSE.format(), text -> {
            String word = text.toLowerCase(Locale.ROOT);
            return TRUE.contains(word) || FALSE.contains(word) ? Optional.of(TRUE.contains(word)) : Optional.empty();
        });
    }

    /// Parses the integer at `key`; empty if missing or invalid.
    Optional<Long> number(String key) {
        return read(
                key,
                LabelText.VALUE_NUMBER.format(),
                text -> text.matches("-?[0-9]{1,18}") ? Optional.of(Long.parseLong(text)) : Optional.empty());
    }

    /// Parses the size at `key`, such as `64m`, into bytes; empty if missing or invalid.
    Optional<Long> size(String key) {
        return read(
                key,
                PlanText.A_SIZE_SUCH_AS.format(),
                text -> Units.parseBytes(text).filter(bytes -> bytes >= 0));
    }

    /// Parses the octal file permissions at `key`; empty if missing or invalid.
    Optional<Integer> fileMode(String key) {
        return read(key, PlanText.AN_OCTAL_NUMBER.format(), ProjectPart::parseOctal);
    }

    static Optional<Integer> parseOctal(String text) {
        return text.matches("[0-7]{1,5}") ? Optional.of(Integer.parseInt(text, 8)) : Optional.empty();
    }

    /// Parses the duration at `key`, such as `1m30s`; empty if missing or invalid.
    Optional<Duration> duration(String key) {
        return read(key, PlanText.A_TIME_SUCH_AS.format(), Units::parseDuration);
    }

    /// Parses the number of cores at `key` into billionths of a core; empty if missing or invalid.
    Optional<Long> nanoCpus(String key) {
        return read(
                key,
                PlanText.A_NUMBER_OF_CORES.format(),
                text -> text.matches("[0-9]{1,9}(\\.[0-9]{0,9})?")
                        ? Optional.of(new BigDecimal(text).movePointRight(9).longValue())
                        : Optional.empty());
    }

    /// Parses the scalar at `key`, and reports an error if the scalar is invalid. Returns empty if missing or
    /// invalid.
    ///
    /// @param expected a description of the valid values, for the error message
    /// @param parser a parser that returns empty for invalid input
    <T> Optional<T> read(String key, String expected, Function<String, Optional<T>> parser) {
        return text(key).flatMap(text -> {
            Optional<T> found = parser.apply(text);
            if (found.isEmpty()) {
                reportError(key, PlanText.TEXT_IS_NOT.format(text, expected));
            }
            return found;
        });
    }

    /// Parses the scalar at `key` as an element of `values`, and reports an error for any other string.
    ///
    /// @param spelling a function that returns a value's spelling in the compose file
    <E> Optional<E> choice(String key, List<E> values, Function<E, String> spelling) {
        String expected = values.stream().map(spelling).collect(Collectors.joining(" or "));
        return read(
                key,
                expected,
                text -> values.stream()
                        .filter(value -> spelling.apply(value).equals(text))
                        .findFirst());
    }

    /// Returns the strings in the list at `key`; an empty list if the key is missing.
    List<String> texts(String key) {
        List<String> texts = new ArrayList<>();
        for (Tree item : items(key)) {
            requireScalar(item, pathOf(key)).ifPresent(scalar -> texts.add(scalar.text()));
        }
        return texts;
    }

    /// Returns the mapping at `key` as a map of strings, in which null becomes an empty string.
    SequencedMap<String, String> stringMap(String key) {
        SequencedMap<String, String> pairs = new LinkedHashMap<>();
        values(key)
                .forEach((name, tree) -> requireScalar(tree, pathOf(key) + "." + name)
                        .ifPresent(scalar -> pairs.put(name, scalar.text())));
        return pairs;
    }

    /// Returns the mapping at `key` as `NAME=value` strings; only `NAME` for a null value.
    List<String> assignments(String key) {
        List<String> assignments = new ArrayList<>();
        values(key)
                .forEach((name, tree) -> requireScalar(tree, pathOf(key) + "." + name)
                        .ifPresent(scalar -> assignments.add(scalar.isNull() ? name : name + "=" + scalar.text())));
        return assignments;
    }

    /// Returns the nested mapping at `key`; an empty mapping if the key is missing.
    ProjectPart part(String key) {
        return value(key)
                .flatMap(tree -> requireMapping(tree, pathOf(key)))
                .orElseGet(
                        () -> new ProjectPart(new Mapping(place(key), new LinkedHashMap<>()), pathOf(key), findings));
    }

    /// Returns the mappings in the list at `key`; an empty list if the key is missing.
    List<ProjectPart> parts(String key) {
        List<ProjectPart> parts = new ArrayList<>();
        for (Tree item : items(key)) {
            requireMapping(item, "%s[%d]".formatted(pathOf(key), parts.size())).ifPresent(parts::add);
        }
        return parts;
    }

    /// Returns the mappings nested below `key`, by name. A null value becomes an empty mapping.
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

    /// Returns the entries of the nested mapping at `key`, by name.
    private SequencedMap<String, Tree> values(String key) {
        SequencedMap<String, Tree> values = new LinkedHashMap<>();
        part(key).mapping().entries().forEach((name, entry) -> values.put(name, entry.value()));
        return values;
    }

    /// Returns the items of the list at `key`. A single scalar counts as a list with one item.
    private List<Tree> items(String key) {
        return switch (value(key).orElse(null)) {
            case null -> List.of();
            case Sequence sequence -> sequence.items();
            case Scalar scalar -> List.of(scalar);
            case Mapping _ -> {
                reportError(key, PlanText.EXPECTED_LIST.format());
                yield List.of();
            }
        };
    }

    /// Returns the YAML node at `key`; empty if missing or null.
    private Optional<Tree> value(String key) {
        return mapping.at(key).filter(tree -> !(tree instanceof Scalar scalar && scalar.isNull()));
    }

    /// Returns the YAML node as a scalar, or reports an error and returns empty.
    private Optional<Scalar> requireScalar(Tree tree, String keyPath) {
        if (tree instanceof Scalar scalar) {
            return Optional.of(scalar);
        }
        findings.addError(new Problem(tree.place(), keyPath, PlanText.EXPECTED_SINGLE_VALUE.format()));
        return Optional.empty();
    }

    /// Returns the YAML node as a mapping, or reports an error and returns empty.
    private Optional<ProjectPart> requireMapping(Tree tree, String keyPath) {
        if (tree instanceof Mapping found) {
            return Optional.of(new ProjectPart(found, keyPath, findings));
        }
        findings.addError(new Problem(tree.place(), keyPath, PlanText.EXPECTED_MAPPING.format()));
        return Optional.empty();
    }

    /// Returns the key's full path for messages, such as `services.web.image`.
    private String pathOf(String key) {
        return path.isEmpty() ? key : path + "." + key;
    }
}
