package io.panal.containers.lifecycle;

import io.panal.containers.plan.Container;

/// Receives the events of all containers, in order, on one thread.
///
/// A listener must not wait for a container's state change, because state changes block while a listener lags far
/// behind.
@FunctionalInterface
public interface ContainerListener {
    /// Handles a container's lifecycle event.
    ///
    /// @param container the container's state right after the event
    void onEvent(ContainerEvent event, Container container);
}
