package io.panal.simulator;

/// The cluster broke a rule that must always hold.
public final class InvariantViolation extends IllegalStateException {
    private static final long serialVersionUID = 1L;

    public InvariantViolation(String message) {
        super(message);
    }
}
