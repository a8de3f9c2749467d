package io.panal.simulator;

import io.panal.api.model.Stored;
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
    /// Matches a short (12 characters) or full (25 characters) swarm object ID in command output.
    private static final Pattern ID = Pattern.compile("\\b[0-9a-z]{12}(?:[0-9a-z]{13})?\\b");
    private static final int SHORT_ID_LENGTH = 12;

    /// Maps the short and the full ID of each known swarm object to the full ID.
    private final Map<String, String> fullIds = new TreeMap<>();
    /// Maps each random ID to the sequence number that replaces the ID in the output, such as 1 for `id1`.
    private final Map<String, Integer> numbers = new TreeMap<>();

    /// Collects the random IDs to replace with stable labels in command output: the full and the short ID of every
    /// object in the cluster state.
    void registerIds(View view) {
        for (Kind<?> kind : Kind.ALL) {
            for (Stored<?> object : view.table(kind).all()) {
                String id = object.id().value();
                fullIds.put(id, id);
                fullIds.put(id.substring(0, SHORT_ID_LENGTH), id);
            }
        }
    }

    /// Replaces each known object ID in command output with a placeholder that is stable between runs.
    String replaceIds(String text) {
        return ID.matcher(text).replaceAll(found -> {
            String id = fullIds.get(found.group());
            return Matcher.quoteReplacement(
                    id == null ? found.group() : label(id, found.group().length()));
        });
    }

    /// Returns an ID's placeholder, such as `id1`, padded with dots to `length`.
    private String label(String id, int length) {
        int number = numbers.computeIfAbsent(id, _ -> numbers.size() + 1);
        String label = "id" + number;
        return label + ".".repeat(length - label.length());
    }
}
