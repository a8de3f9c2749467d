package io.panal.api.reason;

import java.util.Arrays;
import java.util.Optional;

/// The Engine API's words for the states of tasks and nodes. Such a word has its kind only in a hole for a state,
/// because other programs use these words too.
public enum StateText implements ReasonKind {
    // Tasks
    STATE_NEW("new", "nueva"),
    STATE_PENDING("pending", "pendiente"),
    STATE_ASSIGNED("assigned", "asignada"),
    STATE_ACCEPTED("accepted", "aceptada"),
    STATE_PREPARING("preparing", "en preparación"),
    STATE_READY("ready", "lista"),
    STATE_STARTING("starting", "arrancando"),
    STATE_RUNNING("running", "en marcha"),
    STATE_COMPLETE("complete", "terminada"),
    STATE_SHUTDOWN("shutdown", "detenida"),
    STATE_FAILED("failed", "fallida"),
    STATE_REJECTED("rejected", "rechazada"),
    STATE_REMOVE("remove", "en eliminación"),
    STATE_ORPHANED("orphaned", "huérfana"),

    // Nodes that are neither ready nor down
    STATE_UNKNOWN("unknown", "desconocido"),
    STATE_DISCONNECTED("disconnected", "desconectado");

    @SuppressWarnings("ImmutableEnumChecker") // a record of strings
    private final Wording wording;

    StateText(String english, String spanish) {
        wording = new Wording(english, spanish);
    }

    /// Returns the reason for a state's word; empty for any other text.
    static Optional<Reason> find(String word) {
        return Arrays.stream(values())
                .filter(state -> state.wording.english().equals(word))
                .findFirst()
                .map(state -> state.with());
    }

    @Override
    public Wording wording() {
        return wording;
    }
}
