package io.panal.node.engine.containers;

import io.panal.containers.lifecycle.Attachment;
import io.panal.kernel.time.Deadline;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/// The attached clients that have not yet received all output of their containers.
///
/// The end of an attached stream looks like a break, so a client takes its status from `/wait` alone. That answer
/// therefore follows the output: if the daemon dies in between, the client fails.
final class OutputDeliveries {
    /// A client may read only after it has the status, so the answer cannot wait for ever.
    private static final Duration TIMEOUT = Duration.ofMinutes(1);

    private final Set<Delivery> open = ConcurrentHashMap.newKeySet();

    /// One attached client. Close it when the kernel has its last byte, or when it has left.
    final class Delivery implements AutoCloseable {
        private final String container;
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

    Delivery begin(String container, Attachment attachment) {
        var delivery = new Delivery(container, attachment);
        open.add(delivery);
        return delivery;
    }

    /// The deliveries that are open now.
    Set<Delivery> openDeliveries() {
        return Set.copyOf(open);
    }

    /// Waits until the clients of a container's ended run have their output, for at most a minute.
    synchronized void await(String container, Set<Delivery> ignored) throws InterruptedException {
        Deadline deadline = Deadline.after(TIMEOUT);
        while (!deadline.isOver()
                && open.stream()
                        .anyMatch(delivery ->
                                delivery.container.equals(container) && delivery.attachment.isOver() && !ignored.contains(delivery))) {
            wait(Math.max(1, deadline.remaining().toMillis()));
        }
    }
}
