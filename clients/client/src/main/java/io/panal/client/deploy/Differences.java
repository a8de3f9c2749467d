package io.panal.client.deploy;

import io.panal.api.codec.PackedFiles;
import io.panal.api.model.Settings;
import io.panal.api.reason.DifferenceText;
import io.panal.api.text.ImageNames;
import io.panal.api.text.StackImageNames;
import io.panal.client.json.Json;
import io.panal.client.json.JsonObject;
import io.panal.client.session.Redaction;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// Formats diffs of service specs and configs as lines: `-` for a previous value, `+` for a new value.
final class Differences {
    /// The maximum number of diff lines shown for one config, or for added or removed ports.
    private static final int DIFF_LINES_MAX = 40;

    /// The compose keys whose values are never redacted, because the values are names of swarm objects.
    private static final List<String> NEVER_HIDDEN = List.of("image", "ports", "networks", "secrets", "configs");

    /// Matches the compose keys, other than labels, in which applications take passwords.
    private static final Pattern PASSWORD_KEYS =
            Pattern.compile("environment|command|entrypoint|healthcheck\\.Test|logging\\.Options\\..*");

    private static final Pattern LABEL = Pattern.compile("(?:deploy\\.)?labels\\.(.*)");

    /// The diff output so far, each line starting with `-` or `+`.
    private final List<String> lines = new ArrayList<>();

    private final Redaction redaction;

    private Differences(Redaction redaction) {
        this.redaction = redaction;
    }

    /// Returns the diff lines between two normalized service specs.
    static List<String> ofServices(JsonObject previous, JsonObject desired, Redaction redaction) {
        var comparison = new Differences(redaction);
        comparison.diffObjects("", previous, desired);
        return comparison.lines;
    }

    private void diffObjects(String path, JsonObject previous, JsonObject desired) {
        var names = new TreeSet<>(previous.map().keySet());
        names.addAll(desired.map().keySet());
        for (String name : names) {
            diffValues(
                    path.isEmpty() ? name : path + "." + name,
                    previous.map().get(name),
                    desired.map().get(name));
        }
    }

    /// Compares two values at a spec path recursively, and adds diff lines. Null means an absent field.
    private void diffValues(String path, @Nullable Object previous, @Nullable Object desired) {
        boolean isSaidElsewhere =
                path.endsWith("SecretID") || path.endsWith("ConfigID") || path.endsWith(StackImageNames.PROMOTED_LABEL);
        if (isSaidElsewhere || (previous == null ? desired == null : previous.equals(desired))) {
            return;
        }
        if (previous instanceof List || desired instanceof List) {
            diffLists(path, asList(previous), asList(desired));
        } else if ((previous == null || previous instanceof Map) && (desired == null || desired instanceof Map)) {
            diffObjects(path, JsonObject.of(previous), JsonObject.of(desired));
        } else if (previous instanceof String image && desired instanceof String next && path.endsWith(".Image")) {
            // Show digests only if the names are equal.
            boolean isMoved = ImageNames.withoutDigest(image).equals(ImageNames.withoutDigest(next));
            add("-", path, isMoved ? image : ImageNames.withoutDigest(image));
            add("+", path, isMoved ? next : ImageNames.withoutDigest(next));
        } else {
            add("-", path, previous);
            add("+", path, desired);
        }
    }

    /// Returns the value if a list, otherwise an empty list.
    static List<?> asList(@Nullable Object value) {
        return value instanceof List<?> elements ? elements : List.of();
    }

    private void diffLists(String path, List<?> previous, List<?> desired) {
        List<Object> removed = new ArrayList<>(previous);
        removed.removeAll(new HashSet<>(desired));
        List<Object> added = new ArrayList<>(desired);
        added.removeAll(new HashSet<>(previous));
        if (removed.isEmpty() && added.isEmpty()) {
            // Only the order differs.
            removed.add(previous);
            added.add(desired);
        }
        Set<String> addedTexts =
                added.stream().map(one -> ComposeNames.value(path, one)).collect(Collectors.toSet());
        boolean lookAlike = removed.stream().anyMatch(one -> addedTexts.contains(ComposeNames.value(path, one)));
        addElements("-", path, removed, lookAlike);
        addElements("+", path, added, lookAlike);
    }

    /// Adds a line for each element of a list, but only for the first ports of a large range.
    private void addElements(String sign, String path, List<Object> elements, boolean asJson) {
        int count = path.endsWith("EndpointSpec.Ports") ? Math.min(elements.size(), DIFF_LINES_MAX) : elements.size();
        elements.subList(0, count).forEach(one -> add(sign, path, asJson ? Json.plain(one) : one));
        if (count < elements.size()) {
            lines.add(sign + " " + DifferenceText.FURTHER_PORTS.format(elements.size() - count));
        }
    }

    /// Adds a diff line with the sign `-` or `+`, the compose key and the value. Skips a null value.
    private void add(String sign, String path, @Nullable Object value) {
        if (value != null) {
            lines.add(sign + " " + ComposeNames.key(path) + ": " + formatOrRedact(sign, path, value));
        }
    }

