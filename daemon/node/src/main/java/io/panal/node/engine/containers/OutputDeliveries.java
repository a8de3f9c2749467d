package io.panal.node.engine.containers;

import io.panal.containers.lifecycle.Attachment;
import io.panal.kernel.time.Deadline;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/// Tracks the attached clients that have not yet received all of a container's output.
///
/// The end of an attached stream looks like a broken connection, so a client takes the exit status from `/wait`
/// alone. The response to `/wait` is therefore sent after the output: if the daemon dies in between, the client
/// fails.
final class OutputDeliveries {
    /// Limits how long the response to `/wait` is delayed, because a client may read the output only after
    /// receiving the exit status.
    private static final Duration TIMEOUT = Duration.ofMinutes(1);

    /// The transfers of container output to attached clients that are still in progress.
    private final Set<Delivery> open = ConcurrentHashMap.newKeySet();

    /// The transfer of a container's output to one attached client. Close the delivery when the last byte is
    /// written to the socket, or when the client has disconnected.
    final class Delivery implements AutoCloseable {
        /// The ID of the container whose output is being sent.
        private final String container;
        /// The client's connection to the container's standard streams.
        private final Attachment attachment;

        private Delivery(String container, Attachment attachment) {
            this.container = container;
            this.attachment = attachment;
        }

        @Override
        public void close() {
            synchronized (OutputDeliveries.this) {
                open.remove(this);
                OutputDeliveries.this.notifyAll();
            }
        }
    }

    /// Registers a client that has just attached to a container.
    Delivery begin(String container, Attachment attachment) {
        var delivery = new Delivery(container, attachment);
        open.add(delivery);
        return delivery;
    }

    /// Returns a snapshot of the unfinished transfers of container output to attached clients.
    Set<Delivery> openDeliveries() {
        return Set.copyOf(open);
    }

    /// Waits at most a minute until the attached clients have received the output of a container that has exited.
    ///
    /// @param ignored the deliveries not to wait for
    synchronized void await(String container, Set<Delivery> ignored) throws InterruptedException {
        Deadline deadline = Deadline.after(TIMEOUT);
        while (!deadline.isOver()
                && open.stream()
                        .anyMatch(delivery -> delivery.container.equals(container)
                                && delivery.attachment.isOver()
                                && !ignored.contains(delivery))) {
            wait(Math.max(1, deadline.remaining().toMillis()));
        }
    }
}
