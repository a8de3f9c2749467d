package io.panal.compose.specification;

import io.panal.compose.specification.KeyShape.Items;
import io.panal.compose.specification.KeyShape.MergeRule;
import io.panal.compose.specification.KeyShape.Names;
import io.panal.compose.specification.KeyShape.Section;
import io.panal.compose.specification.KeyShape.Value;
import io.panal.compose.specification.KeyShape.WithShortForm;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;
import java.util.SequencedMap;

/// The value schemas that many compose keys share, and factories for building schemas.
final class Shapes {
    /// The schema of a string in a compose file.
    static final KeyShape TEXT = value(ValueKind.TEXT);
    /// The schema of `true` or `false` in a compose file.
    static final KeyShape BOOLEAN = value(ValueKind.BOOLEAN);
    /// The schema of a whole number in a compose file.
    static final KeyShape INTEGER = value(ValueKind.INTEGER);
    /// The schema of a device count: a whole number or `all`.
    static final KeyShape COUNT = value(ValueKind.COUNT);
    /// The schema of a number such as `0.5`.
    static final KeyShape DECIMAL = value(ValueKind.DECIMAL);
    /// The schema of a size such as `64m`.
    static final KeyShape BYTES = value(ValueKind.BYTES);
    /// The schema of a duration such as `1m30s`.
    static final KeyShape DURATION = value(ValueKind.DURATION);
    /// The schema of file permissions such as `0440`.
    static final KeyShape MODE = value(ValueKind.MODE);
    /// The schema of a file path, absolute or relative to the project directory.
    static final KeyShape PATH = value(ValueKind.PATH);

    /// The schema of a list of strings.
    static final KeyShape TEXTS = items(TEXT);

    /// The schema of a list of strings that may be written as a single string.
    static final KeyShape ONE_OR_MORE = new WithShortForm(ShortForms.SINGLE_ITEM, TEXTS);

    /// The schema of a list of file paths that may be written as a single path.
    static final KeyShape PATHS = new WithShortForm(ShortForms.SINGLE_ITEM, items(PATH));

    /// The schema of a command with arguments. A later file replaces the whole command, because a mixture of two
    /// commands would make no sense.
    static final KeyShape COMMAND =
            new WithShortForm(ShortForms.COMMAND_LINE, new Items(TEXT, new MergeRule.Replaced()));

    /// The schema of a string map with user-defined keys, such as labels, which may be written as a list of
    /// `NAME=VALUE`.
    static final KeyShape PAIRS = new WithShortForm(ShortForms.PAIRS, new Names(TEXT));

    /// The schema of environment variables, written as a map or as a list of `NAME=VALUE`.
    static final KeyShape VARIABLES = new WithShortForm(ShortForms.PAIRS, new Names(value(ValueKind.VARIABLE)));

    /// The schema of the compose key `extra_hosts`, written as a list or a map.
    static final KeyShape EXTRA_HOSTS = new WithShortForm(ShortForms.HOSTS, TEXTS);

    /// The schema of the compose key `ulimits`: a soft and a hard limit for each name.
    static final KeyShape ULIMITS = new Names(new WithShortForm(
            ShortForms.ULIMIT,
            section(
                    "ulimit",
                    SpecificationKey.requiredKey("soft", INTEGER),
                    SpecificationKey.requiredKey("hard", INTEGER))));

    private Shapes() {}

    /// Returns the schema of a scalar of the given type.
    static KeyShape value(ValueKind kind) {
        return new Value(kind, List.of());
    }

    /// Returns the schema of a string that is restricted to `choices`.
    static KeyShape oneOf(String... choices) {
        return new Value(ValueKind.TEXT, List.of(choices));
    }

    /// Returns the schema of a list to which later compose files append.
    static KeyShape items(KeyShape item) {
        return new Items(item, new MergeRule.Appended());
    }

    /// Returns the schema of a list in which no two items have the same values at `keys`.
    static KeyShape uniqueItems(KeyShape item, String... keys) {
        return new Items(item, new MergeRule.ByKeys(List.of(keys)));
    }

    /// Returns the schema of a mapping with a fixed set of keys.
    static Section section(String name, SpecificationKey... keys) {
        return new Section(name, byName(List.of(keys)), Optional.empty());
    }

    /// Returns the schema of a section that inherits the keys of `others`, and adds `keys`.
    static Section section(String name, List<Section> others, SpecificationKey... keys) {
        SequencedMap<String, SpecificationKey> all = new LinkedHashMap<>();
        others.forEach(other -> all.putAll(other.keys()));
        all.putAll(byName(List.of(keys)));
        return new Section(name, all, Optional.empty());
    }

    /// Indexes the definitions of compose keys by name, keeping the order.
    static SequencedMap<String, SpecificationKey> byName(List<SpecificationKey> keys) {
        SequencedMap<String, SpecificationKey> byName = new LinkedHashMap<>();
        keys.forEach(key -> byName.put(key.name(), key));
        return byName;
    }

    /// Returns the schema of a key such as `networks` or `depends_on`: a list of names, or a map from each name to
    /// `settings`.
    static KeyShape referencesWith(Section settings) {
        return new WithShortForm(ShortForms.nameList(settings), new Names(settings));
    }
}
