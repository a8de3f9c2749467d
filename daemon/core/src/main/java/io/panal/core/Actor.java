package io.panal.core;

import java.time.Instant;
import java.util.List;
import java.util.Optional;

/// A state machine that consumes events and returns effects, which describe actions for the caller to perform.
///
/// The daemon runs each actor on a dedicated thread with a mailbox. The simulator runs all actors on a single
/// thread.
///
/// @param <E> the type of the events
/// @param <F> the type of the effects, which are returned in execution order
public interface Actor<E, F> {
    /// Handles an event at the time `now`, and returns the effects in the order in which the caller must perform
    /// them.
    List<F> on(E event, Instant now);

    /// Returns the time at which the actor must be called even without an event; empty if the actor only waits for
    /// events.
    Optional<Instant> wakeAt();
}
