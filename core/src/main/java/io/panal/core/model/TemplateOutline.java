package io.panal.core.model;

import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.Map;

/// The placeholders of a [FileTemplate], from which its size for any task follows without another pass over it.
///
/// @param textBytes the bytes outside of placeholders, before base 64
/// @param placeholders how often each text between braces occurs, in the order of the first occurrences
public record TemplateOutline(long textBytes, Map<String, Integer> placeholders) {
    /// Reads a template in one pass.
    ///
    /// @param data the template in base 64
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
