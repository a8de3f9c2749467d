package io.panal.volumes.docker;

/// The outcome of handing one volume over between Docker and Panal.
public sealed interface CarryResult {
    /// The volume's data has moved to the requested side.
    record Carried() implements CarryResult {}

    /// The volume's data was on the requested side already, so nothing has changed.
    record AlreadyThere() implements CarryResult {}

    /// The handover was refused, or the node did not confirm the handover.
    ///
    /// @param reason the error message for the user
    record Failed(String reason) implements CarryResult {}
}
