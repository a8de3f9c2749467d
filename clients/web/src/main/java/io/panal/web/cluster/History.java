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
    /// The time for which the dashboard keeps cluster changes and timeline events for new viewers.
    static final Duration RETENTION = Duration.ofMinutes(10);

    /// Limits the total JSON size of the recent cluster changes that the dashboard replays to a newly connected
    /// browser. The browser gets live updates only after this replay.
    static final long CHANGE_CHARACTERS_MAX = 1_000_000;

    /// The maximum number of timeline events that are kept for new dashboard viewers.
    private static final int EVENTS_MAX = 500;

    /// The changes to the cluster since the history's initial snapshot, oldest first, kept for new dashboard
    /// viewers.
    private final ArrayDeque<Delta> steps = new ArrayDeque<>();
    /// The recent events of the dashboard's timeline, oldest first.
    private final ArrayDeque<Event> events = new ArrayDeque<>();
    /// The oldest retained cluster state, to which the recorded diffs apply.
    private Picture baseline = Picture.NONE;
    /// The time of the oldest retained cluster state.
    private Instant baselineAt = Instant.EPOCH;
    /// The total JSON length of the retained diffs, for enforcing the size limit.
    private long characters;
    /// The limit of [#characters].
    private final long charactersMax;

    History(long charactersMax) {
        this.charactersMax = charactersMax;
    }

    /// The difference between two successive cluster states in the dashboard.
    ///
    /// @param characters the length of the changes as JSON
    private record Delta(Instant at, ObjectNode changes, long characters) {}

    /// Discards all recorded diffs, and restarts the dashboard's history from the given cluster state.
    void reset(Picture picture, Instant at) {
        steps.clear();
        characters = 0;
        baseline = picture;
        baselineAt = at;
    }

    /// Appends a diff of the cluster state, and merges the oldest diffs into the baseline if the age or size limit
    /// is exceeded.
    ///
    /// @param changes the diff, from [Picture#changesSince]
    void add(ObjectNode changes, Instant at) {
        var step = new Delta(at, changes, changes.toString().length());
        steps.add(step);
        characters += step.characters();
        evictOldEntries(at);
    }

    /// Appends a timeline event, and evicts entries beyond the age or size limit.
    void add(Event event) {
        events.add(event);
        evictOldEntries(event.at());
    }

    /// Enforces the history's age and size limits, by merging old diffs into the baseline and dropping old events.
    private void evictOldEntries(Instant now) {
        Instant oldest = now.minus(RETENTION);
        while (!steps.isEmpty()
                && (characters > charactersMax || steps.getFirst().at().isBefore(oldest))) {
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

    /// Serializes the cluster's recent states and events for a new dashboard viewer, as the message `history` in
    /// docs/reference/play-api.md.
    ObjectNode json() {
        ObjectNode json = JsonNodeFactory.instance.objectNode();
        ArrayNode pictures = json.putArray("pictures").add(baseline.toJson(baselineAt));
        steps.forEach(step -> pictures.add(step.changes()));
        ArrayNode eventArray = json.putArray("events");
        events.forEach(event -> eventArray.add(event.json()));
        return json;
    }
}
