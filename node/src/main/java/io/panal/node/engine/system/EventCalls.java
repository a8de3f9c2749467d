package io.panal.node.engine.system;

import io.panal.core.api.Filters;
import io.panal.http.ApiVersion;
import io.panal.http.Call;
import io.panal.http.Exchange;
import io.panal.http.HttpRefusal;
import io.panal.http.Router;
import io.panal.http.access.Caller;
import io.panal.node.engine.formats.Times;
import io.panal.node.host.EngineEvent;
import io.panal.node.host.EventFeed;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.time.Clock;
import java.time.Instant;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;

/// `/events`.
public final class EventCalls {
    private static final List<String> TYPES =
            List.of("config", "container", "image", "network", "node", "secret", "service", "volume");
    private static final long POLL_INTERVAL_MILLIS = 1000;
    private static final int WITH_IMAGE_CREATE_EVENTS = 46;
    private static final int WITHOUT_OLD_FIELDS = 52;
    private static final String NDJSON_TYPE = "application/x-ndjson";
    private static final String JSON_SEQUENCE_TYPE = "application/json-seq";
    /// First character of each record in a JSON sequence (RFC 7464).
    private static final String RECORD_SEPARATOR = "\u001e";

    private final EventFeed feed;
    private final Clock clock;

    public EventCalls(EventFeed feed, Clock clock) {
        this.feed = feed;
        this.clock = clock;
    }

    public void routes(Router router) {
        router.on("GET", "/events", this::events);
    }

    private void events(Call call) throws IOException, InterruptedException {
        Filters filters = Filters.of(call.query());
        Optional<Instant> until = Times.parse(call.query().text("until"));
        // `since=0`, or `until` alone, asks for all stored events.
        boolean isAll = !call.query().text("since").isEmpty() || until.isPresent();
        Instant since = Times.parse(call.query().text("since")).orElse(isAll ? Instant.EPOCH : clock.instant());
        if (until.filter(since::isAfter).isPresent()
                && !call.query().text("since").isEmpty()) {
            throw new HttpRefusal(
                    400,
                    "`since` time (%s) cannot be after `until` time (%s)"
                            .formatted(call.query().text("since"), call.query().text("until")));
        }
        try (EventFeed.Listener listener =
                        feed.listen(since, filters.all("type").contains("task"));
                OutputStream out = call.exchange().stream(200, negotiateMediaType(call))) {
            streamEvents(
                    listener,
                    event -> Caller.current().visibility().stream()
                                    .allMatch(visibility -> visibility.isEventVisible(event.type(), event.stack()))
                            && matchesFilters(event, filters)
                            && existsInApiVersion(event, call.version()),
                    until,
                    new EventWriter(call, out));
        }
    }

    /// Writes events in the format that the client wants.
    private record EventWriter(Call call, OutputStream out) {
        void write(EngineEvent event) throws IOException {
            String begin = negotiateMediaType(call).equals(JSON_SEQUENCE_TYPE) ? RECORD_SEPARATOR : "";
            String json = event.json(!call.version().isAtLeast(WITHOUT_OLD_FIELDS));
            out.write((begin + json + "\n").getBytes(StandardCharsets.UTF_8));
            out.flush();
        }
    }

    /// Returns the first of the two special media types that the client accepts, otherwise JSON.
    private static String negotiateMediaType(Call call) {
        String accepted = call.exchange().header("Accept").orElse("");
        return Stream.of(accepted.split(","))
                .map(entry -> entry.split(";", 2)[0].strip().toLowerCase(Locale.ROOT))
                .filter(mediaType -> mediaType.equals(NDJSON_TYPE) || mediaType.equals(JSON_SEQUENCE_TYPE))
                .findFirst()
                .orElse(Exchange.JSON);
    }

    /// Whether this version of the API has events of this kind.
    private static boolean existsInApiVersion(EngineEvent event, ApiVersion version) {
        return version.isAtLeast(WITH_IMAGE_CREATE_EVENTS)
                || !event.type().equals("image")
                || !event.action().equals("create");
    }

    private void streamEvents(EventFeed.Listener listener, Predicate<EngineEvent> matches, Optional<Instant> until, EventWriter lines)
            throws IOException, InterruptedException {
        while (true) {
            if (listener.hasOverflowed()) {
                throw new IOException("the client read its events too slowly: some are lost");
            }
            EngineEvent event = listener.next(POLL_INTERVAL_MILLIS);
            boolean over = until.filter(end -> clock.instant().isAfter(end)).isPresent();
            if (event == null && over) {
                return;
            }
            if (event != null && until.filter(event.at()::isAfter).isPresent()) {
                return;
            }
            if (event != null && matches.test(event)) {
                lines.write(event);
            }
        }
    }

    private static boolean matchesFilters(EngineEvent event, Filters filters) {
        return filters.matchesExactly("type", event.type())
                && filters.matchesExactly("scope", event.scope())
                && matchesAction(event, filters)
                && filters.matchesLabels("label", event.attributes())
                && TYPES.stream().allMatch(type -> matchesObjectFilter(type, event, filters));
    }

    private static boolean matchesAction(EngineEvent event, Filters filters) {
        String word = event.action().split(":", 2)[0];
        return filters.matchesExactly("event", event.action()) || filters.matchesExactly("event", word);
    }

    /// Matches `--filter service=web` by id or name.
    private static boolean matchesObjectFilter(String type, EngineEvent event, Filters filters) {
        if (filters.all(type).isEmpty()) {
            return true;
        }
        String image = event.details().getOrDefault("image", "");
        boolean ofType = event.type().equals(type)
                || (type.equals("image") && event.type().equals("container"));
        return ofType
                && (filters.matchesPrefix(type, event.id())
                        || filters.matchesExactly(type, event.details().getOrDefault("name", event.id()))
                        || (type.equals("image") && filters.matchesExactly(type, image)));
    }
}
