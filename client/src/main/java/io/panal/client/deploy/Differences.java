package io.panal.client.deploy;

import io.panal.client.json.Json;
import io.panal.client.json.JsonObject;
import io.panal.core.codec.PackedFiles;
import io.panal.core.text.ImageNames;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// Differences as lines: `-` for a former value, `+` for a new one.
final class Differences {
    private static final String IMAGE_LABEL = "Labels.com.docker.stack.image";
    private static final int MOST_LINES = 40;

    private final List<String> lines = new ArrayList<>();

    private Differences() {}

    /// Compares two canonical specifications.
    static List<String> ofServices(JsonObject former, JsonObject wanted) {
        var comparison = new Differences();
        comparison.members("", former, wanted);
        return comparison.lines;
    }

    private void members(String path, JsonObject former, JsonObject wanted) {
        var names = new TreeSet<>(former.map().keySet());
        names.addAll(wanted.map().keySet());
        for (String name : names) {
            value(
                    path.isEmpty() ? name : path + "." + name,
                    former.map().get(name),
                    wanted.map().get(name));
        }
    }

    private void value(String path, @Nullable Object former, @Nullable Object wanted) {
        boolean isSaidElsewhere = path.equals(IMAGE_LABEL) || path.endsWith("SecretID") || path.endsWith("ConfigID");
        if (isSaidElsewhere || (former == null ? wanted == null : former.equals(wanted))) {
            return;
        }
        if (former instanceof List || wanted instanceof List) {
            elements(path, elements(former), elements(wanted));
        } else if ((former == null || former instanceof Map) && (wanted == null || wanted instanceof Map)) {
            members(path, JsonObject.of(former), JsonObject.of(wanted));
        } else if (former instanceof String image && wanted instanceof String next && path.endsWith(".Image")) {
            // Show digests only if the names are equal.
            boolean isMoved = ImageNames.withoutDigest(image).equals(ImageNames.withoutDigest(next));
            add("-", path, isMoved ? image : ImageNames.withoutDigest(image));
            add("+", path, isMoved ? next : ImageNames.withoutDigest(next));
        } else {
            add("-", path, former);
            add("+", path, wanted);
        }
    }

    private static List<?> elements(@Nullable Object value) {
        return value instanceof List<?> elements ? elements : List.of();
    }

    private void elements(String path, List<?> former, List<?> wanted) {
        List<Object> gone = new ArrayList<>(former);
        gone.removeAll(wanted);
        List<Object> come = new ArrayList<>(wanted);
        come.removeAll(former);
        if (gone.isEmpty() && come.isEmpty()) {
            // Only the order differs.
            gone.add(former);
            come.add(wanted);
        }
        boolean lookAlike = gone.stream()
                .anyMatch(one -> come.stream()
                        .anyMatch(other -> ComposeNames.value(path, one).equals(ComposeNames.value(path, other))));
        for (Object one : gone) {
            add("-", path, lookAlike ? Json.plain(one) : one);
        }
        for (Object one : come) {
            add("+", path, lookAlike ? Json.plain(one) : one);
        }
    }

    private void add(String sign, String path, @Nullable Object value) {
        if (value != null) {
            lines.add(sign + " " + ComposeNames.key(path) + ": " + ComposeNames.value(path, value));
        }
    }

    /// Compares two versions of a config: the lines of a text, or the names of a directory's files.
    static List<String> ofContents(byte[] former, byte[] wanted) {
        if (PackedFiles.isPacked(former) || PackedFiles.isPacked(wanted)) {
            return cut(ofFiles(entries(former), entries(wanted)));
        }
        String old = new String(former, StandardCharsets.UTF_8);
        String fresh = new String(wanted, StandardCharsets.UTF_8);
        return (old + fresh).indexOf(0) < 0 ? cut(ofTexts(old, fresh)) : List.of("~ binary content");
    }

    private static Map<String, PackedFiles.Entry> entries(byte[] content) {
        Map<String, PackedFiles.Entry> entries = new TreeMap<>();
        for (PackedFiles.Entry entry :
                PackedFiles.of(content).map(PackedFiles::entries).orElse(List.of())) {
            entries.put(entry.path().isEmpty() ? "." : entry.path(), entry);
        }
        return entries;
    }

    private static List<String> ofFiles(Map<String, PackedFiles.Entry> former, Map<String, PackedFiles.Entry> wanted) {
        Map<String, String> signs = new TreeMap<>();
        former.keySet().forEach(path -> signs.put(path, "- "));
        wanted.forEach((path, entry) -> {
            PackedFiles.Entry old = former.get(path);
            signs.put(path, old == null ? "+ " : old.isSameAs(entry) ? "" : "~ ");
        });
        signs.values().removeIf(String::isEmpty);
        return signs.entrySet().stream()
                .map(each -> each.getValue() + each.getKey())
                .toList();
    }

    /// Compares two texts without their common beginning and end.
    private static List<String> ofTexts(String former, String wanted) {
        List<String> old = former.lines().toList();
        List<String> fresh = wanted.lines().toList();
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

    private static List<String> cut(List<String> lines) {
        if (lines.size() <= MOST_LINES) {
            return lines;
        }
        List<String> cut = new ArrayList<>(lines.subList(0, MOST_LINES));
        cut.add("  and " + (lines.size() - MOST_LINES) + " more lines");
        return cut;
    }
}
