package io.panal.simulator;

/// Signals that the simulated cluster has violated a rule that must always hold.
public final class InvariantViolation extends IllegalStateException {
    private static final long serialVersionUID = 1L;

    /// Creates the exception with a message that states the invariant and the violation.
    public InvariantViolation(String message) {
        super(message);
    }
}
