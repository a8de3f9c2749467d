package io.panal.client.stack;

import java.util.List;

/// A change that the dashboard makes to a running stack without its compose file.
public sealed interface Adjustment {
    /// Takes the images of another stack's newest release, as `stack promote` does.
    record Promote(String source) implements Adjustment {}

    /// Stores a variable, as `env set` does.
    ///
    /// @param services the only services that get it; empty for the default
    record SetVariable(String name, String value, List<String> services) implements Adjustment {}

    /// Removes a stored variable, as `env unset` does.
    record UnsetVariable(String name) implements Adjustment {}

    /// Stores the value of a secret, as `secret set` does.
    ///
    /// @param name the secret's full name without a version
    record SetSecret(String name, String value) implements Adjustment {}

    /// Lets the file decide about a secret again, as `secret unset` does.
    record UnsetSecret(String name) implements Adjustment {}

    /// Has the routes respond with a message, as `route maintenance on` does.
    ///
    /// @param message the text for visitors; empty for the default
    record BeginMaintenance(String message) implements Adjustment {}

    /// Has the routes lead to the services again.
    record EndMaintenance() implements Adjustment {}
}
