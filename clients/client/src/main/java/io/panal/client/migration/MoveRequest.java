package io.panal.client.migration;

import java.time.Duration;
import java.util.Collections;
import java.util.Set;
import java.util.TreeSet;

/// The arguments of `stack move`.
///
/// @param omitted the services that stop in Docker, but do not start in Panal
/// @param timeout the limit of each wait
public record MoveRequest(Set<String> stacks, Set<String> omitted, boolean isForced, Duration timeout) {
    public MoveRequest {
        stacks = Collections.unmodifiableSet(new TreeSet<>(stacks));
        omitted = Set.copyOf(omitted);
    }

    /// Returns the stack names separated by spaces, for messages and suggested commands.
    String stackNames() {
        return String.join(" ", stacks);
    }
}
