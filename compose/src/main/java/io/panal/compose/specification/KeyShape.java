package io.panal.compose.specification;

import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;
import java.util.SequencedMap;

/// The structure of a key's value. It determines how values are checked, converted to their long form and merged.
public sealed interface KeyShape {
    /// A single value. A later file's value replaces an earlier one.
    ///
    /// @param choices the allowed values, where `*` stands for any rest of the text; if empty, all are allowed
    record Value(ValueKind kind, List<String> choices) implements KeyShape {
        public Value {
            choices = List.copyOf(choices);
        }
    }

    /// A mapping with the specification's keys, and any keys that begin with `x-`. Files are merged key by key.
    ///
    /// @param name the name in the words of the specification
    /// @param discriminator a key that must have the same value in both files; otherwise the later file's section
    ///     replaces the earlier one
    record Section(String name, SequencedMap<String, SpecificationKey> keys, Optional<String> discriminator)
            implements KeyShape {
        public Section {
            keys = Collections.unmodifiableSequencedMap(new LinkedHashMap<>(keys));
        }
    }

    /// A mapping with names that the user chooses. Files are merged name by name.
    record Names(KeyShape value) implements KeyShape {}

    /// A list.
    record Items(KeyShape item, MergeRule mergeRule) implements KeyShape {}

    /// A value that also has a short form.
    record WithShortForm(ShortForm form, KeyShape expandedShape) implements KeyShape {}

    /// Any value. A later file's value replaces an earlier one.
    record Anything() implements KeyShape {}

    /// How the lists of two files are merged.
    sealed interface MergeRule {
        /// Appends the later items, without repeating equal ones.
        record Appended() implements MergeRule {}

        /// Appends the later items. An item replaces an earlier one with the same values at these keys.
        record ByKeys(List<String> keys) implements MergeRule {
            public ByKeys {
                keys = List.copyOf(keys);
            }
        }

        /// The later list replaces the earlier one.
        record Replaced() implements MergeRule {}
    }

    /// The shape of the long form.
    default KeyShape longForm() {
        return this instanceof WithShortForm(ShortForm _, KeyShape written) ? written.longForm() : this;
    }
}
