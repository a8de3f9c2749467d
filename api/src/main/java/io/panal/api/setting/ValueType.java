package io.panal.api.setting;

import io.panal.api.codec.Codec;
import io.panal.api.reason.LabelText;
import io.panal.api.schedule.Cron;
import io.panal.api.text.Booleans;
import io.panal.api.text.Durations;
import io.panal.api.text.Sizes;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.ZoneId;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;

/// The syntax, documentation and parser of a label's value.
///
/// @param description a phrase that continues "write ...", and is followed by the example
/// @param pattern a regular expression, valid in Java and JSON Schema, that every valid string matches as a whole
/// @param parser a function that parses a trimmed string, or throws `IllegalArgumentException` with a reason for
///     users
public record ValueType<T>(String description, String example, String pattern, Function<String, T> parser) {
    /// A regular expression that matches any string, including line breaks.
    public static final String ANYTHING = "[\\s\\S]*";

    /// Accepts any string as a label's value.
    public static final ValueType<String> TEXT = text("a text", "value", ANYTHING);
    /// Accepts a shell command as a label's value, without validation.
    public static final ValueType<String> COMMAND = text("a shell command", "COMMAND", ANYTHING);
    /// Accepts a well-formed secret name as a label's value.
    public static final ValueType<String> SECRET_NAME = text(LabelText.VALUE_SECRET.format(), "my-secret", "[\\w.-]+");
    /// Parses a label's value as a boolean, such as `true`, `F` or `1`.
    public static final ValueType<Boolean> BOOLEAN =
            of("true or false", "true", "true|false|True|False|TRUE|FALSE|t|f|T|F|1|0", Booleans::parse);
    /// Parses a label's value as a non-negative integer of up to nine digits.
    public static final ValueType<Long> COUNT =
            text(LabelText.VALUE_NUMBER.format(), "2", "[0-9]{1,9}").map(Long::valueOf);
    /// Parses a label's value as a non-negative integer that is large enough for a time in seconds.
    public static final ValueType<Long> SERIAL =
            text(LabelText.VALUE_NUMBER.format(), "2", "[0-9]{1,18}").map(Long::valueOf);
    /// Parses a label's value as an integer from 1 to 999999.
    public static final ValueType<Integer> LIMIT =
            text(LabelText.VALUE_LIMIT.format(), "200", "[1-9][0-9]{0,5}").map(Integer::valueOf);
    /// Parses a label's value as a positive decimal number, such as `0.7`.
    public static final ValueType<Double> AMOUNT = text(
                    LabelText.VALUE_AMOUNT.format(), "2", "(?=.*[1-9])[0-9]{0,6}\\.?[0-9]{1,3}")
            .map(Double::valueOf);
    /// Parses a label's value from `1%` to `99%` into a fraction.
    public static final ValueType<Double> SHARE = text(LabelText.VALUE_SHARE.format(), "10%", "[1-9][0-9]?%")
            .map(text -> Integer.parseInt(text.replace("%", "")) / 100.0);
    /// Parses a label's value as a duration, such as `30s`.
    public static final ValueType<Duration> DURATION =
            of(LabelText.VALUE_TIME.format(), "30s", "0|\\+?[0-9.][0-9.nuµμmsh]*[smh]", Durations::parse);
    /// Parses a label's value as a duration that may include days, such as `7d`.
    public static final ValueType<Duration> AGE =
            of(LabelText.VALUE_AGE.format(), "30d", "0|[0-9][0-9.smhd]*[smhd]", Durations::parseWithDays);
    /// Parses a label's value such as `2g` into bytes.
    public static final ValueType<Long> SIZE =
            of(LabelText.VALUE_SIZE.format(), "2g", "[0-9][0-9.]*[kmgtKMGT]?i?[bB]?", Sizes::parse);
    /// Parses a label's value as a duration from 1 second to 168 hours.
    public static final ValueType<Duration> DELAY = delay(1, "15m");
    /// Parses a label's value as a cron schedule in UTC.
    public static final ValueType<Cron> CRON = new ValueType<>(
            "five fields as in crontab, or a word with @",
            "@daily",
            "@[A-Za-z]+|\\S+(\\s+\\S+){4}",
            text -> Cron.of(text, ""));
    /// Parses a label's value as a time zone name; empty means UTC.
    public static final ValueType<ZoneId> TIME_ZONE =
            new ValueType<>("a time zone", "Europe/Madrid", "[\\w/+:-]*", Cron::parseZone);

