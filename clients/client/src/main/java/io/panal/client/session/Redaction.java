package io.panal.client.session;

import java.util.List;
import java.util.stream.Stream;

/// Says which values a printed diff leaves out, because it may end in a pipeline's log or on a shared screen.
public sealed interface Redaction {
    /// Leaves nothing out, because the user has asked for the values.
    Redaction NONE = Level.NONE;
    /// Leaves out what a stack's viewers do not see either: variables, commands, options, labels and configs.
    Redaction VARIABLES = Level.VARIABLES;
    /// Leaves out all texts but the names of objects, because any of them may have been decrypted.
    Redaction TEXTS = Level.TEXTS;

    /// The redactions that depend only on the place of a value.
    enum Level implements Redaction {
        /// See [Redaction#NONE].
        NONE,
        /// See [Redaction#VARIABLES].
        VARIABLES,
        /// See [Redaction#TEXTS].
        TEXTS
    }

    /// Leaves out what [#VARIABLES] does, except the new values that the user has typed into an editor.
    ///
    /// @param storedValues the values of the stack's stored variables, which the user has not typed
    record Untyped(List<String> storedValues) implements Redaction {
        /// Returns whether a new value, or a line of it, has no part of a stored one.
        public boolean isTyped(String text) {
            // A service's spec has `{{` in an escaped form.
            return storedValues.stream()
                    .flatMap(stored -> Stream.of(stored.split("\\R|\\{\\{", -1)))
                    .noneMatch(part -> !part.isBlank() && text.contains(part));
        }
    }
}
