package io.panal.web.lesson;

import java.util.Map;
import java.util.TreeMap;

/// A text in at least one language, keyed by language codes such as `en`.
public record LocalizedText(Map<String, String> byLanguage) {
    /// The language of texts without a language code, and the fallback for a missing translation.
    static final String DEFAULT_LANGUAGE = "en";

    public LocalizedText {
        byLanguage = Map.copyOf(byLanguage);
        if (byLanguage.isEmpty()) {
            throw new IllegalStateException("a text in no language");
        }
    }

    /// Wraps an English text without translations.
    static LocalizedText ofDefaultLanguage(String text) {
        return new LocalizedText(Map.of(DEFAULT_LANGUAGE, text));
    }

    /// Returns the text in the requested language, falling back to English and then to the alphabetically first
    /// language.
    public String inLanguage(String language) {
        String first = new TreeMap<>(byLanguage).firstEntry().getValue();
        return byLanguage.getOrDefault(language, byLanguage.getOrDefault(DEFAULT_LANGUAGE, first));
    }
}
