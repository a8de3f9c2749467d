package io.panal.web.lesson;

import java.util.Map;
import java.util.TreeMap;

/// A text in one or several languages, by codes such as `en`; never empty.
public record LocalizedText(Map<String, String> byLanguage) {
    /// The language of courses that name none, and the default if a language is missing.
    static final String DEFAULT_LANGUAGE = "en";

    public LocalizedText {
        byLanguage = Map.copyOf(byLanguage);
        if (byLanguage.isEmpty()) {
            throw new IllegalStateException("a text in no language");
        }
    }

    static LocalizedText ofDefaultLanguage(String text) {
        return new LocalizedText(Map.of(DEFAULT_LANGUAGE, text));
    }

    /// The text in this language or, if missing, in another.
    public String inLanguage(String language) {
        String first = new TreeMap<>(byLanguage).firstEntry().getValue();
        return byLanguage.getOrDefault(language, byLanguage.getOrDefault(DEFAULT_LANGUAGE, first));
    }
}
