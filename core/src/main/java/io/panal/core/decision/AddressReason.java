package io.panal.core.decision;

/// Says why a moving address has a new holder, as far as the leader knows when that holder reports it.
public enum AddressReason {
    NO_HOLDER("it had no known holder"),
    HOLDER_DOWN("its holder is down"),
    DRAIN("its holder is drained"),
    RELEASED("its holder gave it up"),
    HOLDER_SILENT("its holder no longer announced it");

    private final String sentence;

    AddressReason(String sentence) {
        this.sentence = sentence;
    }

    public String sentence() {
        return sentence;
    }
}