    /// Formats a spec value for a diff, or returns `(hidden)` for a possibly secret value when redaction is on.
    private String formatOrRedact(String sign, String path, Object value) {
        String key = ComposeNames.key(path);
        String text = ComposeNames.value(path, value);
        boolean isShown = value instanceof Number
                || value instanceof Boolean
                || switch (redaction) {
                    case Redaction.Level.NONE -> true;
                    case Redaction.Level.VARIABLES -> !mayHavePassword(key, text);
                    case Redaction.Level.TEXTS -> NEVER_HIDDEN.contains(key);
                    case Redaction.Untyped untyped ->
                        !mayHavePassword(key, text) || (sign.equals("+") && untyped.isTyped(value.toString()));
                };
        if (isShown) {
            return text;
        }
        boolean isVariable = key.equals("environment") && value instanceof String;
        return DifferenceText.HIDDEN_VALUE.format(isVariable ? text.substring(0, text.indexOf('=') + 1) : "");
    }

    private static boolean mayHavePassword(String key, String text) {
        Matcher label = LABEL.matcher(key);
        if (label.matches()) {
            return Settings.ALL.stream()
                    .noneMatch(setting -> setting.isVisible() && setting.key().equals(label.group(1)));
        }
        return PASSWORD_KEYS.matcher(key).matches() || (key.equals("volumes") && text.contains("\"DriverConfig\""));
    }

    /// Compares two versions of a config: the lines of a text, or the names of a directory's files.
    static List<String> ofContents(byte[] previous, byte[] desired, Redaction redaction) {
        if (PackedFiles.isPacked(previous) || PackedFiles.isPacked(desired)) {
            return truncate(ofFiles(entries(previous), entries(desired)));
        }
        if (redaction.equals(Redaction.VARIABLES) || redaction.equals(Redaction.TEXTS)) {
            return List.of(DifferenceText.HIDDEN_VALUE.format("~ content: "));
        }
        String old = new String(previous, StandardCharsets.UTF_8);
        String fresh = new String(desired, StandardCharsets.UTF_8);
        if ((old + fresh).indexOf(0) >= 0) {
            return List.of("~ " + DifferenceText.BINARY_CONTENT.format());
        }
        return truncate(ofTexts(old, fresh).stream()
                .map(line -> redaction instanceof Redaction.Untyped untyped
                                && (line.startsWith("-") || !untyped.isTyped(line))
                        ? DifferenceText.HIDDEN_VALUE.format(line.substring(0, 2))
                        : line)
                .toList());
    }

    /// Returns the files of a directory that is packed into a config, by path; empty for other content.
    private static Map<String, PackedFiles.Entry> entries(byte[] content) {
        Map<String, PackedFiles.Entry> entries = new TreeMap<>();
        for (PackedFiles.Entry entry :
                PackedFiles.of(content).map(PackedFiles::entries).orElse(List.of())) {
            entries.put(entry.path().isEmpty() ? "." : entry.path(), entry);
        }
        return entries;
    }

    /// Lists the paths that were added (`+`), removed (`-`) or changed (`~`) between two versions of a directory.
    private static List<String> ofFiles(
            Map<String, PackedFiles.Entry> previous, Map<String, PackedFiles.Entry> desired) {
        Map<String, String> signs = new TreeMap<>();
        previous.keySet().forEach(path -> signs.put(path, "- "));
        desired.forEach((path, entry) -> {
            PackedFiles.Entry old = previous.get(path);
            signs.put(path, old == null ? "+ " : old.isSameAs(entry) ? "" : "~ ");
        });
        signs.values().removeIf(String::isEmpty);
        return signs.entrySet().stream()
                .map(change -> change.getValue() + change.getKey())
                .toList();
    }

    /// Returns the removed and added lines of two texts, after dropping the common leading and trailing lines.
    private static List<String> ofTexts(String previous, String desired) {
        List<String> old = previous.lines().toList();
        List<String> fresh = desired.lines().toList();
        int start = 0;
        while (start < Math.min(old.size(), fresh.size()) && old.get(start).equals(fresh.get(start))) {
            start++;
        }
        int end = 0;
        while (end < Math.min(old.size(), fresh.size()) - start
                && old.get(old.size() - 1 - end).equals(fresh.get(fresh.size() - 1 - end))) {
            end++;
        }
        List<String> lines = new ArrayList<>();
        old.subList(start, old.size() - end).forEach(line -> lines.add("- " + line));
        fresh.subList(start, fresh.size() - end).forEach(line -> lines.add("+ " + line));
        return lines;
    }

    /// Cuts a diff after 40 lines, and appends the number of omitted lines.
    private static List<String> truncate(List<String> lines) {
        if (lines.size() <= DIFF_LINES_MAX) {
            return lines;
        }
        List<String> cut = new ArrayList<>(lines.subList(0, DIFF_LINES_MAX));
        cut.add("  " + DifferenceText.FURTHER_LINES.format(lines.size() - DIFF_LINES_MAX));
        return cut;
    }
}
