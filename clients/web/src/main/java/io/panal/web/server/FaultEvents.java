package io.panal.web.server;

import io.panal.web.cluster.Event;
import java.time.Instant;
import java.util.Map;

/// Creates the timeline events, in English and Spanish, for injected and repaired faults of playground machines.
final class FaultEvents {
    /// The English and Spanish timeline text for each kind of injected fault, with `%s` for the machine.
    private static final Map<String, Event.Text> INJECTION_TEXTS_BY_KIND = Map.of(
            "kill", new Event.Text("%s loses its power", "%s se queda sin corriente"),
            "stop", new Event.Text("%s shuts down", "%s se apaga"),
            "pause", new Event.Text("%s is frozen", "%s se congela"),
            "unplug", new Event.Text("%s is cut off from the network", "%s se queda sin red"),
            "slow", new Event.Text("%s gets a slow link", "La red de %s va lenta"),
            "lossy", new Event.Text("%s gets a lossy link", "La red de %s pierde paquetes"),
            "full", new Event.Text("The disk of %s is full", "El disco de %s está lleno"));

    private FaultEvents() {}

    /// Returns the dashboard timeline event for a fault injected into a playground machine.
    static Event injectionEvent(String kind, String machine) {
        Event.Text text =
                INJECTION_TEXTS_BY_KIND.getOrDefault(kind, new Event.Text("%s has a fault", "%s tiene un fallo"));
        return event(machine, text);
    }

    /// Returns the dashboard timeline event for the end of a playground machine's fault.
    static Event repairEvent(String machine) {
        return event(machine, new Event.Text("%s is repaired", "%s está reparada"));
    }

    /// Creates a timeline event about a fault, with the machine's name inserted into both translations.
    private static Event event(String machine, Event.Text text) {
        var filled = new Event.Text(text.en().formatted(machine), text.es().formatted(machine));
        return new Event(Instant.now(), "fault", machine, filled);
    }
}
