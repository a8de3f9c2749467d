package io.panal.builder.dockerfile;

import java.util.concurrent.atomic.AtomicLong;
import tools.jackson.databind.JsonNode;

/// Limits the total size of the strings that a build creates, so that the build fails instead of the daemon. A few
/// Dockerfile lines can repeat a long variable, shell or base image any number of times. Thread-safe.
final class TextBudget {
    /// Limits the total length of the strings that one build creates from an untrusted Dockerfile.
    private static final int CHARACTERS_MAX = 4 << 20;
    /// The cost charged per string for object overhead, in characters.
    private static final int OVERHEAD_CHARACTERS = 32;

    /// The characters counted so far against the build's memory limit, including the overhead per string.
    private final AtomicLong spent = new AtomicLong();

    /// Counts a string against the build's memory limit for text, and returns the string.
    String spend(String text) throws BuildException {
        spend(1, text.length());
        return text;
    }

    /// Counts all keys and values of a JSON document against the build's memory limit for text.
    void spend(JsonNode document) throws BuildException {
        spend(1, document.isString() ? document.asString().length() : 0);
        for (String name : document.propertyNames()) {
            spend(0, name.length());
        }
        for (JsonNode part : document) {
            spend(part);
        }
    }

    /// Counts strings against the build's memory limit for text, and fails the build above the limit.
    ///
    /// @param texts the number of strings
    /// @param characters the total length of the strings
    void spend(long texts, long characters) throws BuildException {
        // Expanding variables does no IO, so nothing else would notice that the build has been cancelled.
        if (Thread.currentThread().isInterrupted()) {
            throw new BuildException("context canceled");
        }
        if (spent.addAndGet(texts * OVERHEAD_CHARACTERS + characters) > CHARACTERS_MAX) {
            throw new BuildException(
                    "the build's instructions, variables and settings are too long, more than %d characters together: put large values into files"
                            .formatted(CHARACTERS_MAX));
        }
    }
}
