package io.panal.compose.tree;

import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;
import java.util.SequencedMap;

/// Keys and their values, in the order of the file.
public record Mapping(Place place, SequencedMap<String, Entry> entries) implements Tree {
    /// A value, and the position of its key.
    public record Entry(Place place, Tree value) {}

    public Mapping {
        entries = Collections.unmodifiableSequencedMap(new LinkedHashMap<>(entries));
    }

    public static Mapping empty(Place place) {
        return new Mapping(place, Collections.emptyNavigableMap());
    }

    public static Mapping of(String key, Tree value) {
        return empty(value.place()).with(key, value);
    }

    public Optional<Tree> at(String key) {
        return Optional.ofNullable(entries.get(key)).map(Entry::value);
    }

    /// The text of a single value; empty if it is missing or null.
    public Optional<String> text(String key) {
        return at(key).filter(Scalar.class::isInstance)
                .map(Scalar.class::cast)
                .filter(scalar -> !scalar.isNull())
                .map(Scalar::text);
    }

    /// The mapping at a key; an empty one if there is none.
    public Mapping mappingAt(String key) {
        return at(key).filter(Mapping.class::isInstance)
                .map(Mapping.class::cast)
                .orElseGet(() -> empty(place));
    }

    /// The list at a key; empty if there is none.
    public List<Tree> items(String key) {
        return at(key).filter(Sequence.class::isInstance)
                .map(Sequence.class::cast)
                .map(Sequence::items)
                .orElse(List.of());
    }

    /// Adds or replaces a value.
    public Mapping with(String key, Tree value) {
        SequencedMap<String, Entry> more = new LinkedHashMap<>(entries);
        more.put(key, new Entry(value.place(), value));
        return new Mapping(place, more);
    }

    public Mapping without(String key) {
        if (!entries.containsKey(key)) {
            return this;
        }
        SequencedMap<String, Entry> fewer = new LinkedHashMap<>(entries);
        fewer.remove(key);
        return new Mapping(place, fewer);
    }
}
