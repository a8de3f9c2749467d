package io.panal.api.model;

import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.Map;

/// A summary of a [FileTemplate], from which the expanded size for any task can be computed without scanning the
/// template again.
///
/// @param textBytes the number of bytes outside of placeholders, before Base64 encoding
/// @param placeholders the number of occurrences of each placeholder, in order of first occurrence
public record TemplateOutline(long textBytes, Map<String, Integer> placeholders) {
    /// Counts the placeholders and literal bytes of a template in a single pass.
    ///
    /// @param data the template in Base64
    public static TemplateOutline parse(String data) {
        byte[] bytes = Base64.getDecoder().decode(data);
        String text = new String(bytes, StandardCharsets.UTF_8);
        Map<String, Integer> placeholders = new LinkedHashMap<>();
        // Invalid UTF-8 grows when it is decoded.
        long textBytes = text.getBytes(StandardCharsets.UTF_8).length;
        int open = text.indexOf("{{");
        while (open >= 0) {
            int close = text.indexOf("}}", open);
            if (close < 0) {
                break;
            }
            placeholders.merge(text.substring(open + 2, close).strip(), 1, Integer::sum);
            textBytes -= close + 2 - open;
            open = text.indexOf("{{", close + 2);
        }
        return new TemplateOutline(textBytes, Collections.unmodifiableMap(placeholders));
    }
}
