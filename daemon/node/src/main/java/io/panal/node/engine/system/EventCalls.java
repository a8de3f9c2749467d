package io.panal.node.engine.system;

import io.panal.core.engine.Filters;
import io.panal.gate.Caller;
import io.panal.http.ApiVersion;
import io.panal.http.Call;
import io.panal.http.Exchange;
import io.panal.http.HttpRefusal;
import io.panal.http.Router;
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

/// Handles `GET /events`, which streams the daemon's past and live events to a client.
public final class EventCalls {
    /// The object types that are also event filter names, as in `--filter service=web`.
    private static final List<String> TYPES =
            List.of("config", "container", "image", "network", "node", "secret", "service", "volume");
    /// The longest wait for an event before the `until` time is checked again.
    private static final long POLL_INTERVAL_MILLIS = 1000;
    /// The first minor API version that has `create` events for images.
    private static final int WITH_IMAGE_CREATE_EVENTS = 46;
    /// The first minor API version whose events omit the legacy fields.
    private static final int WITHOUT_OLD_FIELDS = 52;
    private static final String NDJSON_TYPE = "application/x-ndjson";
    private static final String JSON_SEQUENCE_TYPE = "application/json-seq";
    /// The first character of each record in a JSON sequence (RFC 7464).
    private static final String RECORD_SEPARATOR = "\u001e";

    /// The source of past and live Docker events.
    private final EventFeed feed;
    private final Clock clock;

    /// Creates the events handler.
    ///
    /// @param clock the clock against which `since` and `until` are evaluated
    public EventCalls(EventFeed feed, Clock clock) {
        this.feed = feed;
        this.clock = clock;
    }

    /// Registers the handler of `GET /events`.
    public void routes(Router router) {
        router.on("GET", "/events", this::events);
    }

    /// Handles `docker events`: streams the matching events that the caller may see.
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

    /// Writes events to a response, in the media type and API version that the client requested.
    private record EventWriter(Call call, OutputStream out) {
        void write(EngineEvent event) throws IOException {
            String begin = negotiateMediaType(call).equals(JSON_SEQUENCE_TYPE) ? RECORD_SEPARATOR : "";
            String json = event.json(!call.version().isAtLeast(WITHOUT_OLD_FIELDS));
            out.write((begin + json + "\n").getBytes(StandardCharsets.UTF_8));
            out.flush();
        }
    }

    /// Returns NDJSON or JSON sequence, whichever comes first in the `Accept` header, and otherwise plain JSON.
    private static String negotiateMediaType(Call call) {
        String accepted = call.exchange().header("Accept").orElse("");
        return Stream.of(accepted.split(","))
                .map(entry -> entry.split(";", 2)[0].strip().toLowerCase(Locale.ROOT))
                .filter(mediaType -> mediaType.equals(NDJSON_TYPE) || mediaType.equals(JSON_SEQUENCE_TYPE))
                .findFirst()
                .orElse(Exchange.JSON);
    }

    /// Returns whether the client's API version has events of this kind.
    private static boolean existsInApiVersion(EngineEvent event, ApiVersion version) {
        return version.isAtLeast(WITH_IMAGE_CREATE_EVENTS)
                || !event.type().equals("image")
                || !event.action().equals("create");
    }

    /// Writes the matching events until the `until` time. Fails if the client reads so slowly that events are
    /// lost.
    private void streamEvents(
            EventFeed.Listener listener, Predicate<EngineEvent> matches, Optional<Instant> until, EventWriter lines)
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

    /// Evaluates the `event` filter against the whole action, or the part before a colon.
    private static boolean matchesAction(EngineEvent event, Filters filters) {
        String word = event.action().split(":", 2)[0];
        return filters.matchesExactly("event", event.action()) || filters.matchesExactly("event", word);
    }

    /// Returns whether an event matches a filter such as `--filter service=web`, by ID prefix or name; true
    /// without a filter for this type.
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
