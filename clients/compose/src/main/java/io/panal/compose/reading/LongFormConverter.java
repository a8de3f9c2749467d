package io.panal.compose.reading;

import io.panal.api.reason.ComposeText;
import io.panal.api.text.Suggestions;
import io.panal.compose.specification.KeyShape;
import io.panal.compose.specification.ShortForm;
import io.panal.compose.specification.SpecificationKey;
import io.panal.compose.specification.ValueForms;
import io.panal.compose.specification.ValueKind;
import io.panal.compose.tree.Mapping;
import io.panal.compose.tree.Place;
import io.panal.compose.tree.Scalar;
import io.panal.compose.tree.Sequence;
import io.panal.compose.tree.Tree;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;
import java.util.SequencedMap;

/// Validates the values of a compose file, and converts the values to the long syntax with absolute paths.
///
/// A key without a value stays null, because merging files needs the key. [Normalization] removes such keys later.
final class LongFormConverter {
    /// Provides the base directory for relative paths.
    private final ReadContext surroundings;
    /// Collects the errors and warnings for the user.
    private final Diagnostics findings;
    /// Adds default values to list items, which must be complete before files are merged.
    private final Normalization normalization;

    LongFormConverter(ReadContext surroundings, Diagnostics findings) {
        this.surroundings = surroundings;
        this.findings = findings;
        this.normalization = new Normalization(surroundings, findings);
    }

    /// Validates a value against the expected shape, and returns the long syntax. An invalid value is reported and
    /// returned unchanged.
    Tree convert(KeyShape shape, Tree input, KeyPath trail) {
        if (input instanceof Scalar scalar && scalar.isNull()) {
            return input;
        }
        return switch (shape) {
            case KeyShape.WithShortForm(var form, KeyShape longShape) ->
                form.expander()
                        .expand(input, new ShortFormReporter(findings, trail))
                        .map(tree -> convert(longShape, tree, trail))
                        .orElse(input);
            case KeyShape.Value value -> convertScalar(value, input, trail);
            case KeyShape.Section section -> convertSection(section, input, trail);
            case KeyShape.Names names -> convertMap(names, input, trail);
            case KeyShape.Items items -> convertList(items, input, trail);
            case KeyShape.Anything _ -> input;
        };
    }

    /// Forwards the errors and warnings of a short-syntax parser to [Diagnostics], with the key's path.
    private record ShortFormReporter(Diagnostics findings, KeyPath trail) implements ShortForm.Reporter {
        @Override
        public void error(Place place, String message) {
            findings.addError(place, trail, message);
        }

        @Override
        public void warn(Place place, String message) {
            findings.addWarning(place, trail, message);
        }
    }

    /// Validates a single value's type and allowed choices, and returns the canonical form. Makes paths absolute.
    private Tree convertScalar(KeyShape.Value value, Tree input, KeyPath trail) {
        if (!(input instanceof Scalar scalar)) {
            return reportInvalid(
                    input, trail, ComposeText.MUST_BE.format(value.kind().description()));
        }
        Optional<Scalar> known = ValueForms.normalize(value.kind(), scalar);
        if (known.isEmpty()) {
            return reportInvalid(
                    input, trail, ComposeText.MUST_BE_NOT.format(value.kind().description(), scalar.text()));
        }
        boolean isFree = value.choices().isEmpty() || scalar.text().isEmpty();
        if (!isFree && value.choices().stream().noneMatch(choice -> matchesChoice(choice, scalar.text()))) {
            String choices = String.join("`, `", value.choices());
            return reportInvalid(input, trail, ComposeText.MUST_BE_ONE_OF.format(choices, scalar.text()));
        }
        if (value.kind() == ValueKind.BOOLEAN && ValueForms.isLegacyBoolean(scalar.text())) {
            findings.addWarning(
                    scalar.place(),
                    trail,
                    ComposeText.OLD_BOOLEAN.format(scalar.text(), known.get().text()));
        }
        if (value.kind() == ValueKind.MODE && ValueForms.isAmbiguousMode(scalar)) {
            findings.addWarning(
                    scalar.place(),
                    trail,
                    ComposeText.DECIMAL_MODE.format(scalar.text(), known.get().text()));
        }
        return value.kind() == ValueKind.PATH || value.kind() == ValueKind.SOURCE
                ? resolvePath(value.kind(), known.get())
                : known.get();
    }

    /// Makes a path absolute, unless the value is a build context that names a Git repository, a service or a
    /// target.
    private Scalar resolvePath(ValueKind kind, Scalar scalar) {
        boolean isAddress = kind == ValueKind.SOURCE
                && (scalar.text().startsWith("git@")
                        || scalar.text().startsWith("github.com/")
                        || scalar.text().startsWith("service:")
                        || scalar.text().startsWith("target:"));
        return isAddress ? scalar : Scalar.ofString(scalar.place(), surroundings.resolvePath(scalar.text()));
    }

    /// Returns whether the text equals an allowed value, in which a trailing `*` matches one or more characters.
    private static boolean matchesChoice(String choice, String text) {
        return choice.endsWith("*")
                ? text.length() >= choice.length() && text.startsWith(choice.substring(0, choice.length() - 1))
                : choice.equals(text);
    }

