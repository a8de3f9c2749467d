package io.panal.containers.lifecycle;

import io.panal.containers.plan.Container;

/// Receives the events of all containers, in order, on one thread.
///
/// It must not wait for a change of a container: changes wait for a listener that is far behind.
@FunctionalInterface
public interface ContainerListener {
    /// @param container the container as it was right after the event
    void onEvent(ContainerEvent event, Container container);
}
