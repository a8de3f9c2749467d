package io.panal.builder.buildkit;

import io.grpc.Status;
import io.panal.kernel.time.Deadline;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.Map;

/// A registry of objects by ID, whose lookups wait for an object that is not registered yet.
///
/// A client opens connections and sends calls concurrently, so a call may arrive before the session or build
/// exists. See [#require].
final class AwaitedObjects<T> {
    private static final Duration TIMEOUT = Duration.ofSeconds(10);

    /// Limits the finished objects that stay registered for slow clients.
    private static final int RETIRED_MAX = 16;

    private final String kindName;
    private final Map<String, T> objectsById = new HashMap<>();
    private final ArrayDeque<String> retired = new ArrayDeque<>();

    /// Creates an empty registry.
    ///
    /// @param kindName the name of the kind of object, for error messages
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

    /// Schedules an object for removal. Unlike with [#remove], a slow client still finds the object until 16 more
    /// have been retired.
    synchronized void retire(String id) {
        retired.add(id);
        if (retired.size() > RETIRED_MAX) {
            objectsById.remove(retired.remove());
        }
    }

    /// Returns the object with this ID, waiting up to ten seconds for the registration. Fails with the gRPC status
    /// `NOT_FOUND` on timeout.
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
