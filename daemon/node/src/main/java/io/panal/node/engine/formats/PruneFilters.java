package io.panal.node.engine.formats;

import io.panal.api.request.Query;
import io.panal.api.text.Durations;
import io.panal.core.engine.Filters;
import io.panal.http.HttpRefusal;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.ZoneOffset;
import java.time.format.DateTimeParseException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/// Selects the objects that a `prune` removes, by label and age.
///
/// @param until the cutoff time: only objects created earlier are removed; empty for any age
public record PruneFilters(Filters filters, Optional<Instant> until) {

    /// Parses the `filters` parameter of a prune request.
    ///
    /// @param extraKeys the filter keys that are accepted besides `label`, `label!` and `until`
    /// @throws HttpRefusal if a time is invalid or `until` is repeated; nothing is removed then
    public static PruneFilters of(Query query, Instant now, String... extraKeys) throws HttpRefusal {
        List<String> accepted = new ArrayList<>(List.of("label", "label!", "until"));
        accepted.addAll(List.of(extraKeys));
        Filters filters = Filters.of(query, accepted);
        if (filters.all("until").size() > 1) {
            throw new HttpRefusal(400, "more than one until filter specified");
        }
        return new PruneFilters(filters, earliestUntil(filters, now));
    }

    /// Returns the earliest time among the `until` filters; empty without such a filter.
    public static Optional<Instant> earliestUntil(Filters filters, Instant now) throws HttpRefusal {
        List<Instant> times = new ArrayList<>();
        for (String text : filters.all("until")) {
            times.add(parseTime(text, now));
        }
        return times.stream().min(Instant::compareTo);
    }

    /// Returns whether an object with these labels and this creation time may be pruned.
    public boolean matches(Map<String, String> labels, Instant createdAt) {
        return filters.matchesLabels("label", labels)
                && (filters.all("label!").isEmpty() || !filters.matchesLabels("label!", labels))
                && until.map(createdAt::isBefore).orElse(true);
    }

    /// Parses the value of an `until` filter: a duration before now such as `10m` or `1h30m`, a date, or a time as
    /// in [Times].
    private static Instant parseTime(String text, Instant now) throws HttpRefusal {
        // Docker takes `0` for a time, not for a duration.
        Optional<Duration> ago = text.equals("0") ? Optional.empty() : Durations.parse(text);
        if (ago.isPresent()) {
            return now.minus(ago.get());
        }
        try {
            if (text.matches("[0-9]{4}-[0-9]{2}-[0-9]{2}")) {
                return LocalDate.parse(text).atStartOfDay(ZoneOffset.UTC).toInstant();
            }
            if (text.matches("[0-9-]{10}T[0-9:.]+")) {
                return LocalDateTime.parse(text).toInstant(ZoneOffset.UTC);
            }
        } catch (DateTimeParseException wrong) {
            throw new HttpRefusal(400, "invalid time \"%s\": %s".formatted(text, wrong.getMessage()));
        }
        return Times.parse(text)
                .orElseThrow(() -> new HttpRefusal(
                        400, "invalid time \"%s\": use a duration such as 24h, or a date".formatted(text)));
    }
}
