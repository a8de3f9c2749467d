package io.panal.builder.buildkit;

import io.grpc.Status;
import io.panal.kernel.time.Deadline;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.Map;

/// Objects by id, for callers that may ask before the object exists: a client opens its connections and sends its
/// calls at the same time, so [#require] waits a little.
final class AwaitedObjects<T> {
    private static final Duration TIMEOUT = Duration.ofSeconds(10);

    private static final int MOST_RETIRED = 16;

    private final String what;
    private final Map<String, T> all = new HashMap<>();
    private final ArrayDeque<String> retired = new ArrayDeque<>();

    /// @param what name of the kind of object, for error messages
    AwaitedObjects(String what) {
        this.what = what;
    }

    synchronized void add(String id, T thing) {
        if (all.putIfAbsent(id, thing) != null) {
            throw Status.ALREADY_EXISTS
                    .withDescription("%s %s already exists".formatted(what, id))
                    .asRuntimeException();
        }
        notifyAll();
    }

    synchronized void remove(String id) {
        all.remove(id);
    }

    /// Like [#remove], but later, so that a slow client still finds the object.
    synchronized void retire(String id) {
        retired.add(id);
        if (retired.size() > MOST_RETIRED) {
            all.remove(retired.remove());
        }
    }

    synchronized T require(String id) throws InterruptedException {
        Deadline deadline = Deadline.after(TIMEOUT);
        T thing = all.get(id);
        while (thing == null) {
            if (deadline.isOver()) {
                throw Status.NOT_FOUND
                        .withDescription("no such %s: %s".formatted(what, id))
                        .asRuntimeException();
            }
            wait(Math.max(1, deadline.remaining().toMillis()));
            thing = all.get(id);
        }
        return thing;
    }
}
