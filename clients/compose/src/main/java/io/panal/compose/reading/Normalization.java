package io.panal.compose.reading;

import io.panal.api.reason.ComposeText;
import io.panal.compose.specification.KeyShape;
import io.panal.compose.specification.SpecificationKey;
import io.panal.compose.specification.ValueForms;
import io.panal.compose.specification.ValueKind;
import io.panal.compose.tree.Mapping;
import io.panal.compose.tree.Place;
import io.panal.compose.tree.Scalar;
import io.panal.compose.tree.Tree;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;
import java.util.SequencedMap;

/// Normalizes a compose project: removes keys without a value, adds defaults, and reports missing required keys.
///
/// Runs after all files are merged, because a later file may add keys that an earlier file lacks.
final class Normalization {
    /// Provides the environment variables, and the base directory for relative paths.
    private final ReadContext surroundings;
    /// Collects the errors and warnings for the user.
    private final Diagnostics findings;
    /// The number of YAML values visited so far, to reject an oversized project.
    private long valueCount;

    Normalization(ReadContext surroundings, Diagnostics findings) {
        this.surroundings = surroundings;
        this.findings = findings;
    }

    /// Returns the compose tree with unset keys removed and defaults added, and reports missing required keys.
    Tree normalize(KeyShape shape, Tree tree, KeyPath trail) {
        if (++valueCount > YamlDocuments.VALUES_MAX) {
            findings.addError(
                    new Place(tree.place().file(), 1, 1),
                    KeyPath.of(),
                    ComposeText.TOO_MANY_EXTENDED_VALUES.format("%,d".formatted(YamlDocuments.VALUES_MAX)));
            return tree;
        }
        return switch (shape.longForm()) {
            case KeyShape.Section section
            when tree instanceof Mapping mapping -> normalizeSection(section, mapping, trail);
            case KeyShape.Names(KeyShape value)
            when tree instanceof Mapping mapping -> normalizeMap(value, mapping, trail);
            case KeyShape.Section _, KeyShape.Names _ -> tree;
            case KeyShape.Value _, KeyShape.Items _, KeyShape.Anything _, KeyShape.WithShortForm _ -> tree;
        };
    }

    /// Adds defaults to each value of a mapping with user-chosen keys. Fills variables without a value from the
    /// client's environment.
    private Tree normalizeMap(KeyShape value, Mapping mapping, KeyPath trail) {
        if (value.longForm() instanceof KeyShape.Value(ValueKind kind, List<String> _)) {
            valueCount += mapping.entries().size();
            return kind == ValueKind.VARIABLE ? fillFromEnvironment(mapping) : mapping;
        }
        SequencedMap<String, Mapping.Entry> complete = new LinkedHashMap<>();
        for (var entry : mapping.entries().entrySet()) {
            complete.put(
                    entry.getKey(),
                    new Mapping.Entry(
                            entry.getValue().place(),
                            normalize(value, entry.getValue().value(), trail.at(entry.getKey()))));
        }
        return new Mapping(mapping.place(), complete);
    }

    /// Fills each variable without a value from the client's environment. A variable that is unset there stays
    /// null.
    private Mapping fillFromEnvironment(Mapping mapping) {
        SequencedMap<String, Mapping.Entry> known = new LinkedHashMap<>(mapping.entries());
        known.replaceAll((name, entry) -> entry.value() instanceof Scalar scalar && scalar.isNull()
                ? surroundings
                        .variable(name)
                        .map(value -> new Mapping.Entry(entry.place(), Scalar.ofString(scalar.place(), value)))
                        .orElse(entry)
                : entry);
        return new Mapping(mapping.place(), known);
    }

    /// Normalizes a compose section with a fixed schema, such as a service. Removes keys without a value, adds
    /// defaults, and reports missing required keys.
    private Tree normalizeSection(KeyShape.Section section, Mapping mapping, KeyPath trail) {
        SequencedMap<String, Mapping.Entry> complete = new LinkedHashMap<>();
        for (var entry : mapping.entries().entrySet()) {
            Tree value = entry.getValue().value();
            SpecificationKey key = section.keys().get(entry.getKey());
            if (key == null) {
                complete.put(entry.getKey(), entry.getValue());
            } else if (!isUnset(key, value)) {
                complete.put(
                        entry.getKey(),
                        new Mapping.Entry(
                                entry.getValue().place(), normalize(key.shape(), value, trail.at(entry.getKey()))));
            }
        }
        for (SpecificationKey key : section.keys().values()) {
            if (!complete.containsKey(key.name())) {
                onMissingKey(key, mapping, trail).ifPresent(value -> complete.put(key.name(), value));
            }
        }
        return new Mapping(mapping.place(), complete);
    }

    /// Returns whether a compose key counts as absent: the value is null, or an empty string for a text key.
    private static boolean isUnset(SpecificationKey key, Tree value) {
        boolean isText =
                key.shape() instanceof KeyShape.Value(ValueKind kind, List<String> _) && kind == ValueKind.TEXT;
        return value instanceof Scalar scalar
                && (scalar.isNull() || (isText && scalar.text().isEmpty()));
    }

    /// Reports an absent key if required, and returns the key's default entry, if any.
    private Optional<Mapping.Entry> onMissingKey(SpecificationKey key, Mapping mapping, KeyPath trail) {
        if (key.isRequired()) {
            findings.addError(mapping.place(), trail, ComposeText.LACKS_KEY.format(key.name()));
        }
        return key.defaultValue()
                .flatMap(otherwise -> defaultValue(key, otherwise, mapping))
                .map(value -> new Mapping.Entry(mapping.place(), value));
    }

    /// Builds a key's default value from a template, in which a trailing `{name}` stands for the value of a
    /// sibling key.
    private Optional<Tree> defaultValue(SpecificationKey key, String template, Mapping mapping) {
        Place place = mapping.place();
        int brace = template.indexOf('{');
        String text = brace < 0
                ? template
                : template.substring(0, brace)
                        + mapping.text(template.substring(brace + 1, template.length() - 1))
                                .orElse("");
        if (!(key.shape() instanceof KeyShape.Value(ValueKind kind, List<String> _))) {
            throw new IllegalStateException("only a single value may be a default: " + key);
        }
        return kind == ValueKind.SOURCE
                ? Optional.of(Scalar.ofString(place, surroundings.resolvePath(text)))
                : ValueForms.normalize(kind, Scalar.ofPlain(place, text)).map(Tree.class::cast);
    }
}
