package io.panal.builder.dockerfile;

import java.util.concurrent.atomic.AtomicLong;
import tools.jackson.databind.JsonNode;

/// Limits the texts that a whole build creates, so that the build fails and not the daemon. A few lines can repeat a
/// long variable, shell or base image any number of times. Safe for concurrent use.
final class TextBudget {
    private static final int CHARACTERS_MAX = 4 << 20;
    /// What a text costs for the objects around it.
    private static final int OVERHEAD_CHARACTERS = 32;

    private final AtomicLong spent = new AtomicLong();

    /// Counts a text, and returns it.
    String spend(String text) throws BuildException {
        spend(1, text.length());
        return text;
    }

    /// Counts all names and values of a document.
    void spend(JsonNode document) throws BuildException {
        spend(1, document.isString() ? document.asString().length() : 0);
        for (String name : document.propertyNames()) {
            spend(0, name.length());
        }
        for (JsonNode part : document) {
            spend(part);
        }
    }

    /// @param characters the length of all these texts together
    void spend(long texts, long characters) throws BuildException {
        if (spent.addAndGet(texts * OVERHEAD_CHARACTERS + characters) > CHARACTERS_MAX) {
            throw new BuildException(
                    "the build's instructions, variables and settings are too long, more than %d characters together: put large values into files"
                            .formatted(CHARACTERS_MAX));
        }
    }
}
