package io.panal.client.session;

/// Says which values a printed diff leaves out, because it may end in a pipeline's log.
public enum Redaction {
    /// Leaves nothing out, because the user has asked for the values.
    NONE,
    /// Leaves out what a stack's viewers do not see either: variables, commands, options, labels and configs.
    VARIABLES,
    /// Leaves out all texts but the names of objects, because any of them may have been decrypted.
    TEXTS
}
