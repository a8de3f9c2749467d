package io.panal.images.client;

import io.panal.api.reason.PullText;
import io.panal.kernel.system.BlockInput;
import java.io.IOException;
import java.io.InputStream;
import java.io.InterruptedIOException;
import java.net.http.HttpResponse.BodySubscriber;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Flow;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// Exposes an HTTP response body as a stream whose reads time out. The JDK's own stream would block forever.
public final class TimedBody extends BlockInput implements BodySubscriber<InputStream> {
    /// An event that the HTTP client's thread queues for the reader of the body.
    private sealed interface Signal {
        /// Carries newly received bytes of the response body.
        record Data(List<ByteBuffer> buffers) implements Signal {}

        /// Reports that receiving the response body has failed.
        record Failed(Throwable reason) implements Signal {}

        /// Marks the regular end of the response body.
        record Finished() implements Signal {}
    }

    /// The longest time that a read waits for more of the response body.
    private final Duration timeout;
    /// Passes data, failure and end-of-body events from the HTTP client's thread to the reader.
    private final LinkedBlockingQueue<Signal> signals = new LinkedBlockingQueue<>();
    /// The received parts of the response body that have not been read yet.
    private final Deque<ByteBuffer> unreadBuffers = new ArrayDeque<>();
    /// Requests more data from the HTTP client, or cancels the download; null before the body starts.
    private volatile Flow.@Nullable Subscription subscription;
    /// Indicates that the response body has ended, failed or been cancelled.
    private boolean isFinished;

    /// Creates a body subscriber whose reads fail after `timeout` without data.
    public TimedBody(Duration timeout) {
        this.timeout = timeout;
    }

    @Override
    public CompletionStage<InputStream> getBody() {
        return CompletableFuture.completedStage(this);
    }

    @Override
    public void onSubscribe(Flow.Subscription newSubscription) {
        subscription = newSubscription;
        newSubscription.request(1);
    }

    @Override
    public void onNext(List<ByteBuffer> buffers) {
        signals.add(new Signal.Data(buffers));
    }

    @Override
    public void onError(Throwable reason) {
        signals.add(new Signal.Failed(reason));
    }

    @Override
    public void onComplete() {
        signals.add(new Signal.Finished());
    }

    @Override
    public int read(byte[] into, int offset, int length) throws IOException {
        while (true) {
            ByteBuffer buffer = unreadBuffers.peek();
            if (buffer != null && buffer.hasRemaining()) {
                int count = Math.min(length, buffer.remaining());
                buffer.get(into, offset, count);
                return count;
            }
            if (buffer != null) {
                unreadBuffers.remove();
            } else if (isFinished) {
                return -1;
            } else {
                awaitData();
            }
        }
    }

    /// Blocks until more of the body arrives or the body ends; throws on a failure or timeout.
    private void awaitData() throws IOException {
        switch (takeSignal()) {
            case Signal.Data(List<ByteBuffer> buffers) -> {
                unreadBuffers.addAll(buffers);
                Flow.Subscription from = subscription;
                if (from != null) {
                    from.request(1);
                }
            }
            case Signal.Failed(Throwable reason) -> {
                isFinished = true;
                throw new IOException("unexpected EOF", reason);
            }
            case Signal.Finished() -> isFinished = true;
        }
    }

    /// Waits for the HTTP client's next event. A timeout or interrupt cancels the download and throws.
    private Signal takeSignal() throws IOException {
        try {
            Signal signal = signals.poll(timeout.toMillis(), TimeUnit.MILLISECONDS);
            if (signal == null) {
                close();
                throw new IOException(PullText.REGISTRY_STALLS.format(timeout.toSeconds()));
            }
            return signal;
        } catch (InterruptedException stopped) {
            Thread.currentThread().interrupt();
            close();
            throw new InterruptedIOException("context canceled");
        }
    }

    /// Cancels the download and closes the connection, unless the whole body has been read.
    @Override
    public void close() {
        Flow.Subscription from = subscription;
        if (!isFinished && from != null) {
            isFinished = true;
            from.cancel();
        }
    }
}
