package io.panal.simulator;

import io.panal.core.model.Stored;
import io.panal.core.store.Kind;
import io.panal.core.store.View;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Replaces random IDs in command output with labels that are stable between runs: the first printed ID becomes
/// `id1`, and so on.
///
/// A label is padded to the length of the ID, so that columns keep their width.
final class StableIds {
    private static final Pattern ID = Pattern.compile("\\b[0-9a-z]{12}(?:[0-9a-z]{13})?\\b");
    private static final int SHORT_ID_LENGTH = 12;

    private final Map<String, String> fullIds = new TreeMap<>();
    private final Map<String, Integer> numbers = new TreeMap<>();

    /// Registers the full and the short ID of every object in the cluster state for replacement.
    void registerIds(View view) {
        for (Kind<?> kind : Kind.ALL) {
            for (Stored<?> object : view.table(kind).all()) {
                String id = object.id().value();
                fullIds.put(id, id);
                fullIds.put(id.substring(0, SHORT_ID_LENGTH), id);
            }
        }
    }

    String replaceIds(String text) {
        return ID.matcher(text).replaceAll(found -> {
            String id = fullIds.get(found.group());
            return Matcher.quoteReplacement(
                    id == null ? found.group() : label(id, found.group().length()));
        });
    }

    private String label(String id, int length) {
        int number = numbers.computeIfAbsent(id, _ -> numbers.size() + 1);
        String label = "id" + number;
        return label + ".".repeat(length - label.length());
    }
}
