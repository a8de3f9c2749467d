package io.panal.api.schedule;

import io.panal.api.reason.CronText;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.NavigableSet;
import java.util.TreeSet;

/// The set of numbers that a field of a cron expression matches.
///
/// @param isWildcard whether the field began with `*`; see crontab(5) on the two day fields
record CronField(NavigableSet<Integer> values, boolean isWildcard) {
    /// The five cron fields, each with a range and any symbolic names.
    enum Kind {
        MINUTE(CronText.CRON_MINUTE.format(), 0, 59, ""),
        HOUR(CronText.CRON_HOUR.format(), 0, 23, ""),
        DAY(CronText.CRON_DAY.format(), 1, 31, ""),
        MONTH(CronText.CRON_MONTH.format(), 1, 12, "jan feb mar apr may jun jul aug sep oct nov dec"),
        /// The day of the week, where both 0 and 7 mean Sunday.
        WEEKDAY(CronText.CRON_WEEKDAY.format(), 0, 7, "sun mon tue wed thu fri sat");

        /// The cron field's name in error messages.
        private final String title;
        /// The lowest valid number in this cron field.
        private final int min;
        /// The highest valid number in this cron field.
        private final int max;
        /// The space-separated symbolic values, such as `jan feb`, starting at `min`; empty if there are none.
        private final String names;

        Kind(String title, int min, int max, String names) {
            this.title = title;
            this.min = min;
            this.max = max;
            this.names = names;
        }

        /// Parses a number or a name such as `mon`, and rejects values outside the cron field's range.
        private int parseValue(String word) {
            List<String> named = List.of(names.split(" "));
            int place = word.isEmpty() ? -1 : named.indexOf(word.toLowerCase(Locale.ROOT));
            if (place >= 0) {
                return place + min;
            }
            boolean isNumber = !word.isEmpty()
                    && word.length() <= 4
                    && word.chars().allMatch(letter -> letter >= '0' && letter <= '9');
            int number = isNumber ? Integer.parseInt(word) : -1;
            if (number < min || number > max) {
                throw new Cron.Malformed(
                        names.isEmpty()
                                ? CronText.CRON_VALUE_OUT_OF_RANGE.format(word, title, min, max)
                                : CronText.CRON_VALUE_OR_NAME_UNKNOWN.format(
                                        word, title, min, max, named.getFirst(), named.getLast()));
            }
            return number;
        }
    }

    CronField {
        values = Collections.unmodifiableNavigableSet(new TreeSet<>(values));
    }

    /// Parses a cron field with lists, names, ranges and steps: `1-5,10`, `mon-fri`, `*/15`, `8-18/2`.
    static CronField of(Kind kind, String text) {
        NavigableSet<Integer> values = new TreeSet<>();
        for (String part : text.split(",", -1)) {
            values.addAll(parseRange(kind, part));
        }
        if (kind == Kind.WEEKDAY && values.remove(7)) {
            values.add(0);
        }
        return new CronField(values, text.startsWith("*"));
    }

    /// Expands a list item of a cron field, such as `8-18/2`, into the matching numbers.
    private static List<Integer> parseRange(Kind kind, String text) {
        String[] stepped = text.split("/", 2);
        String[] range = stepped[0].split("-", 2);
        int last = kind == Kind.WEEKDAY ? 6 : kind.max;
        boolean isAll = stepped[0].equals("*");
        int from = isAll ? kind.min : kind.parseValue(range[0]);
        int to = last;
        if (!isAll && range.length == 2) {
            to = kind.parseValue(range[1]);
        } else if (!isAll && stepped.length == 1) {
            to = from;
        }
        // In `fri-sun`, Sunday is the end of the week: 7, not 0.
        to = kind == Kind.WEEKDAY && to == 0 && from > 0 ? 7 : to;
        if (to < from) {
            throw new Cron.Malformed(CronText.CRON_RANGE_REVERSED.format(text));
        }
        int step = stepped.length == 1 ? 1 : parseStep(kind, stepped[1]);
        List<Integer> values = new ArrayList<>();
        for (int value = from; value <= to; value += step) {
            values.add(value);
        }
        return values;
    }

    /// Parses the positive number after the slash in a cron range.
    private static int parseStep(Kind kind, String text) {
        boolean isNumber = !text.isEmpty()
                && text.length() <= 4
                && text.chars().allMatch(letter -> letter >= '0' && letter <= '9');
        int step = isNumber ? Integer.parseInt(text) : 0;
        if (step == 0) {
            throw new Cron.Malformed(CronText.INVALID_CRON_STEP.format(text, kind.title));
        }
        return step;
    }

    /// Returns whether this cron field includes a minute, hour, day or month number.
    boolean matches(int value) {
        return values.contains(value);
    }
}
