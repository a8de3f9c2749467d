package io.panal.node.engine.containers;

import io.panal.containers.lifecycle.Attachment;
import io.panal.containers.lifecycle.Containers;
import io.panal.containers.plan.Container;
import io.panal.containers.plan.ContainerState;
import io.panal.kernel.system.Interrupts;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.io.OutputStream;
import java.util.Optional;

/// Writes an attached client's input to a container's stdin. Writing and closing block until the container starts,
/// and input is discarded if the container has no stdin. Not thread-safe.
final class AttachedInput extends OutputStream {
    /// The time between checks whether the container has started.
    private static final long POLL_MILLIS = 20;

    private final Containers containers;
    /// The container's state at the moment when the client attached.
    private final Container container;
    /// The client's connection to the container's standard streams.
    private final Attachment attachment;
    /// The container's stdin; empty until the first write or close.
    private Optional<OutputStream> pipe = Optional.empty();

    /// Creates a stream that connects to the container's stdin on first use.
    ///
    /// @param container the container's state when the client attached
    AttachedInput(Containers containers, Container container, Attachment attachment) {
        this.containers = containers;
        this.container = container;
        this.attachment = attachment;
    }

    @Override
    public void write(int one) throws IOException {
        pipe().write(one);
    }

    @Override
    public void write(byte[] bytes, int offset, int length) throws IOException {
        pipe().write(bytes, offset, length);
    }

    /// Closes the container's stdin, for all attached clients.
    @Override
    public void close() throws IOException {
        pipe().close();
    }

    /// Returns the container's stdin, after waiting for the container to start.
    private OutputStream pipe() throws InterruptedIOException {
        if (pipe.isEmpty()) {
            awaitStart();
            pipe = Optional.of(attachment.input().orElseGet(OutputStream::nullOutputStream));
        }
        return pipe.get();
    }

    /// Blocks until the container's stdin is available, or the container's state changes.
    private void awaitStart() throws InterruptedIOException {
        ContainerState before = container.state();
        try {
            while (container.plan().process().stdin()
                    && !before.isRunning()
                    && attachment.input().isEmpty()
                    && containers
                            .find(container.id())
                            .filter(now -> now.state().equals(before))
                            .isPresent()) {
                Thread.sleep(POLL_MILLIS);
            }
        } catch (InterruptedException _) {
            throw Interrupts.failure("interrupted before the container's start");
        }
    }
}
