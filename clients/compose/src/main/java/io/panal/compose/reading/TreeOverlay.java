package io.panal.compose.reading;

import io.panal.compose.specification.KeyShape;
import io.panal.compose.specification.SpecificationKey;
import io.panal.compose.specification.ValueKind;
import io.panal.compose.tree.Mapping;
import io.panal.compose.tree.Scalar;
import io.panal.compose.tree.Sequence;
import io.panal.compose.tree.Tree;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.SequencedMap;

/// Merges two compose trees in the long syntax, by the specification's merge rules. The later tree overrides the
/// earlier tree.
final class TreeOverlay {
    /// The schema for merging values that the specification does not describe, such as `x-` extensions.
    private static final KeyShape ANYTHING = new KeyShape.Anything();

    private TreeOverlay() {}

    /// Merges a later compose file's value over an earlier file's value, by the rule in the schema `shape`.
    static Tree merge(KeyShape shape, Tree earlier, Tree later) {
        boolean isNothing = later instanceof Scalar scalar && scalar.isNull();
        return switch (shape.longForm()) {
            case KeyShape.Value(ValueKind kind, List<String> _) ->
                isNothing && kind != ValueKind.VARIABLE ? earlier : later;
            case KeyShape.Items(KeyShape _, KeyShape.MergeRule.Replaced _) -> later;
            case KeyShape _ when isNothing -> earlier;
            case KeyShape.Items(KeyShape _, KeyShape.MergeRule joining) -> mergeLists(joining, earlier, later);
            case KeyShape.Names(KeyShape value) -> mergeMaps(value, earlier, later);
            case KeyShape.Section section -> mergeSections(section, earlier, later);
            case KeyShape.Anything _, KeyShape.WithShortForm _ -> mergeUntyped(earlier, later);
        };
    }

    /// Keeps only the last of the items with equal identifying keys, in a list that is merged by keys. Returns any
    /// other list unchanged.
    static List<Tree> deduplicate(KeyShape.MergeRule joining, List<Tree> items) {
        if (!(joining instanceof KeyShape.MergeRule.ByKeys(List<String> keys)) || items.size() < 2) {
            return items;
        }
        SequencedMap<Object, Tree> unique = new LinkedHashMap<>();
        for (Tree item : items) {
            unique.put(
                    item instanceof Mapping mapping
                            ? keys.stream()
                                    .map(key -> mapping.text(key).orElse(""))
                                    .toList()
                            : item,
                    item);
        }
        return new ArrayList<>(unique.values());
    }

    /// Appends the later file's list items to the earlier items, without duplicates.
    private static Tree mergeLists(KeyShape.MergeRule joining, Tree earlier, Tree later) {
        if (!(earlier instanceof Sequence first && later instanceof Sequence second)) {
            return later;
        }
        List<Tree> items = new ArrayList<>(first.items());
        for (Tree item : second.items()) {
            if (joining instanceof KeyShape.MergeRule.ByKeys
                    || items.stream().noneMatch(existing -> hasSameContent(existing, item))) {
                items.add(item);
            }
        }
        return new Sequence(second.place(), deduplicate(joining, items));
    }

    /// Returns whether two trees are equal, ignoring source positions and quoting.
    static boolean hasSameContent(Tree one, Tree other) {
        return switch (one) {
            case Scalar scalar ->
                other instanceof Scalar same && scalar.text().equals(same.text()) && scalar.isNull() == same.isNull();
            case Sequence sequence ->
                other instanceof Sequence same
                        && sequence.items().size() == same.items().size()
                        && hasSameItems(sequence.items(), same.items());
            case Mapping mapping ->
                other instanceof Mapping same
                        && mapping.entries().keySet().equals(same.entries().keySet())
                        && mapping.entries().keySet().stream().allMatch(key -> hasSameContentAt(key, mapping, same));
        };
    }

    /// Returns whether both mappings have `key` with equal values, ignoring source positions and quoting.
    private static boolean hasSameContentAt(String key, Mapping one, Mapping other) {
        return one.at(key)
                .flatMap(value -> other.at(key).map(same -> hasSameContent(value, same)))
                .orElse(false);
    }

    /// Returns whether two lists of the same length have equal items, ignoring source positions and quoting.
    private static boolean hasSameItems(List<Tree> items, List<Tree> others) {
        for (int i = 0; i < items.size(); i++) {
            if (!hasSameContent(items.get(i), others.get(i))) {
                return false;
            }
        }
        return true;
    }

    /// Merges values without a schema: mappings key by key, and lists by appending. Otherwise the later value
    /// wins.
    private static Tree mergeUntyped(Tree earlier, Tree later) {
        return later instanceof Mapping
                ? mergeMaps(ANYTHING, earlier, later)
                : mergeLists(new KeyShape.MergeRule.Appended(), earlier, later);
    }

    /// Merges two mappings with user-chosen keys, key by key.
    ///
    /// @param value the schema of every value
    private static Tree mergeMaps(KeyShape value, Tree earlier, Tree later) {
        if (!(earlier instanceof Mapping first && later instanceof Mapping second)) {
            return later;
        }
        SequencedMap<String, Mapping.Entry> joined = new LinkedHashMap<>(first.entries());
        second.entries()
                .forEach((name, entry) -> joined.merge(name, entry, (old, over) -> mergeEntries(value, old, over)));
        return new Mapping(first.place(), joined);
    }

    /// Merges two mappings with fixed keys, key by key. The later mapping wins entirely if the discriminator key,
    /// such as a logging `driver`, differs.
    private static Tree mergeSections(KeyShape.Section section, Tree earlier, Tree later) {
        if (!(earlier instanceof Mapping first && later instanceof Mapping second)) {
            return later;
        }
        boolean isOther = section.discriminator()
                .filter(key -> first.text(key).isPresent() && second.text(key).isPresent())
                .filter(key -> !first.text(key).equals(second.text(key)))
                .isPresent();
        if (isOther) {
            return second;
        }
        SequencedMap<String, Mapping.Entry> joined = new LinkedHashMap<>(first.entries());
        second.entries()
                .forEach((name, entry) -> joined.merge(name, entry, (old, over) -> {
                    SpecificationKey key = section.keys().get(name);
                    return mergeEntries(key == null ? ANYTHING : key.shape(), old, over);
                }));
        return new Mapping(first.place(), joined);
    }

    /// Merges the values that two compose files give to the same key.
    private static Mapping.Entry mergeEntries(KeyShape shape, Mapping.Entry earlier, Mapping.Entry later) {
        return new Mapping.Entry(later.place(), merge(shape, earlier.value(), later.value()));
    }
}
