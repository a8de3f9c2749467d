package io.panal.core.decision;

/// The reason why a moving (floating) IP address has a new holder, as far as the leader can determine when the new
/// holder reports.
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

    /// Returns the reason as a phrase for the log and the decision history.
    public String sentence() {
        return sentence;
    }
}
