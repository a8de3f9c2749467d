package io.panal.client.deploy;

import io.panal.client.json.JsonObject;
import java.math.BigDecimal;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Copies fields of Engine API objects to the keys of a compose file, converting durations and sizes.
final class ComposeKeyWriter {
    private ComposeKeyWriter() {}

    /// Builds a section of a compose file from selected fields of an Engine API object.
    ///
    /// @param keys the whitespace-separated mappings from field to compose key, such as `Dir=working_dir`
    static JsonObject of(JsonObject from, String keys) {
        JsonObject written = JsonObject.empty();
        copy(from, written, keys);
        return written;
    }

    /// Copies Engine API fields to compose keys, converting durations and sizes.
    ///
    /// @param keys the whitespace-separated mappings, such as `Dir=working_dir`
    static void copy(JsonObject from, JsonObject to, String keys) {
        for (String pair : keys.split("\\s+", -1)) {
            String member = pair.substring(0, pair.indexOf('='));
            put(to, pair.substring(member.length() + 1), toComposeValue(member, from));
        }
    }

    /// Returns the Engine API field `member` in compose notation, such as `10s` for nanoseconds; null if absent.
    private static @Nullable Object toComposeValue(String member, JsonObject from) {
        if (from.at(member) instanceof Double share) {
            return BigDecimal.valueOf(share).stripTrailingZeros();
        }
        if (!(from.at(member) instanceof Long number)) {
            return from.at(member);
        }
        if (member.endsWith("NanoCPUs")) {
            return BigDecimal.valueOf(number, 9).stripTrailingZeros().toPlainString();
        }
        // The docker client takes the size of a tmpfs only as a number, and memory only as a text.
        if (member.endsWith("SizeBytes")) {
            return number;
        }
        if (member.endsWith("Bytes") && number % (1 << 20) != 0) {
            return number.toString();
        }
        String text = ComposeNames.value(member, number);
        return text.equals(number.toString()) ? number : text;
    }

    /// Sets a value at a dotted path, creating parent objects, unless the value is null or empty.
    static void put(JsonObject to, String path, @Nullable Object value) {
        if (value != null && !List.of("", List.of(), Map.of()).contains(value)) {
            int dot = path.lastIndexOf('.');
            (dot < 0 ? to : to.make(path.substring(0, dot))).put(path.substring(dot + 1), value);
        }
    }
}
