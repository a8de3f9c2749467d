package io.panal.api.template;

/// The sentinel that a template gets for a missing map key. Prints as `<no value>`, but differs from an existing
/// null.
public enum Missing {
    /// The sentinel result of looking up a missing map key in a Go template.
    VALUE
}
