package io.panal.containers.store;

import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptor;
import io.grpc.ForwardingClientCall.SimpleForwardingClientCall;
import io.grpc.ForwardingClientCallListener.SimpleForwardingClientCallListener;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.panal.kernel.time.Deadline;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/// Finds a moment without calls to containerd, and holds new calls back while containerd restarts, so that a
/// planned restart fails no pull, build or start. Thread-safe.
final class CallGate implements ClientInterceptor {
    /// The call that lasts as long as containerd does. Its caller repeats it after a restart.
    private static final String ENDLESS_CALL = "containerd.services.events.v1.Events/Subscribe";

    private int activeCalls;
    private boolean isClosed;

    @Override
    public <Q, R> ClientCall<Q, R> interceptCall(MethodDescriptor<Q, R> method, CallOptions options, Channel next) {
        ClientCall<Q, R> call = next.newCall(method, options);
        if (ENDLESS_CALL.equals(method.getFullMethodName())) {
            return call;
        }
        return new SimpleForwardingClientCall<>(call) {
            private final AtomicBoolean isActive = new AtomicBoolean();

            @Override
            public void start(Listener<R> listener, Metadata headers) {
                enter();
                isActive.set(true);
                super.start(
                        new SimpleForwardingClientCallListener<>(listener) {
                            @Override
                            public void onClose(Status status, Metadata trailers) {
                                end();
                                super.onClose(status, trailers);
                            }
                        },
                        headers);
            }

            // The listener of a blocking call runs only while its caller reads, which one that cancels does not.
            @Override
            public void cancel(@Nullable String message, @Nullable Throwable cause) {
                end();
                super.cancel(message, cause);
            }

            private void end() {
                if (isActive.getAndSet(false)) {
                    leave();
                }
            }
        };
    }

    /// Counts a call as soon as the gate is open. An interrupted caller passes, and gRPC then cancels its call.
    private synchronized void enter() {
        try {
            while (isClosed) {
                wait();
            }
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
        activeCalls++;
    }

    private synchronized void leave() {
        activeCalls--;
        notifyAll();
    }

    /// Waits until no call is active, or at most for `patience`, and then holds new calls back until [#open].
    synchronized void close(Duration patience) throws InterruptedException {
        for (Deadline end = Deadline.after(patience); activeCalls > 0 && !end.isOver(); ) {
            TimeUnit.NANOSECONDS.timedWait(this, end.remaining().toNanos());
        }
        isClosed = true;
    }

    /// Lets the calls that were held back proceed.
    synchronized void open() {
        isClosed = false;
        notifyAll();
    }
}
