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

    private static final int RETIRED_MAX = 16;

    private final String kindName;
    private final Map<String, T> objectsById = new HashMap<>();
    private final ArrayDeque<String> retired = new ArrayDeque<>();

    /// @param kindName name of the kind of object, for error messages
    AwaitedObjects(String kindName) {
        this.kindName = kindName;
    }

    synchronized void add(String id, T object) {
        if (objectsById.putIfAbsent(id, object) != null) {
            throw Status.ALREADY_EXISTS
                    .withDescription("%s %s already exists".formatted(kindName, id))
                    .asRuntimeException();
        }
        notifyAll();
    }

    synchronized void remove(String id) {
        objectsById.remove(id);
    }

    /// Like [#remove], but later, so that a slow client still finds the object.
    synchronized void retire(String id) {
        retired.add(id);
        if (retired.size() > RETIRED_MAX) {
            objectsById.remove(retired.remove());
        }
    }

    synchronized T require(String id) throws InterruptedException {
        Deadline deadline = Deadline.after(TIMEOUT);
        T object = objectsById.get(id);
        while (object == null) {
            if (deadline.isOver()) {
                throw Status.NOT_FOUND
                        .withDescription("no such %s: %s".formatted(kindName, id))
                        .asRuntimeException();
            }
            wait(Math.max(1, deadline.remaining().toMillis()));
            object = objectsById.get(id);
        }
        return object;
    }
}
