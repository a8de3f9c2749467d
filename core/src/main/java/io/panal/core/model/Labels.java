package io.panal.core.model;

import io.panal.core.setting.LabelPlace;
import java.util.AbstractMap;
import java.util.Collections;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// An immutable map of labels, sorted as the Engine API prints it, that keeps what [Settings] has made of it.
///
/// Copies of a spec share it, so the labels of an object in the view are parsed once, and none of that is stored.
final class Labels extends AbstractMap<String, String> {
    private final Map<String, String> entries;
    private final LabelPlace place;

    /// Parsed at the first use. Two threads may both do that: the results are equal, and their fields are final.
    private @Nullable Settings settings;

    /// Likewise for the secret that the swarm's labels name: each route needs it.
    private @Nullable ParsedSecret traefik;

    private record ParsedSecret(String data, Optional<TraefikFiles> files) {}

    private Labels(Map<String, String> texts, LabelPlace place) {
        this.entries = sortedCopy(texts);
        this.place = place;
    }

    static Labels of(Map<String, String> texts, LabelPlace place) {
        return texts instanceof Labels labels && labels.place == place ? labels : new Labels(texts, place);
    }

    /// For maps without settings.
    static Map<String, String> sortedCopy(Map<String, String> texts) {
        return texts.isEmpty() ? Map.of() : Collections.unmodifiableMap(new TreeMap<>(texts));
    }

    Optional<TraefikFiles> traefikFiles(String data) {
        ParsedSecret parsed = traefik;
        if (parsed == null || !parsed.data().equals(data)) {
            parsed = new ParsedSecret(data, TraefikFiles.parse(data));
            traefik = parsed;
        }
        return parsed.files();
    }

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