    /// Converts a mapping with fixed keys, such as a service, to Compose's long syntax. Reports unknown keys other
    /// than `x-` extensions.
    private Tree convertSection(KeyShape.Section section, Tree input, KeyPath trail) {
        if (!(input instanceof Mapping mapping)) {
            return reportInvalid(
                    input,
                    trail,
                    ComposeText.NEEDS_KEYS.format(section.keys().firstEntry().getKey()));
        }
        SequencedMap<String, Mapping.Entry> converted = new LinkedHashMap<>();
        for (var entry : mapping.entries().entrySet()) {
            String name = entry.getKey();
            Place place = entry.getValue().place();
            Tree value = entry.getValue().value();
            SpecificationKey key = section.keys().get(name);
            if (key != null) {
                converted.put(name, new Mapping.Entry(place, convert(key.shape(), value, trail.at(name))));
            } else if (name.startsWith("x-")) {
                converted.put(name, entry.getValue());
            } else {
                String nearest =
                        Suggestions.forComposeMessage(name, section.keys().sequencedKeySet());
                findings.addError(place, trail.at(name), ComposeText.NOT_IN_SPECIFICATION.format() + nearest);
            }
        }
        return withAbsoluteBindPaths(new Mapping(mapping.place(), converted));
    }

    /// Resolves the two values that are paths only in certain cases: the source of a bind mount, and the device of
    /// a volume with `o: bind`.
    private Mapping withAbsoluteBindPaths(Mapping mapping) {
        if (mapping.text("type").filter("bind"::equals).isPresent()) {
            return withAbsolutePath(mapping, "source");
        }
        Mapping options = mapping.mappingAt("driver_opts");
        boolean isBound = List.of(options.text("o").orElse("").split(",", -1)).contains("bind");
        return isBound ? mapping.with("driver_opts", withAbsolutePath(options, "device")) : mapping;
    }

    /// Returns a copy in which the path at `key` is resolved against the compose file's directory.
    private Mapping withAbsolutePath(Mapping mapping, String key) {
        return mapping.text(key)
                .map(path -> mapping.with(
                        key,
                        new Scalar(
                                mapping.place(),
                                surroundings.resolvePath(path),
                                Scalar.Form.QUOTED,
                                path.startsWith("/") ? "" : path)))
                .orElse(mapping);
    }

    /// Converts a mapping with user-chosen keys, such as `services` or `labels`, to Compose's long syntax.
    private Tree convertMap(KeyShape.Names names, Tree input, KeyPath trail) {
        if (!(input instanceof Mapping mapping)) {
            return reportInvalid(input, trail, ComposeText.NEEDS_NAMES_AND_VALUES.format());
        }
        SequencedMap<String, Mapping.Entry> converted = new LinkedHashMap<>();
        for (var entry : mapping.entries().entrySet()) {
            Tree value = convert(names.value(), entry.getValue().value(), trail.at(entry.getKey()));
            converted.put(
                    entry.getKey(),
                    new Mapping.Entry(
                            entry.getValue().place(), replaceNull(names.value().longForm(), value)));
        }
        return new Mapping(mapping.place(), converted);
    }

    /// Replaces the null value of a map entry with an empty string, or with a section that has only defaults. An
    /// environment variable stays null.
    private static Tree replaceNull(KeyShape shape, Tree value) {
        boolean isNull = value instanceof Scalar scalar && scalar.isNull();
        boolean isVariable =
                shape instanceof KeyShape.Value(ValueKind kind, List<String> _) && kind == ValueKind.VARIABLE;
        if (!isNull || isVariable) {
            return value;
        }
        return shape instanceof KeyShape.Value ? Scalar.ofString(value.place(), "") : Mapping.empty(value.place());
    }

    /// Converts each list item to Compose's long syntax, adds defaults, and removes duplicates according to the
    /// list's merge rule.
    private Tree convertList(KeyShape.Items items, Tree input, KeyPath trail) {
        if (!(input instanceof Sequence sequence)) {
            return reportInvalid(input, trail, ComposeText.NEEDS_LIST.format());
        }
        List<Tree> converted = new ArrayList<>();
        for (Tree item : sequence.items()) {
            KeyPath below = trail.at(converted.size());
            Tree value = convert(items.item(), item, below);
            if (item instanceof Scalar scalar && scalar.isNull()) {
                findings.addError(item.place(), below, ComposeText.VALUE_IS_EMPTY.format());
            }
            // Items of lists are never merged with those of later files, so they are completed here. Joining lists
            // by key needs the default values.
            converted.add(normalization.normalize(items.item(), value, below));
        }
        return new Sequence(sequence.place(), TreeOverlay.deduplicate(items.mergeRule(), converted));
    }

    /// Reports an error at the position of `input`, and returns `input` unchanged.
    private Tree reportInvalid(Tree input, KeyPath trail, String message) {
        findings.addError(input.place(), trail, message);
        return input;
    }
}
