package io.panal.compose.tree;

import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;
import java.util.SequencedMap;

/// An immutable YAML mapping, with the entries in file order.
public record Mapping(Place place, SequencedMap<String, Entry> entries) implements Tree {
    /// A value in a YAML mapping, with the source position of the value's key.
    public record Entry(Place place, Tree value) {}

    public Mapping {
        entries = Collections.unmodifiableSequencedMap(new LinkedHashMap<>(entries));
    }

    /// Returns a mapping without entries, located at `place`.
    public static Mapping empty(Place place) {
        return new Mapping(place, Collections.emptyNavigableMap());
    }

    /// Returns a mapping with a single entry, located at the value's position.
    public static Mapping of(String key, Tree value) {
        return empty(value.place()).with(key, value);
    }

    /// Returns the value of a key; empty if the key is absent.
    public Optional<Tree> at(String key) {
        return Optional.ofNullable(entries.get(key)).map(Entry::value);
    }

    /// Returns the text of the scalar at `key`; empty if the value is absent, null or not a scalar.
    public Optional<String> text(String key) {
        return at(key).filter(Scalar.class::isInstance)
                .map(Scalar.class::cast)
                .filter(scalar -> !scalar.isNull())
                .map(Scalar::text);
    }

    /// Returns the nested mapping at `key`; an empty mapping if the value is absent or not a mapping.
    public Mapping mappingAt(String key) {
        return at(key).filter(Mapping.class::isInstance)
                .map(Mapping.class::cast)
                .orElseGet(() -> empty(place));
    }

    /// Returns the items of the list at `key`; an empty list if the value is absent or not a list.
    public List<Tree> items(String key) {
        return at(key).filter(Sequence.class::isInstance)
                .map(Sequence.class::cast)
                .map(Sequence::items)
                .orElse(List.of());
    }

    /// Returns a copy in which `key` is added or replaced.
    public Mapping with(String key, Tree value) {
        SequencedMap<String, Entry> more = new LinkedHashMap<>(entries);
        more.put(key, new Entry(value.place(), value));
        return new Mapping(place, more);
    }

    /// Returns a copy without `key`; this mapping if the key is absent.
    public Mapping without(String key) {
        if (!entries.containsKey(key)) {
            return this;
        }
        SequencedMap<String, Entry> fewer = new LinkedHashMap<>(entries);
        fewer.remove(key);
        return new Mapping(place, fewer);
    }
}
