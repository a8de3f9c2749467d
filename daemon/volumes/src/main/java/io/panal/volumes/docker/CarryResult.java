package io.panal.volumes.docker;

/// The outcome of handing one volume over between Docker and Panal.
public sealed interface CarryResult {
    /// Reports that the volume's data was handed over to Docker or to Panal, as requested.
    record Carried() implements CarryResult {}

    /// The volume's data was on the requested side already, so nothing has changed.
    record AlreadyThere() implements CarryResult {}

    /// The volume's handover between Docker and Panal was refused, or was not confirmed by the node.
    ///
    /// @param reason the error message for the user
    record Failed(String reason) implements CarryResult {}
}
