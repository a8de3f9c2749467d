package io.panal.cli.command;

import java.io.PrintStream;
import java.util.Collection;
import java.util.Comparator;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Tracks decrypted secret values, and redacts these values from a command's output.
public final class HiddenValues {
    /// The text printed in place of a redacted secret.
    private static final String PLACEHOLDER = "(hidden)";

    /// The minimum length of a value that is redacted at every occurrence. Shorter values, such as `1`, occur
    /// inside many unrelated strings.
    private static final int SUBSTRING_LENGTH_MIN = 4;

    /// The strings to redact, longest first, because a secret may contain a shorter secret.
    private final Set<String> secrets =
            new TreeSet<>(Comparator.comparingInt(String::length).reversed().thenComparing(Comparator.naturalOrder()));

    /// Registers a secret for redaction, both whole and word by word. Output may contain only fragments, because
    /// commands are split into words and messages escape quotes.
    public void add(String value) {
        if (!value.isBlank()) {
            secrets.add(value);
        }
        Stream.of(value.split("[\\s\"'\\\\]+"))
                .filter(word -> word.length() >= SUBSTRING_LENGTH_MIN)
                .forEach(secrets::add);
    }

    /// Exempts names that the user already knows from redaction. Redacting such a name would reveal that a secret
    /// variable has that value.
    public void exempt(Collection<String> names) {
        names.forEach(secrets::remove);
    }

    /// Returns whether a compose file value contains a registered secret. A short secret counts only as a whole
    /// word.
    public boolean occursIn(String value) {
        return secrets.stream()
                .filter(value::contains)
                .anyMatch(text -> text.length() >= SUBSTRING_LENGTH_MIN
                        || Pattern.compile("(?<!\\p{Alnum})" + Pattern.quote(text) + "(?!\\p{Alnum})")
                                .matcher(value)
                                .find());
    }

    /// Replaces each registered secret in a message with `(hidden)`. A short secret is replaced only where quoted.
    public String mask(String message) {
        String masked = message;
        for (String text : secrets) {
            masked = text.length() >= SUBSTRING_LENGTH_MIN
                    ? masked.replace(text, PLACEHOLDER)
                    : masked.replace('"' + text + '"', PLACEHOLDER).replace('`' + text + '`', PLACEHOLDER);
        }
        return masked;
    }

    /// Returns a stream that redacts secrets from printed strings. Raw bytes pass through unchanged.
    PrintStream wrap(PrintStream stream) {
        return new PrintStream(stream, false, stream.charset()) {
            @Override
            public void print(@Nullable String text) {
                super.print(mask(String.valueOf(text)));
            }
        };
    }
}
