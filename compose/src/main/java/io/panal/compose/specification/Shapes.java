package io.panal.compose.specification;

import io.panal.compose.specification.KeyShape.Items;
import io.panal.compose.specification.KeyShape.MergeRule;
import io.panal.compose.specification.KeyShape.Names;
import io.panal.compose.specification.KeyShape.Section;
import io.panal.compose.specification.KeyShape.WithShortForm;
import io.panal.compose.specification.KeyShape.Value;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;
import java.util.SequencedMap;

/// Shapes that many keys share.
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

    /// A list of texts.
    static final KeyShape TEXTS = items(TEXT);

    /// A list of texts, or a single text.
    static final KeyShape ONE_OR_MORE = new WithShortForm(ShortForms.SINGLE_ITEM, TEXTS);

    static final KeyShape PATHS = new WithShortForm(ShortForms.SINGLE_ITEM, items(PATH));

    /// A command and its arguments. A later file replaces the whole command, because a mixture of two would make
    /// no sense.
    static final KeyShape COMMAND = new WithShortForm(ShortForms.COMMAND_LINE, new Items(TEXT, new MergeRule.Replaced()));

    /// Texts with names that the user chooses, such as labels.
    static final KeyShape PAIRS = new WithShortForm(ShortForms.PAIRS, new Names(TEXT));

    /// Environment variables.
    static final KeyShape VARIABLES = new WithShortForm(ShortForms.PAIRS, new Names(value(ValueKind.VARIABLE)));

    static final KeyShape EXTRA_HOSTS = new WithShortForm(ShortForms.HOSTS, TEXTS);

    static final KeyShape ULIMITS = new Names(new WithShortForm(
            ShortForms.ULIMIT,
            section("ulimit", SpecificationKey.requiredKey("soft", INTEGER), SpecificationKey.requiredKey("hard", INTEGER))));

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

    /// A list in which no two items have the same values at these keys.
    static KeyShape uniqueItems(KeyShape item, String... keys) {
        return new Items(item, new MergeRule.ByKeys(List.of(keys)));
    }

    static Section section(String name, SpecificationKey... keys) {
        return new Section(name, byName(List.of(keys)), Optional.empty());
    }

    /// A section with its own keys and those of other sections.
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

    /// Names of a project's objects that a service uses, with the service's own settings for each.
    static KeyShape referencesWith(Section settings) {
        return new WithShortForm(ShortForms.nameList(settings), new Names(settings));
    }
}
