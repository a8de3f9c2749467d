package io.panal.compose.specification;

import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;
import java.util.SequencedMap;

/// The schema of a compose key's value, which determines how the value is validated, converted to the long syntax
/// and merged.
public sealed interface KeyShape {
    /// The schema of a scalar. A later file's value replaces the earlier value.
    ///
    /// @param choices the allowed values, in which a trailing `*` matches any suffix; if empty, all values are
    ///     allowed
    record Value(ValueKind kind, List<String> choices) implements KeyShape {
        public Value {
            choices = List.copyOf(choices);
        }
    }

    /// The schema of a mapping with fixed keys, plus any keys that begin with `x-`. Files are merged key by key.
    ///
    /// @param name the section's name in the specification
    /// @param discriminator a key that must have the same value in both files for a merge; otherwise the later
    ///     section replaces the earlier section
    record Section(String name, SequencedMap<String, SpecificationKey> keys, Optional<String> discriminator)
            implements KeyShape {
        public Section {
            keys = Collections.unmodifiableSequencedMap(new LinkedHashMap<>(keys));
        }
    }

    /// The schema of a mapping whose keys the user chooses, and whose values all have one shape. Files are merged
    /// key by key.
    record Names(KeyShape value) implements KeyShape {}

    /// The schema of a list: the shape of each item, and the rule for merging the lists of two files.
    record Items(KeyShape item, MergeRule mergeRule) implements KeyShape {}

    /// The schema of a value that also has a short syntax.
    ///
    /// @param expandedShape the schema of the value after the short syntax is expanded
    record WithShortForm(ShortForm form, KeyShape expandedShape) implements KeyShape {}

    /// The schema that accepts any value. A later file's scalar replaces the earlier value; mappings and lists are
    /// merged.
    record Anything() implements KeyShape {}

    /// The rule for merging a list that two compose files both define.
    sealed interface MergeRule {
        /// Appends the later file's items to the list, skipping duplicates.
        record Appended() implements MergeRule {}

        /// Appends the later file's items to the list. An item replaces an earlier item that has the same
        /// values at `keys`.
        record ByKeys(List<String> keys) implements MergeRule {
            public ByKeys {
                keys = List.copyOf(keys);
            }
        }

        /// Replaces the earlier file's list with the later file's list.
        record Replaced() implements MergeRule {}
    }

    /// Returns the schema of the long syntax; this schema if there is no short syntax.
    default KeyShape longForm() {
        return this instanceof WithShortForm(ShortForm _, KeyShape written) ? written.longForm() : this;
    }
}
