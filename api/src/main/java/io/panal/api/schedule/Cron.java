package io.panal.api.schedule;

import io.panal.api.reason.LabelText;
import java.time.DateTimeException;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.time.zone.ZoneRules;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Stream;

/// A cron schedule: the five fields of crontab(5), in a time zone.
///
/// If a daylight saving change skips a scheduled time, the run starts at the change. If a scheduled time occurs
/// twice, only the first occurrence counts. A schedule for every hour ignores such changes.
public final class Cron {
    /// The number of fields in a cron expression.
    private static final int FIELDS = 5;
    /// The hours in a day, for recognizing a schedule that runs every hour.
    private static final int HOURS = 24;
    /// Limits how far ahead the next run is searched. There can be eight years between two 29 Februaries.
    private static final int SEARCH_YEARS = 9;

    /// The minutes of the hour at which the schedule runs.
    private final CronField minute;
    /// The hours of the day at which the schedule runs.
    private final CronField hour;
    /// The days of the month on which the schedule runs.
    private final CronField day;
    /// The months in which the schedule runs, from 1 to 12.
    private final CronField month;
    /// The days of the week on which the schedule runs; 0 is Sunday.
    private final CronField weekday;
    /// The time zone in which the cron fields are interpreted.
    private final ZoneId zone;

    private Cron(List<CronField> fields, ZoneId zone) {
        this.minute = fields.get(0);
        this.hour = fields.get(1);
        this.day = fields.get(2);
        this.month = fields.get(3);
        this.weekday = fields.get(4);
        this.zone = zone;
    }

    /// Parses a cron expression.
    ///
    /// @param expression five fields, or `@hourly`, `@daily`, `@weekly`, `@monthly`, `@yearly`
    /// @param zone the time zone's name in the tz database; empty for UTC
    /// @throws Malformed if the expression or zone is invalid, or no date matches
    public static Cron of(String expression, String zone) {
        String[] fields = expandAlias(expression.strip()).split("\\s+", -1);
        if (fields.length != FIELDS) {
            throw new Malformed(LabelText.INVALID_SCHEDULE.format(expression));
        }
        List<CronField> parsed = new ArrayList<>();
        for (CronField.Kind kind : CronField.Kind.values()) {
            parsed.add(CronField.of(kind, fields[parsed.size()]));
        }
        Cron cron = new Cron(parsed, parseZone(zone));
        if (cron.next(Instant.EPOCH).isEmpty()) {
            throw new Malformed(LabelText.SCHEDULE_NEVER_RUNS.format(expression));
        }
        return cron;
    }

    /// Replaces an alias such as `@daily` with five cron fields; returns other expressions unchanged.
    private static String expandAlias(String expression) {
        return switch (expression.toLowerCase(Locale.ROOT)) {
            case "@hourly" -> "0 * * * *";
            case "@daily", "@midnight" -> "0 0 * * *";
            case "@weekly" -> "0 0 * * 0";
            case "@monthly" -> "0 0 1 * *";
            case "@yearly", "@annually" -> "0 0 1 1 *";
            default -> expression;
        };
    }

    /// Returns a schedule with the same local times in another time zone.
    public Cron withZone(ZoneId other) {
        return new Cron(List.of(minute, hour, day, month, weekday), other);
    }

    /// Parses the name of a time zone; an empty name means UTC.
    ///
    /// @throws Malformed if the name is neither empty nor in the tz database
    public static ZoneId parseZone(String name) {
        try {
            return name.isEmpty() ? ZoneOffset.UTC : ZoneId.of(name);
        } catch (DateTimeException unknown) {
            throw new Malformed(LabelText.INVALID_TIME_ZONE.format(name));
        }
    }

    /// Returns the first scheduled time strictly after `after`; empty if there is none.
    public Optional<Instant> next(Instant after) {
        LocalDate first = LocalDate.ofInstant(after, zone);
        return first.datesUntil(first.plusYears(SEARCH_YEARS))
                .filter(this::matchesDate)
                .flatMap(date -> firstRunOn(date, after).stream())
                .findFirst();
    }

    /// Returns the first scheduled time on `date` that is later than `after`.
    ///
    /// Compares all instants only near a daylight saving change, because only there can local times and instants
    /// differ in order.
    private Optional<Instant> firstRunOn(LocalDate date, Instant after) {
        Instant dayBefore = date.minusDays(1).atStartOfDay(zone).toInstant();
        if (Optional.ofNullable(zone.getRules().nextTransition(dayBefore))
                .filter(change -> change.getInstant().isBefore(dayBefore.plus(Duration.ofDays(3))))
                .isPresent()) {
            return runsOn(date).filter(time -> time.isAfter(after)).min(Instant::compareTo);
        }
        LocalDateTime localAfter = LocalDateTime.ofInstant(after, zone);
        int minutesPassed =
                date.equals(localAfter.toLocalDate()) ? localAfter.getHour() * 60 + localAfter.getMinute() : -1;
        for (int hourOfDay : hour.values()) {
            Integer minuteOfHour = minute.values().higher(minutesPassed - hourOfDay * 60);
            if (minuteOfHour != null) {
                return Optional.of(
                        date.atTime(hourOfDay, minuteOfHour).atZone(zone).toInstant());
            }
        }
        return Optional.empty();
    }

    /// Returns whether the schedule runs on a date. As in crontab(5), if both day fields are restricted, either
    /// field may match.
    private boolean matchesDate(LocalDate date) {
        boolean inMonth = day.matches(date.getDayOfMonth());
        boolean inWeek = weekday.matches(date.getDayOfWeek().getValue() % 7);
        boolean isEither = !day.isWildcard() && !weekday.isWildcard();
        return month.matches(date.getMonthValue()) && (isEither ? inMonth || inWeek : inMonth && inWeek);
    }

    /// Returns the scheduled times of day as instants on `date`.
    private Stream<Instant> runsOn(LocalDate date) {
        return hour.values().stream()
                .flatMap(at -> minute.values().stream().flatMap(past -> toInstants(date.atTime(at, past))));
    }

    /// Converts a scheduled local time to the instants at which to run: a single instant, except at a daylight
    /// saving change.
    private Stream<Instant> toInstants(LocalDateTime localTime) {
        ZoneRules rules = zone.getRules();
        List<ZoneOffset> offsets = rules.getValidOffsets(localTime);
        boolean isEveryHour = hour.values().size() == HOURS;
        if (offsets.isEmpty()) {
            return isEveryHour
                    ? Stream.empty()
                    : Stream.of(rules.getTransition(localTime).getInstant());
        }
        return offsets.stream().limit(isEveryHour ? offsets.size() : 1).map(localTime::toInstant);
    }

    /// Signals an invalid cron expression or time zone. The message is suitable for users.
    public static final class Malformed extends IllegalArgumentException {
        private static final long serialVersionUID = 1;

        Malformed(String reason) {
            super(reason);
        }
    }
}
