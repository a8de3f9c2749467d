package io.panal.node.engine.build;

import io.panal.api.Hashes;
import io.panal.builder.buildkit.ContextKey;
import io.panal.builder.buildkit.StackContexts;
import io.panal.gate.Caller;
import io.panal.gate.Gate;
import io.panal.http.Call;
import io.panal.http.HttpRefusal;
import io.panal.images.archive.ContextDelta;
import io.panal.images.archive.ContextListing;
import io.panal.kernel.system.Interrupts;
import io.panal.kernel.system.LastingThreads;
import io.panal.kernel.time.Deadline;
import java.io.BufferedOutputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Semaphore;

/// Lists and receives the build contexts of stacks, and deletes the contexts of removed stacks.
public final class ContextCalls implements AutoCloseable {
    private static final System.Logger LOG = System.getLogger(ContextCalls.class.getName());
    /// The time between two searches for removed stacks, while contexts are stored.
    private static final Duration SWEEP_INTERVAL = Duration.ofSeconds(2);
    /// The time for which a stack that never had services keeps its contexts, so that a failed first deployment
    /// can be repeated.
    private static final Duration CREATION_TIMEOUT = Duration.ofHours(1);

    private final StackContexts contexts;
    /// Supplies the cluster state, which says which stacks exist.
    private final Gate.State state;
    /// The stacks with contexts, each with the time from which the stack counts as removed if it has no services.
    private final Map<String, Deadline> deadlines = new ConcurrentHashMap<>();
    /// Wakes the sweeper after an upload, so that a daemon without contexts stays idle.
    private final Semaphore uploads = new Semaphore(0);
    /// Deletes the contexts of removed stacks.
    private final Thread sweeper =
            LastingThreads.virtual("context-sweeper").unstarted(() -> Interrupts.runOrReturn(this::sweepPeriodically));

    /// Creates the endpoint, and starts to watch for removed stacks until [#close].
    public ContextCalls(StackContexts contexts, Gate.State state) {
        this.contexts = contexts;
        this.state = state;
        sweeper.start();
    }

    /// Handles `POST /build/context`, which lists the stored files of the caller's context.
    void list(Call call) throws IOException {
        ContextKey key = readKey(call);
        contexts.list(key, listing -> {
            try (var out = new DataOutputStream(
                    new BufferedOutputStream(call.exchange().stream(200, ContextListing.MEDIA_TYPE)))) {
                listing.write(out);
            }
        });
    }

    /// Returns the key of the current caller's context, if the body of a build request is a [ContextDelta].
    static Optional<ContextKey> findDeltaKey(Call call) throws HttpRefusal {
        boolean isDelta = call.exchange().header("Content-Type").equals(Optional.of(ContextDelta.MEDIA_TYPE));
        return isDelta ? Optional.of(readKey(call)) : Optional.empty();
    }

    private static ContextKey readKey(Call call) throws HttpRefusal {
        String stack = call.query().text("stack");
        if (stack.isEmpty() || !call.query().text("remote").isEmpty()) {
            throw new HttpRefusal(400, "a stored build context needs the parameter stack, and excludes remote");
        }
        // A new user with a removed user's name has another ID.
        String user = Caller.current()
                .user()
                .map(known -> known.id().value())
                .orElse(Caller.current().name());
        return new ContextKey(stack, user, Hashes.hex(call.query().text("context")));
    }

    /// Receives a delta as [StackContexts#receive] does, and keeps the context until its stack is removed.
    StackContexts.OpenContext receive(ContextKey key, InputStream body, long bytesMax) throws IOException {
        StackContexts.OpenContext context = contexts.receive(key, body, bytesMax);
        deadlines.put(key.stack(), Deadline.after(hasServices(key.stack()) ? Duration.ZERO : CREATION_TIMEOUT));
        uploads.release();
        return context;
    }

    private boolean hasServices(String stack) {
        return state.localView()
                .filter(view -> !view.servicesOfStack(stack).isEmpty())
                .isPresent();
    }

    private void sweepPeriodically() throws InterruptedException {
        while (true) {
            if (deadlines.isEmpty()) {
                uploads.acquire();
            }
            int _ = uploads.drainPermits();
            Thread.sleep(SWEEP_INTERVAL);
            for (Map.Entry<String, Deadline> entry : List.copyOf(deadlines.entrySet())) {
                String stack = entry.getKey();
                boolean isStored = contexts.listStacks().contains(stack);
                if (isStored && hasServices(stack)) {
                    deadlines.put(stack, Deadline.after(Duration.ZERO));
                } else if ((!isStored || entry.getValue().isOver()) && deadlines.remove(stack, entry.getValue())) {
                    remove(stack);
                }
            }
        }
    }

    private void remove(String stack) {
        try {
            contexts.removeStack(stack);
        } catch (IOException failed) {
            LOG.log(
                    System.Logger.Level.WARNING,
                    () -> "could not delete a removed stack's build context, the daemon's next start will reason="
                            + failed);
        }
    }

    @Override
    public void close() {
        sweeper.interrupt();
        Interrupts.runOrReturn(sweeper::join);
    }
}