    /// Creates a value type that rejects any invalid string with the same message, built from the description and
    /// the example.
    public static <T> ValueType<T> of(
            String description, String example, String pattern, Function<String, Optional<T>> parser) {
        return new ValueType<>(description, example, pattern, text -> {
            Optional<T> value = text.matches(pattern) ? parser.apply(text) : Optional.empty();
            return value.orElseThrow(() -> new IllegalArgumentException(
                    "write " + description + (description.contains(example) ? "" : ", such as " + example)));
        });
    }

    /// Creates a value type for strings that match `pattern`.
    public static ValueType<String> text(String description, String example, String pattern) {
        return of(description, example, pattern, Optional::of);
    }

    /// Creates a value type for durations from `leastSeconds` to 168 hours.
    public static ValueType<Duration> delay(int leastSeconds, String example) {
        return of(
                LabelText.VALUE_DELAY.format(leastSeconds),
                example,
                DURATION.pattern,
                text -> Durations.parse(text)
                        .filter(time -> time.toSeconds() >= leastSeconds && time.toSeconds() <= 168 * 3600));
    }

    /// Creates a value type that accepts the lower-case names of an enum's constants.
    public static <E extends Enum<E>> ValueType<E> oneOf(E[] constants) {
        List<String> words = Stream.of(constants)
                .map(constant -> constant.name().toLowerCase(Locale.ROOT))
                .toList();
        return oneOf(words).map(word -> constants[words.indexOf(word)]);
    }

    /// Creates a value type that accepts exactly the listed words.
    public static ValueType<String> oneOf(List<String> words) {
        String others = String.join(", ", words.subList(0, words.size() - 1));
        return text(others + " or " + words.getLast(), words.getFirst(), String.join("|", words));
    }

    /// Creates a value type that parses a JSON object into a record, and rejects unknown fields.
    public static <T> ValueType<T> json(Class<T> type, String example) {
        return text(LabelText.VALUE_JSON.format(), example, "\\{" + ANYTHING + "\\}")
                .map(text -> {
                    try {
                        return Codec.JSON.readStrict(text.getBytes(StandardCharsets.UTF_8), type);
                    } catch (Codec.Malformed wrong) {
                        throw new IllegalArgumentException(wrong.getMessage(), wrong);
                    }
                });
    }

    /// Returns a value type for a comma-separated, possibly empty list of this type's values.
    public ValueType<List<T>> list() {
        return new ValueType<>(
                description + ", or several with commas",
                example,
                "[\\s,]*((%s)\\s*(,[\\s,]*|$))*".formatted(pattern),
                text -> split(text).stream().map(parser).toList());
    }

    /// Splits a comma-separated string into trimmed entries, and drops empty entries.
    public static List<String> split(String text) {
        return Stream.of(text.split(",", -1))
                .map(String::strip)
                .filter(entry -> !entry.isEmpty())
                .toList();
    }

    /// Returns a value type with the same syntax that converts each parsed value.
    ///
    /// @param next the conversion, which may throw `IllegalArgumentException` like the parser
    public <R> ValueType<R> map(Function<T, R> next) {
        return new ValueType<>(description, example, pattern, parser.andThen(next));
    }

    /// Returns this type with another example value for the documentation.
    public ValueType<T> withExample(String other) {
        return new ValueType<>(description, other, pattern, parser);
    }
}
