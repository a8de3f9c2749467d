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
    static final KeyShape TEXT = value(ValueKind.TEXT);
    static final KeyShape BOOLEAN = value(ValueKind.BOOLEAN);
    static final KeyShape INTEGER = value(ValueKind.INTEGER);
    static final KeyShape COUNT = value(ValueKind.COUNT);
    static final KeyShape DECIMAL = value(ValueKind.DECIMAL);
    static final KeyShape BYTES = value(ValueKind.BYTES);
    static final KeyShape DURATION = value(ValueKind.DURATION);
    static final KeyShape MODE = value(ValueKind.MODE);
    static final KeyShape PATH = value(ValueKind.PATH);

    /// The schema of a list of strings.
    static final KeyShape TEXTS = items(TEXT);

    /// The schema of a list of strings that may be written as a single string.
    static final KeyShape ONE_OR_MORE = new WithShortForm(ShortForms.SINGLE_ITEM, TEXTS);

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

    static final KeyShape EXTRA_HOSTS = new WithShortForm(ShortForms.HOSTS, TEXTS);

    static final KeyShape ULIMITS = new Names(new WithShortForm(
            ShortForms.ULIMIT,
            section(
                    "ulimit",
                    SpecificationKey.requiredKey("soft", INTEGER),
                    SpecificationKey.requiredKey("hard", INTEGER))));

    private Shapes() {}

    static KeyShape value(ValueKind kind) {
        return new Value(kind, List.of());
    }

    static KeyShape oneOf(String... choices) {
        return new Value(ValueKind.TEXT, List.of(choices));
    }

    static KeyShape items(KeyShape item) {
        return new Items(item, new MergeRule.Appended());
    }

    /// Returns the schema of a list in which no two items have the same values at `keys`.
    static KeyShape uniqueItems(KeyShape item, String... keys) {
        return new Items(item, new MergeRule.ByKeys(List.of(keys)));
    }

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

    static SequencedMap<String, SpecificationKey> byName(List<SpecificationKey> keys) {
        SequencedMap<String, SpecificationKey> byName = new LinkedHashMap<>();
        keys.forEach(key -> byName.put(key.name(), key));
        return byName;
    }

    /// Returns the schema of a service's references to objects of the project: a list of names, or a map from each
    /// name to the service's `settings` for that object.
    static KeyShape referencesWith(Section settings) {
        return new WithShortForm(ShortForms.nameList(settings), new Names(settings));
    }
}
