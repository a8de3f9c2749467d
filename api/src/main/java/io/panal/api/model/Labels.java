package io.panal.api.model;

import io.panal.api.setting.LabelPlace;
import java.util.AbstractMap;
import java.util.Collections;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// An immutable map of labels, sorted as in the Engine API's output, that caches the parsed [Settings].
///
/// Copies of a spec share the map, so the labels of an object in the cluster state are parsed only once. The cache
/// is never stored.
final class Labels extends AbstractMap<String, String> {
    /// The raw label keys and values, immutable and sorted by key.
    private final Map<String, String> entries;
    /// The kind of object that has these labels, which determines the valid `io.panal.*` keys.
    private final LabelPlace place;

    /// Caches the settings, parsed at first use. A race between two threads is harmless: the results are equal and
    /// have only final fields.
    private @Nullable Settings settings;

    /// Caches the parsed Traefik secret that the swarm's labels name, because each route needs the result. A race
    /// between two threads is harmless.
    private @Nullable ParsedSecret traefik;

    /// A cache entry: a secret's content with the Traefik configuration parsed from that content.
    private record ParsedSecret(String data, Optional<TraefikFiles> files) {}

    private Labels(Map<String, String> texts, LabelPlace place) {
        this.entries = sortedCopy(texts);
        this.place = place;
    }

    /// Returns an immutable label map for the kind of object named by `place`. Reuses `texts` and the cached
    /// settings if `texts` is already such a map.
    static Labels of(Map<String, String> texts, LabelPlace place) {
        return texts instanceof Labels labels && labels.place == place ? labels : new Labels(texts, place);
    }

    /// Returns an immutable copy sorted by key, for maps that contain no Panal settings.
    static Map<String, String> sortedCopy(Map<String, String> texts) {
        return texts.isEmpty() ? Map.of() : Collections.unmodifiableMap(new TreeMap<>(texts));
    }

    /// Parses the Traefik configuration in a secret's content, and caches the last result. Returns empty for other
    /// content.
    Optional<TraefikFiles> traefikFiles(String data) {
        ParsedSecret parsed = traefik;
        if (parsed == null || !parsed.data().equals(data)) {
            parsed = new ParsedSecret(data, TraefikFiles.parse(data));
            traefik = parsed;
        }
        return parsed.files();
    }

    /// Returns the typed values of the `io.panal.*` labels, parsed on first use.
    Settings settings() {
        Settings parsed = settings;
        if (parsed == null) {
            parsed = new Settings(entries, place);
            settings = parsed;
        }
        return parsed;
    }

    @Override
    public Set<Map.Entry<String, String>> entrySet() {
        return entries.entrySet();
    }

    @Override
    public @Nullable String get(Object key) {
        return entries.get(key);
    }

    @Override
    public boolean containsKey(Object key) {
        return entries.containsKey(key);
    }
}
