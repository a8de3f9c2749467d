package io.panal.web.cluster;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/// Keeps the last ten minutes of a cluster for new viewers: an initial [Picture], all changes since, and the
/// timeline's events.
final class History {
    /// The time for which changes and events stay in the history.
    static final Duration RETENTION = Duration.ofMinutes(10);

    /// Limits the total JSON size of the kept changes, because each new viewer gets all changes before any newer
    /// message.
    private static final long CHANGE_CHARACTERS_MAX = 1_000_000;

    private static final int EVENTS_MAX = 500;

    private final ArrayDeque<Delta> steps = new ArrayDeque<>();
    private final ArrayDeque<Event> events = new ArrayDeque<>();
    private Picture baseline = Picture.NONE;
    private Instant baselineAt = Instant.EPOCH;
    private long characters;

    /// The difference between two successive pictures of the cluster.
    ///
    /// @param characters the length of the changes as JSON
    private record Delta(Instant at, ObjectNode changes, long characters) {}

    /// Discards all recorded changes, and makes a picture the new baseline.
    void reset(Picture picture, Instant at) {
        steps.clear();
        characters = 0;
        baseline = picture;
        baselineAt = at;
    }

    /// Appends a difference between pictures, and folds the oldest changes into the baseline if a limit is
    /// exceeded.
    ///
    /// @param changes the changes, from [Picture#changesSince]
    void add(ObjectNode changes, Instant at) {
        var step = new Delta(at, changes, changes.toString().length());
        steps.add(step);
        characters += step.characters();
        evictOldEntries(at);
    }

    void add(Event event) {
        events.add(event);
        evictOldEntries(event.at());
    }

    private void evictOldEntries(Instant now) {
        Instant oldest = now.minus(RETENTION);
        while (!steps.isEmpty()
                && (characters > CHANGE_CHARACTERS_MAX || steps.getFirst().at().isBefore(oldest))) {
            Delta step = steps.remove();
            characters -= step.characters();
            baseline = baseline.withChanges(step.changes());
            baselineAt = step.at();
        }
        while (!events.isEmpty()
                && (events.size() > EVENTS_MAX || events.getFirst().at().isBefore(oldest))) {
            events.remove();
        }
    }

    /// Returns the body of the message `history`, as described in docs/reference/play-api.md.
    ObjectNode json() {
        ObjectNode json = JsonNodeFactory.instance.objectNode();
        ArrayNode pictures = json.putArray("pictures").add(baseline.toJson(baselineAt));
        steps.forEach(step -> pictures.add(step.changes()));
        ArrayNode eventArray = json.putArray("events");
        events.forEach(event -> eventArray.add(event.json()));
        return json;
    }
}
