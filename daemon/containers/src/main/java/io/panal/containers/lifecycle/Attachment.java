package io.panal.containers.lifecycle;

import java.io.IOException;
import java.io.OutputStream;
import java.util.Optional;

/// A client's connection to a container's stdin, stdout and stderr for one run, as by `docker attach`.
public final class Attachment implements AutoCloseable {
    /// The container to which the client is attached.
    private final TrackedContainer container;
    /// The container's output that is not yet sent to this client.
    private final OutputBuffer buffer;

    Attachment(TrackedContainer container) {
        this.container = container;
        this.buffer = container.output.attach();
    }

    /// Streams the container's output since the attachment to a receiver, and blocks until the process exits or
    /// [#close] is called.
    public void forward(OutputReceiver receiver) throws IOException {
        buffer.forward(receiver);
    }

    /// Returns the container's stdin; empty unless the container runs with stdin open. Closing the stream closes
    /// stdin for all clients.
    public Optional<OutputStream> input() {
        return container.input().map(pipe -> pipe);
    }

    /// Returns whether the container's run has ended, so that only buffered output is left to send.
    public boolean isOver() {
        return buffer.isEnded();
    }

    /// Detaches the client. The container keeps running.
    @Override
    public void close() {
        container.output.detach(buffer);
    }
}
