package io.panal.core.engine;

import io.panal.api.codec.Codec;
import io.panal.api.request.ApiRefusal;
import io.panal.api.request.Query;
import io.panal.core.decision.DecisionEntry;
import io.panal.core.decision.DecisionHistory;
import io.panal.core.decision.DecisionSummary;
import java.math.BigDecimal;
import java.time.Instant;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/// Responds to `GET /panal/events` with the leader's decisions that the caller may see, oldest first.
final class DecisionCalls {
    /// An element of the response to `GET /panal/events`; docs/reference/monitoring.md describes the fields.
    record EventJson(
            Instant time,
            Instant firstTime,
            long count,
            String level,
            DecisionSummary.Subject object,
            String action,
            Map<String, String> details,
            String reason,
            String error) {}

    private DecisionCalls() {}

    /// Responds to `GET /panal/events` with the leader's recorded decisions in the requested period, oldest first.
    static ApiResult list(RequestContext context) {
        Instant since = parseTime(context.query(), "since").orElse(Instant.MIN);
        Instant until = parseTime(context.query(), "until").orElse(Instant.MAX);
        if (since.isAfter(until)) {
            throw new ApiRefusal(400, "`since` (%s) cannot be after `until` (%s)".formatted(since, until));
        }
        int limit = parseLimit(context.query());
        Map<DecisionSummary.Category, Integer> counts = new EnumMap<>(DecisionSummary.Category.class);
        List<EventJson> newestFirst = new ArrayList<>();
        for (DecisionEntry entry : selectVisible(context).reversed()) {
            boolean isInPeriod =
                    !entry.lastAt().isBefore(since) && !entry.firstAt().isAfter(until);
            if (isInPeriod && counts.merge(entry.summary().category(), 1, Integer::sum) <= limit) {
                newestFirst.add(toJson(entry));
            }
        }
        return new ApiResult.StreamedList(newestFirst.reversed().stream().map(Codec.JSON::tree));
    }

    /// Returns the entries of the leader's decision log that the user may see, optionally for one stack. A hidden
    /// stack yields the same 404 as an unknown stack.
    private static List<DecisionEntry> selectVisible(RequestContext context) {
        String stack = context.query().text("stack");
        List<DecisionEntry> entries = context.view().decisions().entries().stream()
                .filter(entry ->
                        stack.isEmpty() || entry.summary().subject().stack().equals(stack))
                .flatMap(entry ->
                        context.visibility().map(user -> user.restrict(entry)).orElse(Optional.of(entry)).stream())
                .toList();
        if (!stack.isEmpty()
                && entries.isEmpty()
                && context.view().servicesOfStack(stack).stream().noneMatch(context::isVisible)) {
            throw new ApiRefusal(
                    404, "stack %s has no services and no events: `panal stack ls` lists the stacks".formatted(stack));
        }
        return entries;
    }

    /// Converts an entry of the leader's decision log to an element of `GET /panal/events`.
    private static EventJson toJson(DecisionEntry entry) {
        DecisionSummary summary = entry.summary();
        return new EventJson(
                entry.lastAt(),
                entry.firstAt(),
                entry.count(),
                summary.isWarning() ? "warning" : "info",
                summary.subject(),
                summary.action(),
                summary.details(),
                summary.reason(),
                entry.error());
    }

    /// Parses a query parameter as Unix seconds with an optional fraction; empty if absent.
    private static Optional<Instant> parseTime(Query query, String parameter) {
        String text = query.text(parameter);
        if (text.isEmpty()) {
            return Optional.empty();
        }
        if (!text.matches("-?[0-9]{1,12}(\\.[0-9]{1,9})?")) {
            throw new ApiRefusal(400, "invalid `%s` \"%s\": seconds since 1970 expected".formatted(parameter, text));
        }
        var seconds = new BigDecimal(text);
        return Optional.of(Instant.ofEpochSecond(
                seconds.longValue(),
                seconds.remainder(BigDecimal.ONE).movePointRight(9).longValue()));
    }

    /// Parses the `limit` parameter, the maximum number of events per category. Defaults to all retained events.
    private static int parseLimit(Query query) {
        String text = query.text("limit");
        if (!text.matches("[0-9]{0,9}")) {
            throw new ApiRefusal(400, "invalid `limit` \"%s\": a number expected".formatted(text));
        }
        return text.isEmpty() ? DecisionHistory.CATEGORY_ENTRIES_MAX : Integer.parseInt(text);
    }
}
