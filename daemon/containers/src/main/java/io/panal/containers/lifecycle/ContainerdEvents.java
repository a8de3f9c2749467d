package io.panal.containers.lifecycle;

import com.google.protobuf.Any;
import com.google.protobuf.InvalidProtocolBufferException;
import io.grpc.StatusRuntimeException;
import io.panal.containerd.events.Envelope;
import io.panal.containerd.events.PublishRequest;
import io.panal.containerd.events.SubscribeRequest;
import io.panal.containerd.events.task.TaskExit;
import io.panal.containerd.events.task.TaskOOM;
import io.panal.containers.plan.ContainersException;
import io.panal.containers.store.Containerd;
import io.panal.kernel.system.LastingThreads;
import java.lang.System.Logger.Level;
import java.time.Instant;
import java.util.UUID;

/// Subscribes to containerd's exit and OOM events. Events may be lost while disconnected, so the listener is asked
/// to resynchronize all containers at the start and after each reconnection.
final class ContainerdEvents implements AutoCloseable {
    private static final System.Logger LOG = System.getLogger(ContainerdEvents.class.getName());
    /// The topic of the test event whose arrival proves that the subscription is active.
    private static final String PROBE_TOPIC = "/panal/here";
    /// The retry interval for reaching containerd, and for publishing the test event.
    private static final long POLL_MILLIS = 20;

    /// Handles containerd's events, on the subscription's thread.
    interface Listener {
        /// Handles the exit of a container's main process or of an exec process.
        void onProcessExited(TaskExit exit);

        /// Handles containerd's report that a container has run out of memory.
        void onOutOfMemory(String container, Instant at);

        /// Checks the state of all containers, because events may have been lost.
        void resynchronize() throws ContainersException;
    }

    private final Containerd containerd;
    /// Receives containerd's exit and OOM events.
    private final Listener listener;
    /// Reads containerd's event stream, and reconnects after a failure.
    private final Thread thread;
    /// Signals the event threads to exit.
    private volatile boolean closing;

    /// Identifies the latest containerd event subscription that is known to work. A subscription is confirmed by
    /// receiving a test event with this token.
    private volatile String confirmedToken = "";

    ContainerdEvents(Containerd containerd, Listener listener) {
        this.containerd = containerd;
        this.listener = listener;
        this.thread = LastingThreads.virtual("container-events").start(this::run);
    }

    /// Receives containerd's events until closed, and subscribes again after each failure.
    private void run() {
        while (!closing) {
            try {
                listen();
            } catch (StatusRuntimeException broken) {
                if (!closing) {
                    LOG.log(Level.INFO, () -> "lost connection to containerd cause=" + broken.getStatus());
                }
            } catch (ContainersException failed) {
                if (!closing) {
                    LOG.log(Level.WARNING, "cannot check containers, trying again", failed);
                }
            }
            awaitContainerd();
        }
    }

    /// Blocks until containerd responds, or this subscription is closed.
    private void awaitContainerd() {
        while (!closing && !containerd.isResponding()) {
            try {
                Thread.sleep(POLL_MILLIS);
            } catch (InterruptedException _) {
                return;
            }
        }
    }

    /// Subscribes to containerd, and dispatches events until the stream ends. Rechecks all containers once the
    /// subscription is active.
    private void listen() throws ContainersException {
        var filters = SubscribeRequest.newBuilder()
                .addFilters("namespace==" + Containerd.NAMESPACE + ",topic~=\"^/tasks/(exit|oom)\"")
                .addFilters("namespace==" + Containerd.NAMESPACE + ",topic==\"" + PROBE_TOPIC + "\"")
                .build();
        var events = containerd.events().subscribe(filters);
        // containerd does not report when a subscription becomes active. It is active when the feed receives its
        // own event.
        var token = UUID.randomUUID().toString();
        Thread.ofVirtual().start(() -> publishProbeUntilReceived(token));
        while (!closing && events.hasNext()) {
            var event = events.next();
            if (event.getTopic().equals(PROBE_TOPIC)) {
                // The event is published repeatedly until it arrives, so it may arrive twice.
                if (event.getEvent().getTypeUrl().equals(token) && !confirmedToken.equals(token)) {
                    confirmedToken = token;
                    listener.resynchronize();
                }
            } else {
                dispatch(event);
            }
        }
    }

    /// Publishes a test event repeatedly until the event arrives, which proves that the subscription is active.
    private void publishProbeUntilReceived(String token) {
        var event = Any.newBuilder().setTypeUrl(token).build();
        var request = PublishRequest.newBuilder()
                .setTopic(PROBE_TOPIC)
                .setEvent(event)
                .build();
        try {
            while (!closing && !confirmedToken.equals(token)) {
                var _ = containerd.events().publish(request);
                Thread.sleep(POLL_MILLIS);
            }
        } catch (StatusRuntimeException broken) {
            LOG.log(Level.DEBUG, "cannot publish event to containerd", broken);
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
    }

    /// Decodes an exit or OOM event, and calls the listener.
    private void dispatch(Envelope event) {
        try {
            switch (event.getTopic()) {
                case "/tasks/exit" ->
                    listener.onProcessExited(TaskExit.parseFrom(event.getEvent().getValue()));
                case "/tasks/oom" ->
                    listener.onOutOfMemory(
                            TaskOOM.parseFrom(event.getEvent().getValue()).getContainerId(),
                            ContainerRecords.instant(event.getTimestamp()));
                default -> LOG.log(Level.DEBUG, () -> "unknown event topic=" + event.getTopic());
            }
        } catch (InvalidProtocolBufferException broken) {
            LOG.log(Level.WARNING, "cannot read event topic=" + event.getTopic(), broken);
        }
    }

    @Override
    public void close() {
        closing = true;
        thread.interrupt();
    }
}
