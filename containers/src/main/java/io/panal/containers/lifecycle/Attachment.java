package io.panal.containers.lifecycle;

import java.io.IOException;
import java.io.OutputStream;
import java.util.Optional;

/// A client's connection to the streams of a container, for one run of it.
public final class Attachment implements AutoCloseable {
    private final TrackedContainer container;
    private final OutputBuffer buffer;

    Attachment(TrackedContainer container) {
        this.container = container;
        this.buffer = container.output.attach();
    }

    /// Sends the container's output to a receiver, from the time of attaching until its process ends, or [#close].
    public void forward(OutputReceiver receiver) throws IOException {
        buffer.forward(receiver);
    }

    /// The container's input, if it runs and its plan has one. Closing the stream closes the input for all
    /// clients.
    public Optional<OutputStream> input() {
        return container.input().map(pipe -> pipe);
    }

    /// Whether the run has ended, so that only the rest of its output is left to send.
    public boolean isOver() {
        return buffer.isEnded();
    }

    /// Detaches. The container continues.
    @Override
    public void close() {
        container.output.detach(buffer);
    }
}
