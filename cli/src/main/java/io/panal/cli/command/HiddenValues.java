package io.panal.cli.command;

import java.io.PrintStream;
import java.util.Collection;
import java.util.Comparator;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Decrypted values, which a command does not print.
public final class HiddenValues {
    private static final String PLACEHOLDER = "(hidden)";

    /// Shorter texts, such as `1`, are a part of many others.
    private static final int SUBSTRING_LENGTH_MIN = 4;

    /// The longest first, because it may contain another.
    private final Set<String> secrets =
            new TreeSet<>(Comparator.comparingInt(String::length).reversed().thenComparing(Comparator.naturalOrder()));

    /// Also hides the value's words, because a command is split into them, and a message escapes quotes.
    public void add(String value) {
        if (!value.isBlank()) {
            secrets.add(value);
        }
        Stream.of(value.split("[\\s\"'\\\\]+"))
                .filter(word -> word.length() >= SUBSTRING_LENGTH_MIN)
                .forEach(secrets::add);
    }

    /// To hide a name that the reader knows would tell that a variable has this value.
    public void exempt(Collection<String> names) {
        names.forEach(secrets::remove);
    }

    /// Whether a value of a compose file may have been made from one of these.
    public boolean occursIn(String value) {
        return secrets.stream()
                .filter(value::contains)
                .anyMatch(text -> text.length() >= SUBSTRING_LENGTH_MIN
                        || Pattern.compile("(?<!\\p{Alnum})" + Pattern.quote(text) + "(?!\\p{Alnum})")
                                .matcher(value)
                                .find());
    }

    /// A short value is replaced only where the message quotes it.
    public String mask(String message) {
        String masked = message;
        for (String text : secrets) {
            masked = text.length() >= SUBSTRING_LENGTH_MIN
                    ? masked.replace(text, PLACEHOLDER)
                    : masked.replace('"' + text + '"', PLACEHOLDER).replace('`' + text + '`', PLACEHOLDER);
        }
        return masked;
    }

    /// Masks texts; bytes pass as they are.
    PrintStream wrap(PrintStream stream) {
        return new PrintStream(stream, false, stream.charset()) {
            @Override
            public void print(@Nullable String text) {
                super.print(mask(String.valueOf(text)));
            }
        };
    }
}
